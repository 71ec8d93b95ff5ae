# A simulated Agent protects a read in a secondary after a write in the primary: docs/vault/replication.md#agent-across-clusters
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
steps:
  - { hold: east->west, for: 1s }
  - { client: app, mitigation: agent-retry, node: east/n0, put: secret/data/app, body: { data: { v: 1 } } }
  - { client: other, node: west/n1, get: secret/data/app, expect: 404 }
  - { client: app, mitigation: agent-retry, node: west/n1, get: secret/data/app, expect: 200 }
