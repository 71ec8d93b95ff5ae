# Lag does not keep a standby from finding the new active node: docs/vault/failover.md#finding
topology: { standbys: 2 }
lag: 1m
steps:
  - { step_down: n0 }
  - { wait: 2s }
  - { node: n2, put: secret/data/app, body: { data: { v: 1 } }, expect: { status: 200, served_by: n1 } }
