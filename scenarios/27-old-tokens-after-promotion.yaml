# The primary is lost, and its DR secondary is promoted. It has all tokens, but a new log: indexes in old tokens are
# meaningless.
# That is why tokens contain an epoch. The index of a token from an older epoch is not checked.
question: Do existing tokens still work after a DR promotion?
answer:
  Yes, existing tokens work immediately on every node, because nodes do not check the index in a token from before the
  promotion. They do check an X-Vault-Index from before the promotion. That header gets 412 on every node until the new
  log reaches its index, or the client stops sending it.
topology: { standbys: 2 }
lag: 500ms
server:
  service_time: { read: 200us, write: 500us }
duration: 2s
cooldown: 2s
given:
  secrets: { secret/data/app: { v: 1 } }
clients:
  - name: writer
    sessions: 20
    arrival: { rate: 100/s }
    routing: n0
    flow:
      - { put: 'secret/data/${session}', body: { data: { v: 1 } } }
steps:
  - { wait: 2500ms, note: the log has grown by about 400 entries }
  - { node: n0, put: secret/data/app, body: { data: { v: 2 } }, save: { written: index }, expect: 200 }
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { old: auth.client_token }, expect: 200 }
  - { node: n1, get: auth/token/lookup-self, token: old, expect: 412, note: the usual 412 }
  - { promote: true }
  - { wait_until: active }
  - note: Accepted, although its index is far beyond the new log.
    node: n1
    get: auth/token/lookup-self
    token: old
    expect: { status: 200, served_by: n1 }
  - { node: n2, get: auth/token/lookup-self, token: old, expect: { status: 200, served_by: n2 } }
  - { node: n0, get: auth/token/lookup-self, token: old, expect: 200 }
  - node: n0
    get: secret/data/app
    expect: { status: 200, body: { data.data.v: 2 } }
    note: no acknowledged write is lost
  - { node: n1, get: secret/data/app, index: written, expect: 412, note: X-Vault-Index has no epoch }
  - { node: n0, get: secret/data/app, index: written, expect: 412, note: also on the active node }
  - note: New tokens belong to the new epoch, and are checked as usual.
    node: n0
    post: auth/token/create
    body: { policies: [default] }
    save: { new: auth.client_token }
    expect: 200
  - { node: n1, get: auth/token/lookup-self, token: new, expect: 412 }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: auth/token/lookup-self, token: new, expect: { status: 200, served_by: n1 } }
expect:
  must_happen: [http_412 == 4, faults == 1, wal_entries >= 300]
