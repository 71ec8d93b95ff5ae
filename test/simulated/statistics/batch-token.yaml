question: What does a node return for a new batch token?
answer: 200, or 403 if the token has a parent that the node has not applied yet. Never 412, because it has no index.
topology: { standbys: 3 }
lag: 1s
given:
  policies: { maker: 'path "auth/token/create" { capabilities = ["update"] }' }
steps:
  - { node: n0, post: auth/token/create, body: { policies: [maker] }, save: { parent: auth.client_token }, expect: 200 }
  - node: n0
    post: auth/token/create
    token: parent
    body: { type: batch }
    save: { child: auth.client_token }
    expect: 200
  - node: n0
    post: auth/token/create
    body: { type: batch, no_parent: true, policies: [default] }
    save: { orphan: auth.client_token }
    expect: 200
  - { wait: 500ms }
  - { node: n1, get: auth/token/lookup-self, token: child }
expect:
  must_happen: [ok >= 3]
