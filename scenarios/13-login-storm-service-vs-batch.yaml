# Two groups of jobs log in and read a secret. One uses service tokens, the other batch tokens.
question: What do batch tokens save during a login storm?
answer:
  Batch tokens get no 412s, and a login does not wait for the token to be replicated. After a user's first login,
  further logins write nothing to storage. The exception is an AppRole, JWT or Kubernetes login that changes the
  metadata of its entity alias, which still writes and waits.
topology: { standbys: 3 }
lag: { dist: lognormal, median: 150ms, sigma: 0.6, changes_every: 300ms }
server:
  service_time: { read: 200us, write: 500us, login: 2ms }
duration: 10s
cooldown: 5s
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  users:
    svc: { password: pw, policies: [app], token_ttl: 20m }
    bat: { password: pw, policies: [app], token_ttl: 20m, token_type: batch }
  secrets: { secret/data/app: { key: value } }
  requests: # A user's first login stores an entity, and waits for it even with a batch token.
    - { put: auth/userpass/login/svc, body: { password: pw } }
    - { put: auth/userpass/login/bat, body: { password: pw } }
clients:
  - name: service
    sessions: 40
    arrival: { rate: 100/s }
    flow:
      - { login: svc }
      - { get: secret/data/app }
  - name: batch
    sessions: 40
    arrival: { rate: 100/s }
    flow:
      - { login: bat }
      - { get: secret/data/app }
expect:
  thresholds:
    http_412{client:batch}: [count==0]
    unexpected{client:batch}: [count==0]
    latency{client:batch}: [p(99)<100ms]
    failed_jobs{client:service}: [rate<=1] # Any share of these jobs may fail.
  live:
    thresholds:
      http_412{client:batch}: [count==0]
      unexpected{client:batch}: [count==0]
  must_happen: ['http_412{client:service} >= 50', 'ok{client:batch} >= 1500']
