# A standby builds a token from its own copy of the role: docs/vault/tokens.md#token-roles
given:
  requests: [{ put: auth/token/roles/ci, body: { allowed_policies: [old], token_period: 1h } }]
steps:
  - { hold: n0->n1 }
  - { node: n0, put: auth/token/roles/ci, body: { allowed_policies: [new], token_period: 2h } }
  - { node: n0, put: auth/token/roles/deploy, body: { orphan: true } }
  - { node: n1, post: auth/token/create/deploy, expect: { status: 400, error: unknown role deploy } }
  - node: n1
    post: auth/token/create/ci
    expect: { status: 200, body: { auth.policies: [default, old], auth.lease_duration: 3600 } }
