# No node stores a batch token, so there is nothing to delete. But each node looks up its parent, and the entity of its
# user.
question: How do I stop a leaked batch token before it expires?
answer:
  You cannot revoke a batch token directly. If it came from a login, disable the user's entity. If another token created
  it, revoke that parent token. Each standby accepts the batch token until it has applied the change.
topology: { standbys: 1 }
lag: 1s
given:
  policies: { maker: 'path "auth/token/create" { capabilities = ["update"] }' }
  users: { ci: { password: pw, token_type: batch, token_ttl: 24h } }
steps:
  - node: n0
    post: auth/userpass/login/ci
    token: none
    body: { password: pw }
    save: { batch: auth.client_token, entity: auth.entity_id }
    expect: { status: 200, body: { auth.token_type: batch, auth.accessor: '' } }
    note: 'Case 1: a batch token from a login.'
  - { wait_until: applied, node: n1 }
  - node: n0
    post: auth/token/revoke
    body: { token: '${batch}' }
    expect: { status: 400, error: batch tokens cannot be revoked }
  - node: n0
    post: identity/entity/id/${entity}
    body: { disabled: true }
    expect: 204
    note: this stops all tokens of the user
  - { node: n0, get: auth/token/lookup-self, token: batch, expect: { status: 403, error: permission denied } }
  - { node: n1, get: auth/token/lookup-self, token: batch, expect: 200, note: the standby does not know it yet }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: auth/token/lookup-self, token: batch, expect: { status: 403, error: permission denied } }
  - node: n0
    post: auth/token/create
    body: { policies: [maker] }
    save: { parent: auth.client_token, accessor: auth.accessor }
    expect: 200
    note: 'Case 2: a service token creates a batch token.'
  - node: n0
    post: auth/token/create
    token: parent
    body: { type: batch, ttl: 24h }
    save: { child: auth.client_token }
    expect: 200
  - { wait_until: applied, node: n1 }
  - node: n0
    post: auth/token/revoke-accessor
    body: { accessor: '${accessor}' }
    expect: 204
    note: revokes the parent, and so its child. A batch token itself has no accessor.
  - { node: n0, get: auth/token/lookup-self, token: child, expect: { status: 403, error: invalid token } }
  - { node: n1, get: auth/token/lookup-self, token: child, expect: 200, note: the standby does not know it yet }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: auth/token/lookup-self, token: child, expect: { status: 403, error: invalid token } }
expect:
  must_happen: [http_400 == 1, http_403 == 4, http_412 == 0]
