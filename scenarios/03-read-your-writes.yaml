# Every node accepts a token that is old enough, and reads its own state.
question: Can a client read its own write on a standby, with and without X-Vault-Index?
answer:
  Without the header, the standby returns the old version with status 200. With the header, it returns 412 until it has
  the write, or forwards the request.
topology: { standbys: 1 }
lag: 400ms
server:
  replication: { allow_forwarding_via_header: true }
given:
  secrets: { secret/data/app: { colour: green } }
steps:
  - { node: n0, put: secret/data/app, body: { data: { colour: red } }, save: { written: index }, expect: 200 }
  - { node: n1, get: secret/data/app, expect: { status: 200, body: { data.data.colour: green } }, note: stale read }
  - { node: n1, get: secret/data/app, index: written, expect: 412 }
  - node: n1
    get: secret/data/app
    index: written
    inconsistent: forward-active-node
    expect: { status: 200, forwarded: inconsistent-header, body: { data.data.colour: red } }
  - node: n1
    get: secret/data/app
    index: written
    expect: { status: 200, served_by: n1, body: { data.data.colour: red } }
expect:
  must_happen: [http_412 == 1, forwarded == 1]
