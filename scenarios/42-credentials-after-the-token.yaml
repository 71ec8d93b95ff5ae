# Credentials have a lease, which belongs to a token that is stored. A batch token is not, so its parent has the lease.
question: Are database credentials revoked together with the token that requested them?
answer:
  Yes, if a service token requested them. If a batch token requested them, they are revoked together with the parent of
  that batch token. A batch token from a login has no parent, so its credentials last until it expires. To end the
  credentials earlier, revoke their lease.
# It depends on exact times.
runtime: simulation
topology: { standbys: 0 }
given:
  policies:
    app: |
      path "database/creds/app" { capabilities = ["read"] }
      path "auth/token/create" { capabilities = ["update"] }
  users: { ci: { password: pw, policies: [app], token_type: batch, token_ttl: 10m } }
  requests:
    - { put: sys/mounts/database, body: { type: database } }
    - put: database/config/pg
      body: { plugin_name: postgresql-database-plugin, connection_url: 'postgresql://db/app', allowed_roles: app }
    - { put: database/roles/app, body: { db_name: pg, creation_statements: CREATE ROLE ..., default_ttl: 1h } }
steps:
  - client: service
    node: n0
    post: auth/token/create
    body: { policies: [app] }
    save: { parent: auth.client_token }
    expect: 200
  - client: service
    node: n0
    get: database/creds/app
    token: parent
    save: { own: lease_id }
    expect: { status: 200, body: { lease_duration: 3600 } }
  - client: batch-child
    node: n0
    post: auth/token/create
    token: parent
    body: { type: batch }
    save: { child: auth.client_token }
    expect: 200
  - client: batch-child
    node: n0
    get: database/creds/app
    token: child
    save: { childs: lease_id }
    expect: { status: 200, body: { lease_duration: 3600 } }
  - client: batch-login
    node: n0
    post: auth/userpass/login/ci
    token: none
    body: { password: pw }
    save: { login: auth.client_token }
    expect: 200
  - client: batch-login
    node: n0
    get: database/creds/app
    token: login
    save: { logins: lease_id }
    expect: { status: 200, body: { lease_duration: 600 } }
    note: '10m, as long as the token. The role would give 1h.'
  - { client: service, node: n0, post: auth/token/revoke-self, token: parent, expect: 204 }
  - client: service
    node: n0
    put: sys/leases/lookup
    body: { lease_id: '${own}' }
    expect: { status: 400, error: invalid lease }
    note: revoked with the token
  - client: batch-child
    node: n0
    put: sys/leases/lookup
    body: { lease_id: '${childs}' }
    expect: { status: 400, error: invalid lease }
    note: revoked with the parent
  - client: batch-login
    node: n0
    post: auth/token/revoke-self
    token: login
    expect: { status: 400, error: batch tokens cannot be revoked }
  - client: batch-login
    node: n0
    put: sys/leases/lookup
    body: { lease_id: '${logins}' }
    expect: 200
    note: the credentials are still valid
  - client: batch-login
    node: n0
    put: sys/leases/revoke
    body: { lease_id: '${logins}' }
    expect: 204
    note: revokes the credentials
expect:
  must_happen: [http_400 == 3]
