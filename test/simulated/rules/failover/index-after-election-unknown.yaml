# With the switch, a standby forgets its index until the next write: docs/vault/failover.md#index-after-election
topology: { standbys: 2 }
server: { switches: { index_after_election: unknown } }
steps:
  - { node: n2, post: auth/token/create, body: { policies: [default] }, save: { mine: auth.client_token } }
  - { step_down: n0 }
  - { wait: 2s }
  - { node: n2, get: auth/token/lookup-self, token: mine, expect: 412 }
  - { node: n2, put: secret/data/app, body: { data: { v: 1 } } }
  - { node: n2, get: auth/token/lookup-self, token: mine, expect: 200 }
