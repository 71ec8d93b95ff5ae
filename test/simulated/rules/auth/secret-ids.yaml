# A standby forwards a login only if it knows the secret ID, and has to count a use: docs/vault/auth.md#secret-ids
given:
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/ci, body: { token_ttl: 1h } }
    - { put: auth/approle/role/ci/role-id, body: { role_id: ci } }
    - { put: auth/approle/role/ci/custom-secret-id, body: { secret_id: unlimited } }
    - { put: auth/approle/role/ci/custom-secret-id, body: { secret_id: once, num_uses: 1 } }
steps:
  - { hold: n0->n1 }
  - { node: n0, put: auth/approle/role/ci/custom-secret-id, body: { secret_id: new, num_uses: 1 }, expect: 200 }
  - &login
    node: n1
    post: auth/approle/login
    body: { role_id: ci, secret_id: unlimited }
    expect: { status: 200, served_by: n1, forwarded: rpc }
  - { <<: *login, body: { role_id: ci, secret_id: once }, expect: { status: 200, served_by: n0, forwarded: write } }
  - { <<: *login, body: { role_id: ci, secret_id: once }, expect: { status: 400, served_by: n0 } }
  - { <<: *login, body: { role_id: ci, secret_id: new }, expect: { status: 400, forwarded: false } }
