# A standby forwards the requests of a token until it has applied the token's entity: docs/vault/requests.md#unknown-entity
given:
  users: { ann: { password: pw, token_type: batch } }
steps:
  - { hold: n0->n1 }
  - { node: n0, post: auth/userpass/login/ann, body: { password: pw }, save: { mine: auth.client_token } }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: { status: 200, forwarded: unknown-entity } }
  - { release: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: { status: 200, forwarded: false } }
