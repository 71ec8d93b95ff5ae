# A standby learns of a commit with the next write, or after 50 to 100 ms: docs/vault/replication.md#replication-lag
lag: raft
steps:
  - { node: n0, put: secret/data/first, body: { data: { v: 1 } } }
  - { node: n0, put: secret/data/second, body: { data: { v: 1 } } }
  - { wait: 40ms }
  - { node: n1, get: secret/data/first, expect: 200 }
  - { node: n1, get: secret/data/second, expect: 404 }
  - { wait: 70ms }
  - { node: n1, get: secret/data/second, expect: 200 }
