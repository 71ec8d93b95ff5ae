# `npm start` runs this file on a live cluster. So that it passes on a slow machine, a hold takes the place of a lag, the
# server's time limit for a request is long, and the client (go-no-retry) has no deadline.
question: Does a new token work on a standby that is behind?
answer: No. The standby returns 412 until it has applied the log entries of the token, and then 200.
server:
  max_request_duration: 10m
steps:
  - { hold: n0->n1, note: the standby n1 stops applying the log of n0 }
  - node: n0
    post: auth/token/create
    body: { policies: [default] }
    save: { tok: auth.client_token }
    mitigation: go-no-retry
    expect: { status: 200, body: { auth.token_type: service } }
  - node: n1
    get: auth/token/lookup-self
    token: tok
    mitigation: go-no-retry
    expect: { status: 412, error: required index state not present }
  - { release: n0->n1 }
  - { wait_until: applied, node: n1 }
  - node: n1
    get: auth/token/lookup-self
    token: tok
    mitigation: go-no-retry
    expect: { status: 200, served_by: n1, forwarded: false }
expect:
  must_happen: [http_412 == 1]
