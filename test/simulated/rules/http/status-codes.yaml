# The errors of a standby that lags, is sealed, or has no active node: docs/vault/http.md#status-codes
steps:
  - { hold: n0->n1 }
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } }, save: { written: index } }
  - { node: n0, put: sys/mounts/kv, body: { type: kv } }
  - &read { node: n1, get: secret/data/app, index: written, expect: { status: 412, error: required index state not present } }
  - { node: n1, get: kv/a, expect: { status: 404, error: no handler for route "kv/a". route entry not found. } }
  - { condition: { node: n1, condition: sealed } }
  - { <<: *read, expect: { status: 503, error: Vault is sealed } }
  - { condition: { node: n1, condition: dr-secondary } }
  - { <<: *read, expect: { status: 400, error: path disabled in replication DR secondary mode } }
  - { kill: n0 }
  - { restart: n1 }
  - { <<: *read, expect: { status: 500, error: local node not active but active cluster node not found } }
