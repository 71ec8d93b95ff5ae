# The age of the canary is the lag, plus up to a second, plus the skew of the clock: docs/vault/system.md#canary
lag: 3s
server: { replication: { replication_canary_write_interval_seconds: 1 } }
steps:
  - { wait: 10500ms }
  - { node: n1, get: sys/health, expect: { status: 473, matches: { replication_primary_canary_age_ms: '^3\d{3}$' } } }
  - { clock_skew: { node: n1, by: 2s } }
  - { wait: 10s }
  - node: n1
    get: sys/health
    expect: { status: 473, matches: { replication_primary_canary_age_ms: '^5\d{3}$', clock_skew_ms: '^-?(199\d|200\d)$' } }
  - node: n0
    get: sys/ha-status
    expect:
      status: 200
      matches: { nodes.1.replication_primary_canary_age_ms: '^[56]\d{3}$', nodes.1.clock_skew_ms: '^-?(199\d|200\d)$' }
