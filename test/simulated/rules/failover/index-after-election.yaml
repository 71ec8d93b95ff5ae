# A standby still knows its index after an election: docs/vault/failover.md#index-after-election
topology: { standbys: 2 }
steps:
  - { node: n2, post: auth/token/create, body: { policies: [default] }, save: { mine: auth.client_token, at: index } }
  - { step_down: n0 }
  - { wait: 2s }
  - { node: n2, get: auth/token/lookup-self, token: mine, index: at, expect: { status: 200, served_by: n2 } }
