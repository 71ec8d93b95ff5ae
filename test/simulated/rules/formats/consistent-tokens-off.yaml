# With consistent tokens disabled, no token has an index: docs/vault/formats.md#short-tokens
server: { switches: { consistent_tokens: 'off' } }
steps:
  - { hold: n0->n1 }
  - node: n0
    post: auth/token/create
    body: { policies: [default] }
    save: { mine: auth.client_token }
    expect: { status: 200, matches: { auth.client_token: '^s\.' } }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: 403 }
