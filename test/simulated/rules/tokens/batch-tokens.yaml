# A standby creates a batch token itself, and looks up the parent in its own data: docs/vault/tokens.md#batch-tokens
given:
  policies: { minter: 'path "auth/token/create" { capabilities = ["update"] }' }
steps:
  - { hold: n0->n1 }
  - &batch
    node: n1
    post: auth/token/create
    body: { type: batch, policies: [default] }
    save: { child: auth.client_token }
    expect: { status: 200, forwarded: false }
  - { node: n0, post: auth/token/create, body: { policies: [minter] }, save: { parent: auth.client_token } }
  - { <<: *batch, node: n0, token: parent }
  - { node: n1, get: auth/token/lookup-self, token: child, expect: 403 }
  - { release: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { hold: n0->n1 }
  - { node: n0, post: auth/token/revoke-self, token: parent }
  - { node: n0, get: auth/token/lookup-self, token: child, expect: 403 }
  - { node: n1, get: auth/token/lookup-self, token: child, expect: 200 }
