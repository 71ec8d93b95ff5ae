# Before Vault 1.10, a token did not contain the index of its creation.
question: What happens to a new token on a lagging standby of Vault 1.9?
answer:
  The standby returns 403, which clients do not retry. The token begins with "s." and has no index, so the standby
  cannot distinguish it from an invalid one.
server: { version: 1.9.4+ent }
steps:
  - { hold: n0->n1 }
  - node: n0
    post: auth/token/create
    body: { policies: [default] }
    save: { new: auth.client_token }
    expect: { status: 200, matches: { auth.client_token: '^s\.\w{24}$' } }
  - node: n1
    get: auth/token/lookup-self
    token: new
    mitigation: go
    expect: { status: 403, error: permission denied }
  - { release: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: auth/token/lookup-self, token: new, expect: { status: 200, served_by: n1 } }
expect:
  must_happen: [http_403 == 1, http_412 == 0, retries == 0]
