# Root tokens have no index: they keep their fixed length of 28 characters.
question: Does a lagging standby return 412 for a new root token?
answer:
  No, the standby returns 403, which clients do not retry. A root token contains no index, so the standby cannot
  distinguish a new root token from an invalid one.
topology: { standbys: 1 }
lag: 400ms
steps:
  - { node: n0, post: auth/token/create, body: { policies: [root] }, save: { boss: auth.client_token }, expect: 200 }
  - node: n1
    get: auth/token/lookup-self
    token: boss
    mitigation: go
    expect: { status: 403, error: permission denied, within: 10ms }
  - node: n0
    post: auth/token/create
    body: { id: my-own-id, policies: [default] }
    save: { own: auth.client_token }
    expect: 200
  - node: n1
    get: auth/token/lookup-self
    token: own
    expect: 403
    note: a token with a custom ID has no index either
  - { wait: 500ms }
  - { node: n1, get: auth/token/lookup-self, token: boss, expect: { status: 200, served_by: n1 } }
  - { node: n1, get: auth/token/lookup-self, token: own, expect: { status: 200, served_by: n1 } }
expect:
  must_happen: [http_403 == 2, http_412 == 0]
