# Tokens do not contain their expiry: each node uses its own clock. n1 is three seconds ahead, n2 is three behind, n3
# is right.
question: Clocks differ by 3s. Which standby rejects a token too early, and which accepts it too late?
answer:
  The standby whose clock is ahead rejects the token three seconds early, with 403. The standby whose clock is behind
  accepts an expired service token until it has applied the revocation from the active node. It accepts an expired batch
  token for the full three seconds, because batch tokens are never revoked.
# It depends on times of half a second, which a busy machine does not keep.
runtime: simulation
topology: { standbys: 3 }
lag: 1500ms
steps:
  - { clock_skew: { node: n1, by: 3s } }
  - { clock_skew: { node: n2, by: -3s } }
  - node: n0
    post: auth/token/create
    body: { policies: [default], ttl: 6s }
    save: { tok: auth.client_token }
    expect: 200
  - node: n0
    post: auth/token/create
    body: { policies: [default], ttl: 6s, type: batch, no_parent: true }
    save: { batch: auth.client_token }
    expect: 200
  - { wait: 2s }
  - node: n1
    get: auth/token/lookup-self
    token: tok
    expect: { status: 200, served_by: n1 }
    note: 'two of six seconds; five by its clock'
  - { node: n2, get: auth/token/lookup-self, token: tok, expect: { status: 200, served_by: n2 } }
  - { wait: 2500ms }
  - note: 4.5 of six seconds. By its clock the token has expired.
    node: n1
    get: auth/token/lookup-self
    token: tok
    mitigation: go
    expect: { status: 403, error: invalid token, within: 10ms }
  - { node: n1, get: auth/token/lookup-self, token: batch, expect: { status: 403, error: invalid token } }
  - { node: n0, get: auth/token/lookup-self, token: tok, expect: 200 }
  - { node: n2, get: auth/token/lookup-self, token: tok, expect: 200 }
  - { node: n3, get: auth/token/lookup-self, token: tok, expect: 200 }
  - { wait: 2200ms, note: 'the token has expired, and n0 has revoked it' }
  - { node: n0, get: auth/token/lookup-self, token: tok, expect: 403 }
  - node: n3
    get: auth/token/lookup-self
    token: tok
    expect: 403
    note: rejected by its own clock before it applies the revocation
  - node: n2
    get: auth/token/lookup-self
    token: tok
    expect: { status: 200, served_by: n2 }
    note: accepted too late
  - { node: n2, get: auth/token/lookup-self, token: batch, expect: { status: 200, served_by: n2 } }
  - { wait: 1500ms, note: every node has applied the revocation }
  - { node: n2, get: auth/token/lookup-self, token: tok, expect: 403 }
  - node: n2
    get: auth/token/lookup-self
    token: batch
    expect: { status: 200, served_by: n2 }
    note: batch tokens are never revoked
  - { wait: 1500ms, note: nine seconds have passed }
  - { node: n2, get: auth/token/lookup-self, token: batch, expect: 403 }
expect:
  must_happen: [http_403 == 6, http_412 == 0, retries == 0]
