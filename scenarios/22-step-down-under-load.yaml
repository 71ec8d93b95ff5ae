# `vault operator step-down` before maintenance. The active node pauses for half a second, then transfers its leadership
# to the most up-to-date standby, so there is no election timeout. That node sets itself up before it serves requests.
question: What do clients see when the active node steps down under load?
answer:
  No write succeeds for about 600ms, and a standby may redirect writes for another second. During the step-down,
  requests hang, and then fail with 500 or are redirected to a node that is no longer active. With the Go client's
  retries, almost every write succeeds. However, the Go client follows only one redirect, and reports a second redirect
  as a success, although no node has executed the write. Existing tokens and X-Vault-Index values stay valid.
topology: { standbys: 2 }
lag: 50ms
server:
  service_time: { read: 200us, write: 500us }
network: { client: 500us }
duration: 8s
cooldown: 3s
given:
  secrets: { secret/data/app: { colour: blue } }
faults: # slow disks, so that some writes are always in progress
  - { at: 0s, do: slow-disk, target: n0, by: 10ms }
  - { at: 0s, do: slow-disk, target: n1, by: 10ms }
  - { at: 0s, do: slow-disk, target: n2, by: 10ms }
clients:
  - name: go
    sessions: 50
    arrival: { rate: 100/s }
    mitigation: go
    flow: &write
      - { put: 'secret/data/${session}', body: { data: { v: 1 } } }
  - { name: bare, sessions: 50, arrival: { rate: 100/s }, flow: *write }
  - name: reader
    sessions: 20
    arrival: { rate: 100/s }
    flow:
      - { get: secret/data/app }
steps:
  - { wait_until: active }
  - node: active
    post: auth/token/create
    body: { policies: [default] }
    save: { tok: auth.client_token }
    expect: 200
  - { node: active, put: secret/data/app, body: { data: { v: 2 } }, save: { written: index }, expect: 200 }
  - { wait: 2s }
  - { node: n0, put: sys/step-down, expect: 204, note: vault operator step-down }
  - { wait: 500ms }
  - { wait_until: active }
  - { node: active, get: auth/token/lookup-self, token: tok, expect: 200 }
  - { node: active, get: secret/data/app, index: written, expect: 200 }
expect:
  thresholds:
    write_outage: [max>500ms, max<800ms]
    unexpected{client:go}: [rate<0.01]
    failed_jobs: [rate<=1] # Any share of these jobs may fail.
  live:
    thresholds:
      write_outage: [max>400ms, max<2s]
      unexpected{client:go}: [rate<0.05]
  must_happen: [elections == 1, http_500 >= 1, 'retries{client:go} >= 1']
