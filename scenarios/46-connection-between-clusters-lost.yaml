# A secondary has its own tokens and a copy of the secrets. Only what is replicated needs the primary.
question: The connection between two clusters is lost for a minute. What still works in the secondary?
answer:
  Logins work, and reads return the secrets as they were when the connection was lost. Writes to secrets fail with 500.
  When the connection is back, the secondary catches up by itself.
duration: 90s
cooldown: 10s
topology:
  clusters:
    east: { standbys: 1 }
    west: { standbys: 1 }
lag: { default: 50ms, links: { east->west: 200ms } }
given:
  policies: { app: 'path "secret/data/*" { capabilities = ["create", "read", "update"] }' }
  users: { ci: { password: pw, token_policies: [app] } }
  secrets: { secret/data/app: { color: green } }
steps:
  - { node: west/n1, login: ci, expect: 200 }
  - { cut: east->west }
  - { wait: 10s }
  - { node: east/n0, put: secret/data/app, token: root, body: { data: { color: red } }, save: { written: index }, expect: 200 }
  - node: west/n1
    login: ci
    expect: 200
    note: tokens are written here
  - node: west/n1
    get: secret/data/app
    expect: { status: 200, body: { data.data.color: green } }
    note: as it was
  - { node: west/n1, put: secret/data/app, body: { data: { color: blue } }, expect: 500 }
  - { wait: 50s }
  - { heal: east->west }
  - node: west/n1
    get: secret/data/app
    index: written
    mitigation: go
    expect: { status: 200, body: { data.data.color: red } }
    note: it has caught up
clients:
  - name: writer
    arrival: { rate: 2/s }
    flow: [{ put: secret/data/busy, body: { data: { n: 1 } } }]
  - name: reader
    cluster: west
    arrival: { rate: 2/s }
    flow: [{ get: secret/data/app }]
expect:
  thresholds:
    'unexpected{client:writer}': ['count==0']
    'unexpected{client:reader}': ['count==0']
  must_happen: [http_500 >= 1]
