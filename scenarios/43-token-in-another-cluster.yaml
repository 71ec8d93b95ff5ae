# Clusters with performance replication share the key that signs tokens. But only one of them stores a service token.
question: Does a token that was created in one cluster work in another?
answer:
  A service token does not. The other cluster returns 412 while its own log is shorter than the token's index, and 403
  after that, so retries do not help. A batch token without a parent works in both.
topology:
  clusters:
    east: { standbys: 1 }
    west: { standbys: 1 }
lag: { default: 100ms, links: { east->west: 300ms } }
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  secrets: { secret/data/app: { color: green } }
steps:
  - node: east/n0
    post: auth/token/create
    body: { policies: [app] }
    save: { service: auth.client_token }
    expect: 200
  - node: east/n0
    post: auth/token/create-orphan
    body: { policies: [app], type: batch }
    save: { batch: auth.client_token }
    expect: 200
  - node: west/n0
    get: secret/data/app
    token: service
    expect: 412
    note: its index is one of the other log
  - { node: west/n0, get: secret/data/app, token: batch, expect: { status: 200, served_by: west/n0 } }
  - { node: west/n1, get: secret/data/app, token: batch, expect: { status: 200, served_by: west/n1 } }
  - { node: west/n0, post: auth/token/create, expect: 200, repeat: 4, note: the log of west grows }
  - { node: west/n0, get: secret/data/app, token: service, expect: 403, note: long enough now; west has no such token }
  - { node: east/n0, get: secret/data/app, token: service, expect: 200 }
expect:
  must_happen: [http_412 == 1, http_403 == 1]
