# Load balancers check /v1/sys/health and expect 200. Performance standbys return 473, unless the check has
# perfstandbyok=true.
question: What changes when the load balancer's health check removes the standbys?
answer:
  Clients get no 412s, but the active node serves every request, so requests wait in its queue. When the standbys also
  get requests, about one request in seven gets a 412, and each 412 delays the Go client by 1.0 to 1.5s.
topology: { standbys: 3 }
lag: 300ms
server:
  service_time: { read: 3ms, write: 3ms, login: 6ms }
duration: 10s
cooldown: 3s
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  users: { job: { password: pw, policies: [app] } }
  secrets: { secret/data/app: { colour: blue } }
steps:
  - { node: n0, get: sys/health, token: none, expect: 200 }
  - { node: n1, get: sys/health, token: none, expect: 473, note: the load balancer removes n1 }
  - node: n1
    get: sys/health
    token: none
    query: { standbyok: true }
    expect: 473
    note: standbyok does not include performance standbys
  - { node: n1, get: sys/health, token: none, query: { perfstandbyok: true }, expect: 200 }
clients:
  - name: active-only # the load balancer has removed the standbys
    sessions: 40
    arrival: { rate: 30/s }
    routing: active-only
    flow: &job
      - { login: job }
      - { get: secret/data/app, repeat: 3 }
  - { name: all, sessions: 40, arrival: { rate: 30/s }, routing: random, flow: *job }
  - { name: all-go, sessions: 40, arrival: { rate: 30/s }, routing: random, mitigation: go, flow: *job }
expect:
  thresholds:
    http_412{client:active-only}: [count==0]
    unexpected{client:active-only}: [count==0]
    unexpected{client:all-go}: [count==0]
    latency{client:active-only}: [med>5ms]
    latency{client:all}: [med<5ms]
    failed_jobs{client:all}: [rate<=1] # Any share of these jobs may fail.
  live:
    thresholds:
      http_412{client:active-only}: [count==0]
      unexpected{client:active-only}: [count==0]
  must_happen: ['http_412{client:all} >= 100', 'forwarded{client:all} >= 100', 'forwarded{client:active-only} == 0']
