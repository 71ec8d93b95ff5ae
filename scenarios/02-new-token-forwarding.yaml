# allow_forwarding_via_token = "new_token": the standby forwards the request instead of returning 412.
question: Does allow_forwarding_via_token prevent the 412, and what does it cost?
answer: >-
  Yes, the first attempt succeeds, because the standby forwards the request. The cost is latency: the standby holds the
  response until it has caught up.
topology: { standbys: 2 }
lag: 400ms
server:
  replication: { allow_forwarding_via_token: new_token }
steps:
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { tok: auth.client_token }, expect: 200 }
  - node: n1
    get: auth/token/lookup-self
    token: tok
    expect: { status: 200, served_by: n0, forwarded: new-token, after: 200ms, within: 450ms }
    note: n1 has caught up now, so it serves the next request itself
  - node: n1
    get: auth/token/lookup-self
    token: tok
    expect: { status: 200, served_by: n1, forwarded: false, within: 10ms }
  - note: X-Vault-Index is checked first, so this request still gets a 412
    hold: n0->n2
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } }, save: { written: index }, expect: 200 }
  - { node: n2, get: secret/data/app, index: written, expect: 412 }
  - { release: n0->n2 }
expect:
  must_happen: [forwarded == 1, http_412 == 1]
