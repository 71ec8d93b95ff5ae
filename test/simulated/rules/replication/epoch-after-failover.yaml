# An ordinary failover keeps the epoch, so a standby still checks the index of an older token: docs/vault/replication.md#epoch
topology: { standbys: 2 }
lag: 1m
steps:
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { mine: auth.client_token } }
  - { step_down: n0 }
  - { wait: 2s }
  - { node: n2, get: auth/token/lookup-self, token: mine, expect: 412 }
