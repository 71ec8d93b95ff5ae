# A standby treats the accessor of a token that it has not applied as unknown: docs/vault/tokens.md#token-lookup
steps:
  - { hold: n0->n1 }
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { accessor: auth.accessor } }
  - <<: &unknown { node: n1, body: { accessor: '${accessor}' }, expect: { status: 400, error: invalid accessor } }
    post: auth/token/lookup-accessor
  - { <<: *unknown, post: auth/token/renew-accessor }
  - { <<: *unknown, post: auth/token/revoke-accessor, expect: { status: 200, warning: No token found with this accessor } }
  - { <<: *unknown, node: n0, post: auth/token/lookup-accessor, expect: 200 }
