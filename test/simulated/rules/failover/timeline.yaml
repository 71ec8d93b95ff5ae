# What a standby answers in each phase after a crash: docs/vault/failover.md#failover-timeline
# The client follows each 307 to the dead node, where it gets no response (status 0).
topology: { standbys: 2 }
given:
  secrets: { secret/data/app: { v: 1 } }
steps:
  - { kill: n0 }
  - { kill: n2, note: no election can succeed until n2 is back }
  - { wait: 4s }
  - &read { node: n1, get: secret/data/app, expect: 200 }
  - &write { node: n1, put: secret/data/app, body: { data: { v: 2 } }, expect: 0 }
  - { wait: 12s }
  - { <<: *read, expect: 0 }
  - *write
  - { restart: n2 }
  - { wait_until: active }
  - { wait: 2s }
  - { <<: *write, node: standby, expect: 200 }
  - { <<: *read, node: standby }
expect:
  must_happen: [http_307 == 3]
