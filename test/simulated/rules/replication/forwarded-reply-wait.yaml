# A standby catches up before it passes on a response, except after a write that stored nothing:
# docs/vault/replication.md#forwarded-reply-wait
lag: 500ms
server: { replication: { allow_forwarding_via_header: true } }
given:
  secrets: { secret/data/app: { v: 1 } }
steps:
  - { node: n0, put: secret/data/app, body: { data: { v: 2 } } }
  - node: n1
    put: secret/data/app
    body: { options: { cas: 1 }, data: { v: mine } }
    expect: { status: 400, served_by: n0, forwarded: write, within: 50ms }
  - { node: n1, get: secret/data/app, expect: { status: 200, body: { data.data.v: 1 } } }
  - { node: n1, get: sys/mounts, forward: true, expect: { status: 200, after: 450ms, within: 550ms } }
  - { node: n1, get: secret/data/app, expect: { status: 200, body: { data.data.v: 2 } } }
  - { hold: n0->n1 }
  - { node: n0, put: secret/data/app, body: { data: { v: 3 } } }
  - { node: n1, get: sys/mounts, forward: true, expect: { status: 200, after: 2s, within: 2100ms } }
