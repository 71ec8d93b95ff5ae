# A deletion depends on the clock of the standby, and a destruction does not: docs/vault/secrets.md#kv2-deletion-clock
given:
  secrets: { secret/data/deleted: { v: 1 }, secret/data/destroyed: { v: 1 } }
steps:
  - { clock_skew: { node: n1, by: -5s } }
  - { node: n0, delete: secret/data/deleted }
  - { node: n0, put: secret/destroy/destroyed, body: { versions: [1] } }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: secret/data/destroyed, expect: 404 }
  - { node: n1, get: secret/data/deleted, expect: 200 }
  - { wait: 6s }
  - { node: n1, get: secret/data/deleted, expect: 404 }
