# With Consul, all nodes read the same storage. Only the index that they advertise lags.
question: Does a standby reject a new token when the storage is shared, as with Consul?
answer:
  No, not since Vault 1.10.5, because all nodes read the same storage. A request with X-Vault-Index can still get a 412,
  because the standby's own index lags behind the active node's index.
topology: { standbys: 1 }
lag: 400ms
server:
  switches: { storage: consul }
steps:
  - node: n0
    post: auth/token/create
    body: { policies: [default] }
    save: { tok: auth.client_token, made: index }
    expect: 200
  - { node: n1, get: auth/token/lookup-self, token: tok, expect: { status: 200, served_by: n1 } }
  - { node: n1, get: auth/token/lookup-self, token: tok, index: made, expect: 412 }
  - { wait: 500ms }
  - { node: n1, get: auth/token/lookup-self, token: tok, index: made, expect: 200 }
expect:
  must_happen: [http_412 == 1, ok == 3]
