# Each key changes what a standby does: docs/vault/replication.md#replication-stanza
server:
  replication:
    allow_forwarding_via_header: true
    allow_forwarding_via_token: new_token
    best_effort_wal_wait_duration: 300ms
steps:
  - { hold: n0->n1 }
  - node: n1
    post: auth/token/create
    body: { policies: [default] }
    save: { mine: auth.client_token }
    expect: { status: 200, after: 300ms, within: 400ms }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: { status: 200, forwarded: new-token } }
  - { node: n1, get: auth/token/lookup-self, forward: true, expect: { status: 200, forwarded: header } }
