# A token has the index of the last of its four writes, also after a renewal: docs/vault/replication.md#token-index
steps:
  - { hold: n0->n1, after: 3 }
  - { node: n0, post: auth/token/create, body: { policies: [default], ttl: 1h }, save: { mine: auth.client_token } }
  - { wait: 1s }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: 412 }
  - { hold: n0->n1, after: 1 }
  - { node: n0, post: auth/token/renew-self, token: mine, expect: { status: 200, body: { auth.client_token: '${mine}' } } }
  - { wait: 1s }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: 200 }
