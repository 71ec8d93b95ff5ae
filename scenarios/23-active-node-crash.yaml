# kill -9 on the active node while three of four standbys lag by two seconds. The lag delays when a standby applies
# entries, not when it persists them: every acknowledged write is on the disks of a majority.
question: The active node crashes while standbys lag. Is anything lost? How long do writes fail?
answer:
  No acknowledged write is lost, even if no standby had applied it. Writes fail for about ten seconds (two election
  timeouts), because standbys redirect them to the crashed node. The Go client's two retries end long before that.
topology: { standbys: 4 }
lag: { default: 2s, n4: 20ms }
server:
  # Responses do not wait for the lagging standby. Otherwise earlier writes would be acknowledged after the crash.
  replication: { best_effort_wal_wait_duration: 50ms }
  service_time: { read: 200us, write: 500us }
duration: 22s
cooldown: 6s
given:
  secrets: { secret/data/app: { v: 0 } }
clients:
  - name: go
    sessions: 100
    arrival: { rate: 15/s }
    mitigation: go
    flow: &write
      - { put: 'secret/data/${session}', body: { data: { v: 1 } } }
  - { name: bare, sessions: 40, arrival: { rate: 15/s }, flow: *write }
  - name: reader
    sessions: 20
    arrival: { rate: 15/s }
    flow:
      - { get: secret/data/app }
steps:
  - { wait: 3s }
  - node: n0
    put: secret/data/app
    body: { data: { v: 1 } }
    save: { written: index }
    expect: 200
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { tok: auth.client_token }, expect: 200 }
  - { node: n1, get: secret/data/app, index: written, expect: 412, note: 'n1 has persisted it, but not applied it' }
  - { kill: n0, note: writes that were not flushed are lost }
  - { wait: 200ms, note: no standby has noticed yet }
  - note: Standbys serve reads without an active node.
    node: n1
    get: secret/data/app
    expect: { status: 200, served_by: n1 }
  - { wait_until: active }
  - note: The new active node has applied its whole log.
    node: active
    get: secret/data/app
    index: written
    expect: { status: 200, body: { data.data.v: 1 } }
  - { node: active, get: auth/token/lookup-self, token: tok, expect: { status: 200 } }
  - { restart: n0, note: it restarts as a standby }
  - { wait: 1s }
  - { wait_until: applied, node: n0 }
  - { node: n0, get: secret/data/app, index: written, expect: { status: 200, body: { data.data.v: 1 } } }
  - { node: n0, get: auth/token/lookup-self, token: tok, expect: 200 }
expect:
  thresholds:
    write_outage: [max>4500ms, max<20s]
    failed_jobs: [rate<=1] # Any share of these jobs may fail.
  must_happen: [kills == 1, elections >= 1, 'unexpected{client:bare} >= 1', 'unexpected{client:go} >= 1', http_412 >= 1]
