# A maximum TTL counts from the creation of the token, and renewals do not extend it. By default it is 32 days (768h).
question: Why does a token expire although the application renews it in time?
answer:
  The token has reached its maximum TTL, which renewals cannot extend. Log in again before then, or use a periodic token
  (token_period), which has no maximum TTL. A batch token cannot be renewed at all.
# It takes an hour.
runtime: simulation
topology: { standbys: 0 }
given:
  users:
    app: { password: pw, token_ttl: 30m, token_max_ttl: 1h }
    daemon: { password: pw, token_period: 30m }
    job: { password: pw, token_type: batch, token_ttl: 30m }
steps:
  - client: normal
    node: n0
    login: app
    save: { app: auth.client_token }
    expect: { status: 200, body: { auth.lease_duration: 1800 } }
  - client: periodic
    node: n0
    login: daemon
    save: { daemon: auth.client_token }
    expect: { status: 200, body: { auth.lease_duration: 1800 } }
  - client: batch
    node: n0
    login: job
    save: { job: auth.client_token }
    expect: { status: 200, body: { auth.lease_duration: 1800 } }
  - { wait: 25m }
  - client: normal
    node: n0
    post: auth/token/renew-self
    token: app
    expect: { status: 200, body: { auth.lease_duration: 1800 } }
  - client: periodic
    node: n0
    post: auth/token/renew-self
    token: daemon
    expect: { status: 200, body: { auth.lease_duration: 1800 } }
  - client: batch
    node: n0
    post: auth/token/renew-self
    token: job
    expect: { status: 400, error: batch tokens cannot be renewed }
  - { wait: 25m }
  - client: normal
    node: n0
    post: auth/token/renew-self
    token: app
    expect: { status: 200, body: { auth.lease_duration: 600 } }
    note: only for the 10m that are left of its hour
  - client: periodic
    node: n0
    post: auth/token/renew-self
    token: daemon
    expect: { status: 200, body: { auth.lease_duration: 1800 } }
    note: for 30m, each time
  - { client: batch, node: n0, get: auth/token/lookup-self, token: job, expect: 403, note: expired after 30m }
  - { wait: 15m }
  - client: normal
    node: n0
    post: auth/token/renew-self
    token: app
    expect: { status: 403, error: invalid token }
    note: expired after an hour
  - client: periodic
    node: n0
    post: auth/token/renew-self
    token: daemon
    expect: { status: 200, body: { auth.lease_duration: 1800 } }
expect:
  must_happen: [http_400 == 1, http_403 == 2]
