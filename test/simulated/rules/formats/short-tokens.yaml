# A new token without an index gets a 403 instead of a 412, unless it is a batch token: docs/vault/formats.md#short-tokens
steps:
  - { hold: n0->n1 }
  - &create { node: n0, post: auth/token/create, save: { mine: auth.client_token } }
  - &use { node: n1, get: auth/token/lookup-self, token: mine, expect: 403, note: a root token }
  - { <<: *create, body: { id: chosen, policies: [default] } }
  - { <<: *use, note: a chosen id }
  - { <<: *create, body: { type: batch, policies: [default] } }
  - { <<: *use, expect: 200, note: a batch token }
  - { <<: *create, body: { policies: [default] } }
  - { <<: *use, expect: 412, note: a token with an index }
