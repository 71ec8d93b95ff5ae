# By default, a standby forwards neither by header nor by token, and waits 2 s: docs/vault/replication.md#replication-stanza
steps:
  - { hold: n0->n1 }
  - node: n1
    post: auth/token/create
    body: { policies: [default] }
    save: { mine: auth.client_token }
    expect: { status: 200, after: 2s, within: 2100ms }
  - { node: n1, get: auth/token/lookup-self, token: mine, expect: 412 }
  - { node: n1, get: auth/token/lookup-self, forward: true, expect: 400 }
