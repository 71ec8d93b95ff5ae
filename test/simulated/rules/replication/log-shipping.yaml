# A standby that is too far behind serves its stale state until it gets a snapshot. It applies the snapshot as a whole:
# docs/vault/replication.md#log-shipping, docs/vault/replication.md#replication-stanza
topology: { standbys: 2 }
lag: 2s
server: { replication: { logshipper_buffer_length: 2 } }
given:
  secrets: { secret/data/app: { v: 0 } }
steps:
  - { cut: n0->n1 }
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } } }
  - { wait: 3s }
  - { node: n0, put: secret/data/app, body: { data: { v: 2 } } }
  - { node: n0, put: secret/data/app, body: { data: { v: 3 } } }
  - { heal: n0->n1 }
  - { wait: 1s }
  - node: n1
    get: secret/data/app
    expect: { status: 200, body: { data.data.v: 0 } }
    note: from the log, the standby would already have applied version 1
  - { wait: 2s }
  - { node: n1, get: secret/data/app, expect: { status: 200, body: { data.data.v: 3 } } }
