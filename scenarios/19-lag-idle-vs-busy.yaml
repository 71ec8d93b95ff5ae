# lag: raft. A standby learns of a commit with the next entry, or 50 to 100ms after the last one.
question: Does a standby lag more when the cluster is idle or when it is busy?
answer:
  A standby lags more when the cluster is idle. It learns that a write is committed from the next write, or else from a
  timer on the active node. On an idle cluster, a write through a standby therefore takes 50 to 100ms. Under load, the
  next write comes much sooner.
runtime: simulation
topology: { standbys: 1 }
lag: raft
duration: 300ms
clients:
  - name: stream
    sessions: 20
    arrival: { rate: 400/s }
    flow:
      - { node: n0, put: 'secret/data/${session}', body: { data: { v: 1 } }, expect: 200 }
steps:
  - { wait: 50ms, note: the load is running }
  - client: busy
    node: n1
    put: secret/data/app
    body: { data: { v: 1 } }
    expect: { status: 200, forwarded: write, within: 5ms }
  - client: busy
    node: n1
    put: secret/data/app
    body: { data: { v: 2 } }
    expect: { status: 200, forwarded: write, within: 5ms }
  - client: busy
    node: n1
    put: secret/data/app
    body: { data: { v: 3 } }
    expect: { status: 200, forwarded: write, within: 5ms }
  - client: busy
    node: n0
    post: auth/token/create
    body: { policies: [default] }
    save: { tok: auth.client_token }
    expect: 200
  - { wait: 5ms }
  - note: 5ms are enough under load.
    client: busy
    node: n1
    get: auth/token/lookup-self
    token: tok
    expect: { status: 200, served_by: n1 }
  - { wait: 500ms, note: the load has ended }
  - client: idle
    node: n1
    put: secret/data/app
    body: { data: { v: 4 } }
    expect: { status: 200, forwarded: write, after: 50ms, within: 105ms }
  - client: idle
    node: n1
    put: secret/data/app
    body: { data: { v: 5 } }
    expect: { status: 200, forwarded: write, after: 50ms, within: 105ms }
  - client: idle
    node: n1
    put: secret/data/app
    body: { data: { v: 6 } }
    expect: { status: 200, forwarded: write, after: 50ms, within: 105ms }
  - client: idle
    node: n0
    post: auth/token/create
    body: { policies: [default] }
    save: { tok: auth.client_token }
    expect: 200
  - { wait: 5ms }
  - { client: idle, node: n1, get: auth/token/lookup-self, token: tok, expect: 412, note: 5ms are not enough when idle }
  - { wait: 100ms }
  - { client: idle, node: n1, get: auth/token/lookup-self, token: tok, expect: { status: 200, served_by: n1 } }
expect:
  thresholds:
    latency{client:busy}: [max<5ms]
    latency{client:idle}: [max<105ms]
  must_happen: ['ok{client:stream} >= 100', forwarded == 6, http_412 == 1]
