# A performance standby runs a write on its own data, and forwards it only when it comes to store something. The token
# is old here, so neither allow_forwarding_via_token nor a batch token would help.
question: Why does a standby refuse a correct cas, or accept a deletion and delete nothing?
answer:
  A lagging standby tries the write on its own data. It compares cas with a stale version, or finds nothing to delete,
  and so never forwards the write. Send the write to the active node, or send the X-Vault-Index of the previous write
  and let the standby forward what it lacks.
topology: { standbys: 1 }
lag: 1s
server:
  replication:
    allow_forwarding_via_header: true
    best_effort_wal_wait_duration: 1ms # n1 would otherwise catch up during the first forwarded write
given:
  secrets: { secret/data/app: { color: blue } }
steps:
  - node: n0
    put: secret/data/app
    body: { options: { cas: 1 }, data: { color: green } }
    save: { written: index }
    expect: { status: 200, body: { data.version: 2 } }
  - node: n1
    put: secret/data/app
    body: &update { options: { cas: 2 }, data: { color: red } }
    expect: { status: 400, served_by: n1, error: check-and-set parameter did not match the current version }
    note: 2 is the current version, but n1 has version 1
  - { node: n0, put: secret/data/temp, body: { data: { key: leaked } }, save: { created: index }, expect: 200 }
  - { node: n1, delete: secret/data/temp, expect: { status: 204, served_by: n1 }, note: n1 finds nothing to delete }
  - { node: n0, get: secret/data/temp, expect: 200, note: the deletion is lost }
  - node: n1
    put: secret/data/app
    body: *update
    index: written
    inconsistent: forward-active-node
    expect: { status: 200, served_by: n0, body: { data.version: 3 } }
    note: with the index, n1 knows that it is behind
  - node: n1
    delete: secret/data/temp
    index: created
    inconsistent: forward-active-node
    expect: { status: 204, served_by: n0 }
  - { node: n0, get: secret/data/temp, expect: 404, note: now the secret is deleted }
expect:
  must_happen: [http_400 == 1, forwarded == 2]
