# Only the active node counts uses, so standbys forward every request with such a token, including reads.
question: Where are the uses of a limited-use token counted, and what does a use cost on a standby?
answer:
  Only the active node counts uses, so the count is exact. A request that the policy denies with 403 counts as a use,
  but a 412 does not. A standby forwards each request and waits until it has applied the new count, so each use takes as
  long as the lag, up to two seconds.
topology: { standbys: 2 }
lag: 300ms
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  secrets: { secret/data/app: { key: value } }
steps:
  - node: n0
    post: auth/token/create
    body: { policies: [app], num_uses: 4 }
    save: { tok: auth.client_token }
    expect: { status: 200, body: { auth.num_uses: 4 } }
  - note: n1 does not have the token yet. This does not count as a use.
    node: n1
    get: secret/data/app
    token: tok
    expect: { status: 412, forwarded: false }
  - { wait_until: applied, node: n2 }
  - note: First use. Counting it is a write, so the response waits until n1 has applied it.
    node: n1
    get: secret/data/app
    token: tok
    save: { used: index }
    expect: { status: 200, served_by: n0, forwarded: limited-use, after: 300ms, within: 310ms }
  - { hold: n0->n2, note: 'from now on, n2 has an old use count' }
  - note: Second use, although the policy denies it. Waiting for n2 times out after two seconds.
    node: n2
    get: secret/data/other
    token: tok
    expect: { status: 403, served_by: n0, forwarded: limited-use, after: 2s, within: 2010ms }
  - note: Third use. The lookup itself counts.
    node: n0
    get: auth/token/lookup-self
    token: tok
    expect: { status: 200, body: { data.num_uses: 1 } }
  - note: Fourth and last use.
    node: n2
    get: secret/data/app
    token: tok
    expect: { status: 200, served_by: n0, forwarded: limited-use }
  - { node: n0, get: secret/data/app, token: tok, expect: { status: 403, error: invalid token } }
  - note: In n2's state the token has uses left, so it forwards the request.
    node: n2
    get: secret/data/app
    token: tok
    expect: { status: 403, error: invalid token, served_by: n0, forwarded: limited-use }
  - { release: n0->n2 }
  - { wait: 400ms }
  - note: n2 has applied the token's revocation.
    node: n2
    get: secret/data/app
    token: tok
    expect: { status: 403, error: invalid token, forwarded: false }
  - { node: n2, get: secret/data/app, index: used, expect: 200 }
expect:
  must_happen: [http_412 == 1, ok == 5, http_403 == 4, forwarded == 4]
