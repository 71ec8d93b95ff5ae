# `npm start` runs this file on a live cluster. So that it passes on a slow machine, a hold takes the place of a lag, the
# server's time limit for a request is long, and the client (go-no-retry) has no deadline.
question: Does a new batch token need a retry or forwarding?
answer: No. A batch token is not stored, so a standby that is behind accepts it if it has the token's parent and policies.
server:
  max_request_duration: 10m
steps:
  - { hold: n0->n1 }
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } }, mitigation: go-no-retry, expect: 200 }
  - node: n0
    post: auth/token/create
    body: { type: batch, policies: [default] }
    save: { tok: auth.client_token }
    mitigation: go-no-retry
    expect: { status: 200, body: { auth.token_type: batch } }
    note: with type=batch, the token needs no entry in the log
  - node: n1
    get: auth/token/lookup-self
    token: tok
    mitigation: go-no-retry
    expect: { status: 200, served_by: n1, forwarded: false }
expect:
  must_happen: [forwarded == 0, http_412 == 0]
