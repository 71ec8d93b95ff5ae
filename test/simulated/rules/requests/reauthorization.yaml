# The active node checks the token and the policies of a forwarded write again: docs/vault/requests.md#reauthorization
given:
  policies: { app: 'path "secret/*" { capabilities = ["create"] }' }
steps:
  - { node: n1, post: auth/token/create, body: { policies: [app] }, save: { revoked: auth.client_token } }
  - { node: n1, post: auth/token/create, body: { policies: [app] }, save: { valid: auth.client_token } }
  - { hold: n0->n1 }
  - { node: n0, post: auth/token/revoke-self, token: revoked }
  - &write
    node: n1
    put: secret/data/app
    token: revoked
    body: { data: { v: 1 } }
    expect: { status: 403, served_by: n0, error: invalid token }
  - { node: n0, delete: sys/policies/acl/app }
  - { <<: *write, token: valid, expect: { status: 403, served_by: n0 } }
