# Terraform's Vault provider creates a child of the token that it is given. A child ends with its parent.
question: Why does Terraform get a 403 from Vault in the middle of a long apply?
answer:
  Terraform uses a child of the token from your login. When the login token expired, Vault also revoked the child token,
  although the child had time left. Set both the login's token_ttl and the provider's max_lease_ttl_seconds (20 minutes
  by default) to more than the apply takes.
# It takes an hour.
runtime: simulation
topology: { standbys: 0 }
given:
  policies:
    ci: |
      path "auth/token/create" { capabilities = ["update"] }
      path "secret/data/app" { capabilities = ["create", "update"] }
  users:
    short: { password: pw, policies: [ci], token_ttl: 15m }
    long: { password: pw, policies: [ci], token_ttl: 2h }
steps:
  - node: n0
    login: short
    expect: { status: 200, body: { auth.lease_duration: 900 } }
    note: the CI job logs in, for 15m
  - node: n0
    post: auth/token/create
    body: { ttl: 20m, explicit_max_ttl: 20m, renewable: false }
    save: { child: auth.client_token }
    expect: { status: 200, body: { auth.lease_duration: 1200 } }
    note: Terraform creates its child token, for 20m
  - { wait: 14m }
  - { node: n0, put: secret/data/app, token: child, body: { data: { step: 1 } }, expect: 200 }
  - { wait: 2m }
  - node: n0
    put: secret/data/app
    token: child
    body: { data: { step: 2 } }
    expect: { status: 403, error: invalid token }
    note: the login's token has expired, and its child is revoked
  - node: n0
    login: long
    expect: { status: 200, body: { auth.lease_duration: 7200 } }
    note: 'The way out: the same with 2h for both.'
  - node: n0
    post: auth/token/create
    body: { ttl: 2h, explicit_max_ttl: 2h, renewable: false }
    save: { child: auth.client_token }
    expect: 200
  - { wait: 1h }
  - { node: n0, put: secret/data/app, token: child, body: { data: { step: 2 } }, expect: 200 }
  - { node: n0, post: auth/token/revoke-self, expect: 204, note: the CI job logs out too early }
  - node: n0
    put: secret/data/app
    token: child
    body: { data: { step: 3 } }
    expect: { status: 403, error: invalid token }
    note: this revokes the child, too
expect:
  must_happen: [http_403 == 2]
