# An orphan batch token needs its policies and its entity in the secondary: docs/vault/replication.md#performance-replication
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
given:
  users: { ann: { password: pw, token_type: batch } }
  secrets: { secret/data/app: { v: 1 } }
steps:
  - { hold: east->west }
  - { node: east/n0, put: sys/policies/acl/new, body: { policy: 'path "secret/*" { capabilities = ["read"] }' } }
  - { node: east/n0, post: auth/token/create-orphan, body: { type: batch, policies: [new] }, save: { a: auth.client_token } }
  - { node: east/n0, post: auth/userpass/login/ann, body: { password: pw }, save: { b: auth.client_token } }
  - &policy { node: west/n0, get: secret/data/app, token: a, expect: 403 }
  - &entity { node: west/n0, get: auth/token/lookup-self, token: b, expect: 403 }
  - { release: east->west }
  - { wait: 1s }
  - { <<: *policy, expect: 200 }
  - { <<: *entity, expect: 200 }
