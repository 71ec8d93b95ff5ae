# A standby of a secondary lags by the sum of both steps, and so does its canary:
# docs/vault/replication.md#performance-replication, docs/vault/replication.md#secondary-canary
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
lag: { default: 2s, links: { east->west: 3s } }
server: { replication: { replication_canary_write_interval_seconds: 1 } }
steps:
  - { node: east/n0, put: secret/data/app, body: { data: { v: 1 } } }
  - { wait: 4900ms }
  - { node: west/n0, get: secret/data/app, expect: 200 }
  - { node: west/n1, get: secret/data/app, expect: 404 }
  - { wait: 200ms }
  - { node: west/n1, get: secret/data/app, expect: 200 }
  - { wait: 2s }
  - { node: west/n1, get: sys/health, expect: { status: 473, matches: { replication_primary_canary_age_ms: '^5\d{3}$' } } }
