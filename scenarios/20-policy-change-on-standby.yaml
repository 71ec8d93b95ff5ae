# Policies are log entries, too. Each node applies its own copy of the policies, to its own copy of the secrets.
question: Which policy applies on a standby that has not received a policy change yet?
answer:
  The old policy applies, so the standby still allows access that the change removed, and denies access that the change
  added. If the request has the X-Vault-Index of the policy change, the standby returns 412 instead.
topology: { standbys: 1 }
lag: 400ms
given:
  policies:
    app: 'path "secret/data/app" { capabilities = ["read"] }'
    make: 'path "secret/data/*" { capabilities = ["create"] }'
    change: 'path "secret/data/*" { capabilities = ["update"] }'
  secrets: { secret/data/app: { colour: green }, secret/data/other: { colour: red } }
steps:
  - { node: n0, post: auth/token/create, body: { policies: [app] }, save: { reader: auth.client_token }, expect: 200 }
  - { node: n0, post: auth/token/create, body: { policies: [make] }, save: { maker: auth.client_token }, expect: 200 }
  - node: n0
    post: auth/token/create
    body: { policies: [change] }
    save: { changer: auth.client_token }
    expect: 200
  - { wait_until: applied, node: n1 }
  - note: Now the token can read secret/data/other, and no longer secret/data/app.
    node: n0
    put: sys/policies/acl/app
    body: { policy: 'path "secret/data/other" { capabilities = ["read"] }' }
    save: { changed: index }
    expect: 204
  - { node: n0, get: secret/data/app, token: reader, expect: { status: 403, error: permission denied } }
  - node: n1
    get: secret/data/app
    token: reader
    expect: { status: 200, served_by: n1 }
    note: allowed by the old policy
  - note: Denied by the old policy. Clients do not retry a 403.
    node: n1
    get: secret/data/other
    token: reader
    mitigation: go
    expect: { status: 403, served_by: n1, within: 10ms }
  - note: With the index of the change, the standby returns 412 instead.
    node: n1
    get: secret/data/other
    token: reader
    index: changed
    expect: 412
  - { wait_until: applied, node: n1 }
  - { node: n1, get: secret/data/app, token: reader, expect: { status: 403, served_by: n1 } }
  - { node: n1, get: secret/data/other, token: reader, index: changed, expect: { status: 200, served_by: n1 } }
  - note: A write is a "create" or an "update", depending on whether the node has the secret.
    node: n0
    put: secret/data/new
    body: { data: { v: 1 } }
    expect: 200
  - note: n1 does not have the secret, so this is a create. The active node would allow the update.
    node: n1
    put: secret/data/new
    token: changer
    body: { data: { v: 2 } }
    expect: { status: 403, served_by: n1, forwarded: false }
  - note: n1 allows the create and forwards it. The active node has the secret and denies the update.
    node: n1
    put: secret/data/new
    token: maker
    body: { data: { v: 2 } }
    expect: { status: 403, served_by: n0, forwarded: write }
  - { wait_until: applied, node: n1 }
  - node: n1
    put: secret/data/new
    token: maker
    body: { data: { v: 2 } }
    expect: { status: 403, served_by: n1, forwarded: false }
  - node: n1
    put: secret/data/new
    token: changer
    body: { data: { v: 2 } }
    expect: { status: 200, served_by: n0, forwarded: write }
expect:
  must_happen: [http_403 == 6, http_412 == 1, forwarded == 2]
