# A policy of an entity counts on a standby as soon as the standby has applied it: docs/vault/system.md#identity
given:
  policies: { app: 'path "secret/*" { capabilities = ["read"] }' }
  users: { ann: { password: pw } }
  secrets: { secret/data/app: { v: 1 } }
steps:
  - { node: n1, post: auth/userpass/login/ann, body: { password: pw }, save: { mine: auth.client_token, id: auth.entity_id } }
  - { hold: n0->n1 }
  - { node: n0, post: 'identity/entity/id/${id}', body: { policies: [app] } }
  - { node: n0, get: secret/data/app, token: mine, expect: 200 }
  - { node: n1, get: secret/data/app, token: mine, expect: 403 }
  - { release: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: secret/data/app, token: mine, expect: 200 }
