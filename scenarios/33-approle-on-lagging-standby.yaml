# A pipeline creates a secret id for a job, and the job logs in with it through a load balancer. Each node looks the
# secret id up in its own state.
question: Why does an AppRole login with a new secret id fail with 400 "invalid role or secret ID"?
answer:
  The standby has not applied the secret id yet. Do not retry, because five failures lock the role for 15 minutes
  (sys/locked-users unlocks it). Log in on the active node, or send the X-Vault-Index from creating the secret id. With
  that header, the standby returns 412, which is safe to retry.
topology: { standbys: 1 }
lag: 2s
server:
  replication: { allow_forwarding_via_header: true }
given:
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/ci, body: { role_id: ci } }
    - { put: auth/approle/role/web, body: { role_id: web } }
steps:
  - { node: n0, post: auth/approle/role/ci/secret-id, save: { sid: data.secret_id }, expect: 200 }
  - node: n1
    post: auth/approle/login
    token: none
    body: &ci { role_id: ci, secret_id: '${sid}' }
    repeat: 5
    expect: { status: 400, error: invalid role or secret ID }
  - { wait_until: applied, node: n1, note: the job has retried four times }
  - node: n1
    post: auth/approle/login
    token: none
    body: *ci
    expect: 403
    note: 'n1 has the secret id now, but five failures have locked the role for 15 minutes'
  - node: n0
    post: auth/approle/login
    token: none
    body: *ci
    expect: 403
    note: on every node, and for all jobs with this role
  - { node: n0, get: sys/auth/approle, save: { mount: data.accessor }, expect: 200 }
  - { node: n0, post: 'sys/locked-users/${mount}/unlock/ci', expect: 204, note: an operator ends the lock }
  - { node: n0, post: auth/approle/login, token: none, body: *ci, expect: 200 }
  - node: n0
    post: auth/approle/role/web/secret-id
    save: { sid: data.secret_id }
    expect: 200
    note: another role
  - node: n1
    post: auth/approle/login
    token: none
    forward: true
    body: { role_id: web, secret_id: '${sid}' }
    expect: { status: 200, served_by: n0 }
    note: 'Way out 1: the active node handles the login.'
  - node: n0
    post: auth/approle/role/web/secret-id
    save: { sid: data.secret_id, created: index }
    expect: 200
  - node: n1
    post: auth/approle/login
    token: none
    index: created
    mitigation: go
    body: { role_id: web, secret_id: '${sid}' }
    expect: { status: 200, served_by: n1 }
    note: 'Way out 2: with the index of the secret id, the login got 412, and the Go client retried it.'
expect:
  must_happen: [http_400 == 5, http_403 == 2, http_412 >= 1]
