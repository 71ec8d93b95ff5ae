# A standby reports the position that it has applied: docs/vault/system.md#leader
steps:
  - { hold: n0->n1 }
  - { node: n0, get: sys/leader, save: { before: last_wal, address: leader_address } }
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } } }
  - { node: n0, get: sys/leader, save: { after: last_wal } }
  - node: n1
    get: sys/leader
    expect: { status: 200, body: { leader_address: '${address}', performance_standby_last_remote_wal: '${before}' } }
  - { release: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: sys/leader, expect: { status: 200, body: { performance_standby_last_remote_wal: '${after}' } } }
