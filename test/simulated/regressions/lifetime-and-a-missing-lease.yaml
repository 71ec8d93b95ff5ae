question: A standby has applied a token, but not its lease yet. Is its error for the token a violation?
seed: 8924
topology: { standbys: 2 }
server:
  switches: { consistent_tokens: off }
steps:
  - { hold: n0->n1 }
  - node: n0
    post: auth/token/create
    body: { policies: [app, default], num_uses: 3 }
    save: { tok: auth.client_token }
    expect: 200
  - { wait: 1ms }
  - { get: auth/token/lookup-self, node: n1, token: tok, expect: 403, note: nothing is applied }
  - { hold: n0->n1, after: 1 }
  - { get: auth/token/lookup-self, node: n1, token: tok, expect: 403, note: the accessor }
  - { hold: n0->n1, after: 1 }
  - { get: auth/token/lookup-self, node: n1, token: tok, expect: 403, note: the link to the parent }
  - { hold: n0->n1, after: 1 }
  - { get: auth/token/lookup-self, node: n1, token: tok, expect: 500, note: 'the token, without its lease' }
  - { release: n0->n1 }
  - { get: auth/token/lookup-self, node: n1, token: tok, expect: 200, note: the lease }
