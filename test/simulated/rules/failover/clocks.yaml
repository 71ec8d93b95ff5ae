# Each node decides by its own clock whether a token has expired: docs/vault/failover.md#clocks
topology: { standbys: 2 }
steps:
  - { node: n0, post: auth/token/create, body: { policies: [default], ttl: 1m }, save: { mine: auth.client_token } }
  - { wait: 1s }
  - { clock_skew: { node: n1, by: 2m } }
  - { clock_skew: { node: n2, by: -2m } }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: 403 }
  - { wait: 1s }
  - { node: n0, get: auth/token/lookup-self, token: mine, expect: 200, note: n1 has not revoked the token }
  - { hold: n0->n2 }
  - { wait: 1m }
  - { node: n0, get: auth/token/lookup-self, token: mine, expect: 403 }
  - { node: n2, get: auth/token/lookup-self, token: mine, expect: 200 }
  - { release: n0->n2 }
  - { wait_until: applied, node: n2 }
  - { node: n2, get: auth/token/lookup-self, token: mine, expect: 403, note: n0 has revoked the token }
