# A standby checks X-Vault-Index before it looks at the token.
question: Which wins, a client's consistency headers or allow_forwarding_via_token?
answer:
  The headers win. With X-Vault-Index alone, a lagging standby returns 412 although the server forwards new tokens. The
  client can ask for forwarding with X-Vault-Inconsistent or X-Vault-Forward.
server:
  replication:
    allow_forwarding_via_token: new_token
    allow_forwarding_via_header: true
    best_effort_wal_wait_duration: 1ms # a held standby would delay each forwarded response by 2s
steps:
  - { hold: n0->n1 }
  - node: n0
    post: auth/token/create
    body: { policies: [default] }
    save: { new: auth.client_token, written: index }
    expect: 200
  - { node: n1, get: auth/token/lookup-self, token: new, expect: { status: 200, served_by: n0 }, note: no header }
  - { node: n1, get: auth/token/lookup-self, token: new, index: written, expect: 412, note: X-Vault-Index }
  - node: n1
    get: auth/token/lookup-self
    token: new
    index: written
    inconsistent: forward-active-node
    expect: { status: 200, served_by: n0 }
    note: X-Vault-Index and X-Vault-Inconsistent
  - { node: n1, get: sys/mounts, forward: true, expect: { status: 200, served_by: n0 }, note: X-Vault-Forward }
expect:
  must_happen: [http_412 == 1, forwarded == 3]
