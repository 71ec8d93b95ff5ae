# A standby of the Community edition forwards every request: docs/vault/replication.md#community-edition
server: { switches: { edition: community } }
steps:
  - { hold: n0->n1 }
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { mine: auth.client_token } }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: { status: 200, forwarded: plain-standby } }
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } } }
  - { node: n1, delete: secret/data/app, expect: { status: 204, served_by: n0 } }
  - { node: n1, get: secret/data/app, expect: { status: 404, served_by: n0 } }
