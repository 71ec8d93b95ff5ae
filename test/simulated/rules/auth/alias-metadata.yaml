# A standby compares the metadata of a login with its own copy of the alias: docs/vault/auth.md#alias-metadata
lag: 500ms
given:
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/ci, body: { token_type: batch } }
    - { put: auth/approle/role/ci/role-id, body: { role_id: ci } }
    - { put: auth/approle/role/ci/custom-secret-id, body: { secret_id: one, metadata: '{"job":"1"}' } }
    - { put: auth/approle/role/ci/custom-secret-id, body: { secret_id: two, metadata: '{"job":"2"}' } }
steps:
  - &one { node: n1, post: auth/approle/login, body: { role_id: ci, secret_id: one }, expect: 200 }
  - { <<: *one, expect: { status: 200, forwarded: false } }
  - { <<: *one, body: { role_id: ci, secret_id: two }, expect: { status: 200, forwarded: rpc, after: 500ms } }
  - { hold: n0->n1 }
  - { <<: *one, node: n0 }
  - { <<: *one, body: { role_id: ci, secret_id: two }, expect: { status: 200, forwarded: false } }
