# X-Vault-Forward and X-Vault-Inconsistent request forwarding, if the server allows it.
question: When can a client request forwarding, and what if the server does not allow it?
answer:
  A client can request forwarding with X-Vault-Forward or X-Vault-Inconsistent if the server has
  allow_forwarding_via_header set. Otherwise every node, including the active node, rejects such a request with 400.
topology: { standbys: 1 }
lag: 400ms
given:
  secrets: { secret/data/app: { v: 0 } }
steps:
  - node: n1
    get: secret/data/app
    forward: true
    expect: { status: 400, error: forwarding via header X-Vault-Forward disabled in configuration }
  - { node: n0, get: secret/data/app, forward: true, expect: 400 }
  - { node: n0, get: secret/data/app, inconsistent: forward-active-node, expect: 400 }
  - { node: n0, get: secret/data/app, inconsistent: fail, expect: 200, note: other values are ignored }
  - { node: n0, put: secret/data/app, body: { data: { v: 1 } }, save: { written: index }, expect: 200 }
  - { node: n1, get: secret/data/app, index: written, expect: 412 }
  - { node: n1, get: secret/data/app, expect: { status: 200, body: { data.data.v: 0 } } }
expect:
  must_happen: [http_400 == 3, http_412 == 1]
