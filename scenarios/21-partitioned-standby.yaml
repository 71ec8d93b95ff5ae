# cut blocks all traffic between two nodes: replication, acknowledgements, forwarding. Clients still reach both.
question: What does a standby return during a partition from the active node, and after it heals?
answer:
  For one to three election timeouts, the standby serves stale reads, and returns 412 if a request requires a newer
  index. It redirects writes to the active node with 307, or fails them with 500. After that time, it redirects reads
  too. When the partition heals, the standby catches up by itself.
runtime: simulation # the cut must happen between a write and its response
topology: { standbys: 2 }
lag: 50ms
server: { election_timeout: 10s } # n1 notices the loss of the active node after one to three timeouts
network: { forwarding: 10ms }
given:
  secrets: { secret/data/app: { v: 1 } }
faults:
  - { at: 15ms, do: cut, target: n0->n1 }
steps:
  - note:
      The link is cut while the response is on its way back. n1 redirects the client to n0, which executes the
      write again.
    node: n1
    put: secret/data/app
    body: { data: { v: 2 } }
    expect: { status: 200, served_by: n0, after: 15ms, within: 17ms }
  - note: The secret has a version for each execution.
    node: n0
    get: secret/data/app
    expect: { status: 200, body: { data.data.v: 2, data.metadata.version: 3 } }
  - note: n0 and n2 are a majority.
    node: n0
    put: secret/data/app
    body: { data: { v: 3 } }
    save: { written: index }
    expect: { status: 200, within: 10ms }
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { new: auth.client_token }, expect: 200 }
  - { wait: 3s }
  - { node: n2, get: secret/data/app, index: written, expect: { status: 200, served_by: n2, body: { data.data.v: 3 } } }
  - note: This read is stale by three seconds.
    node: n1
    get: secret/data/app
    expect: { status: 200, served_by: n1, body: { data.data.v: 2 } }
  - { node: n1, get: secret/data/app, index: written, expect: 412 }
  - note: Retries do not help during the partition.
    node: n1
    get: auth/token/lookup-self
    token: new
    mitigation: go
    expect: { status: 412, after: 3s, within: 4600ms }
  - note: n1 does not try to forward this write. It redirects the client to n0.
    node: n1
    put: secret/data/other
    body: { data: { v: 4 } }
    expect: { status: 200, served_by: n0, within: 2ms }
  - note: A service token is created by RPC, which cannot be redirected.
    node: n1
    post: auth/token/create
    body: { policies: [default] }
    expect: { status: 500, error: internal error, within: 1ms }
  - note: A batch token needs no other node.
    node: n1
    post: auth/token/create
    body: { type: batch, policies: [default] }
    expect: { status: 200, served_by: n1 }
  - { wait: 25s }
  - note: n1 has given up the active node. Now it redirects reads, too.
    node: n1
    get: secret/data/app
    expect: { status: 200, served_by: n0, body: { data.data.v: 3 }, within: 1ms }
  - { heal: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: secret/data/app, index: written, expect: { status: 200, served_by: n1, body: { data.data.v: 3 } } }
  - { node: n1, get: auth/token/lookup-self, token: new, expect: { status: 200, served_by: n1 } }
  - node: n1
    put: secret/data/app
    body: { data: { v: 4 } }
    expect: { status: 200, served_by: n0, forwarded: write }
  - node: n1
    get: secret/data/app
    expect: { status: 200, served_by: n1, body: { data.data.v: 4, data.metadata.version: 5 } }
expect:
  must_happen: [http_412 == 4, http_500 == 1, ok == 13]
