# The replication canary: once a second, the active node writes its clock to storage.
question: How does an operator see that a standby lags by 2s?
answer:
  Read sys/health on the standby. Its field replication_primary_canary_age_ms shows the lag, plus up to one second. That
  figure is right only if the clocks of the standby and the active node agree, so check that clock_skew_ms is 0.
# It depends on exact times.
runtime: simulation
topology: { standbys: 3 }
lag: { n1: 2s, n2: 2s }
server: { replication: { replication_canary_write_interval_seconds: 1 } }
steps:
  - { clock_skew: { node: n2, by: 500ms } }
  - { wait: 10300ms }
  - node: n1
    get: sys/health
    token: none
    expect: { status: 473, body: { replication_primary_canary_age_ms: 2300, clock_skew_ms: 0 } }
    note: it has applied the canary of 2.3s ago
  - node: n2
    get: sys/health
    token: none
    expect: { status: 473, body: { replication_primary_canary_age_ms: 2800, clock_skew_ms: -500 } }
    note: 'the same lag, but its clock is ahead'
  - node: n3
    get: sys/health
    token: none
    expect: { status: 473, body: { replication_primary_canary_age_ms: 300, clock_skew_ms: 0 } }
    note: 'no lag, and the last canary is 0.3s old'
  - node: n0
    get: sys/ha-status
    expect:
      status: 200
      body: { data.nodes.0.active_node: true, data.nodes.1.replication_primary_canary_age_ms: 3000 }
    note: the age at the last echo of n1, which sends one every 5s
expect:
  must_happen: [wal_entries == 11, ok == 1]
