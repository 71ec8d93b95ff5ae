# A batch token is not stored: every node that has the key can decrypt it.
question: Does a new batch token work on every node immediately?
answer:
  Yes, even if a standby created it, because a batch token is not stored and so needs no replication. The trade-off is
  that a batch token cannot be renewed or revoked, and has no cubbyhole.
topology: { standbys: 3 }
lag: 10s
steps:
  - node: n1
    post: auth/token/create
    body: { type: batch, policies: [default], no_parent: true, ttl: 1h }
    save: { tok: auth.client_token }
    expect: { status: 200, served_by: n1, forwarded: false }
  - node: n0
    get: auth/token/lookup-self
    token: tok
    expect: { status: 200, body: { data.type: batch, data.accessor: '' } }
  - { node: n1, get: auth/token/lookup-self, token: tok, expect: 200 }
  - { node: n2, get: auth/token/lookup-self, token: tok, expect: 200 }
  - { node: n3, get: auth/token/lookup-self, token: tok, expect: 200 }
  - node: n2
    post: auth/token/renew-self
    token: tok
    expect: { status: 400, error: batch tokens cannot be renewed }
  - node: n2
    post: auth/token/revoke-self
    token: tok
    expect: { status: 400, error: batch tokens cannot be revoked }
  - node: n2
    get: cubbyhole/x
    token: tok
    expect: { status: 400, error: cubbyhole operations are only supported by "service" type tokens }
expect:
  must_happen: [wal_entries == 0, http_412 == 0, ok == 5]
