# Like 27, with `old_epoch: checked`: a historical bug that compared the index of old tokens with the new log.
question: What if the promoted cluster still checked the index in old tokens?
answer:
  Every node, including the active node, would return 412 for an old token whose index is beyond the end of the new log.
  Retries do not help, so clients have to log in again.
topology: { standbys: 2 }
lag: 300ms
server:
  service_time: { read: 200us, write: 500us, login: 2ms }
  switches: { old_epoch: checked }
duration: 2s
cooldown: 2s
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  users: { job: { password: pw, policies: [app] } }
  secrets: { secret/data/app: { v: 1 } }
clients:
  - name: writer
    sessions: 20
    arrival: { rate: 50/s }
    routing: n0
    flow:
      - { put: 'secret/data/${session}', body: { data: { v: 1 } } }
steps:
  - { node: n0, login: job, save: { early: auth.client_token }, expect: 200 }
  - { wait: 2500ms, note: the log has grown by about 200 entries }
  - { node: n0, login: job, save: { late: auth.client_token }, expect: 200 }
  - { wait: 500ms }
  - { node: n2, get: secret/data/app, token: late, expect: { status: 200, served_by: n2 } }
  - { promote: true }
  - { wait_until: active }
  - node: n0
    get: secret/data/app
    token: late
    expect: { status: 412, error: required index state not present }
    note: also on the active node
  - { node: n1, get: secret/data/app, token: late, expect: 412 }
  - node: n2
    get: secret/data/app
    token: late
    mitigation: go
    expect: { status: 412, after: 3s }
    note: retries do not help
  - { node: n0, get: secret/data/app, token: early, expect: 412 }
  - node: n0
    get: secret/data/app
    token: root
    expect: { status: 200, body: { data.data.v: 1 } }
    note: the root token has no index
  - note: A new login helps.
    node: n0
    login: job
    expect: 200
  - { node: n0, get: secret/data/app, expect: 200 }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: secret/data/app, expect: { status: 200, served_by: n1 } }
  - { node: n0, get: secret/data/app, token: late, expect: 412 }
expect:
  must_happen: [http_412 == 7, retries == 2, faults == 1]
