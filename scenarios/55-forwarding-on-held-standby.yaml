# `npm start` runs this file on a live cluster. So that it passes on a slow machine, a hold takes the place of a lag, the
# server's time limit for a request is long, and the client (go-no-retry) has no deadline.
question: What does allow_forwarding_via_token change on a standby that is behind?
answer: The standby forwards the request to the active node instead of returning 412.
server:
  max_request_duration: 10m
  replication:
    allow_forwarding_via_token: new_token
    # By default, the standby would delay the response for 2 s while it tries to catch up. Scenario 02 shows that cost.
    best_effort_wal_wait_duration: 1ms
steps:
  - { hold: n0->n1 }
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
    expect: { status: 200, served_by: n0, forwarded: new-token }
expect:
  must_happen: [forwarded == 1, http_412 == 0]
