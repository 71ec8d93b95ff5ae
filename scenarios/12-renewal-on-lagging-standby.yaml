# Each node checks expiry with its own clock and its own copy of the lease.
question: Can a standby reject a token that was renewed in time?
answer:
  Yes. Once the old expiry time has passed, the standby returns 403 until it has applied the renewal. It does not return
  412, because the token requires only the index of its creation, which the standby has applied.
topology: { standbys: 1 }
lag: 2s
steps:
  - node: n0
    post: auth/token/create
    body: { policies: [default], ttl: 4s }
    save: { tok: auth.client_token }
    expect: 200
  - { wait: 3s }
  - { node: n1, get: auth/token/lookup-self, token: tok, expect: { status: 200, served_by: n1 } }
  - node: n0
    post: auth/token/renew-self
    token: tok
    body: { increment: 60s }
    expect: { status: 200, body: { auth.lease_duration: 60 } }
  - { wait: 1500ms }
  - { node: n0, get: auth/token/lookup-self, token: tok, expect: 200 }
  - node: n1
    get: auth/token/lookup-self
    token: tok
    expect: { status: 403, error: invalid token }
    note: expired according to its own copy
  - { wait: 600ms }
  - { node: n1, get: auth/token/lookup-self, token: tok, expect: { status: 200, served_by: n1 } }
expect:
  must_happen: [http_403 == 1, http_412 == 0]
