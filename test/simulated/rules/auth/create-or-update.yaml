# A standby decides from its own data which capability a write needs: docs/vault/auth.md#create-or-update
given:
  policies: { update: 'path "secret/*" { capabilities = ["update"] }' }
steps:
  - { node: n1, post: auth/token/create, body: { policies: [update] }, save: { mine: auth.client_token } }
  - { hold: n0->n1 }
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } } }
  - { node: n1, put: secret/data/app, token: mine, body: { data: { v: 2 } }, expect: { status: 403, forwarded: false } }
  - { node: n0, put: secret/data/app, token: mine, body: { data: { v: 2 } }, expect: 200 }
