# One job adds two keys, one after the other, and talks to one standby only. Unlike Vault's performance standbys, those
# of OpenBao answer a write that they forwarded before they have applied it.
question: Can a single job lose its own update on OpenBao, although it stays on one node?
answer:
  Yes. An OpenBao standby acknowledges a forwarded write before it has applied that write. The job then reads the stale
  version, adds a second key, and writes the secret back without the first key. Every response has status 200. To read
  the current version, send X-Vault-Index, and set X-Vault-Inconsistent to forward-active-node.
dialect: openbao
topology: { standbys: 1 }
lag: 100ms
given:
  secrets: { secret/data/app: { user: app } }
steps:
  - node: n1
    put: secret/data/app
    body: { data: { user: app, password: hunter2 } }
    expect: { status: 200, served_by: n0, within: 50ms, body: { data.version: 2 } }
    note: the job adds "password", and n1 does not wait for it
  - node: n1
    get: secret/data/app
    expect: { status: 200, served_by: n1, body: { data.metadata.version: 1, data.data.password: { exists: false } } }
    note: it reads the secret again, to add another key
  - node: n1
    put: secret/data/app
    body: { data: { user: app, host: db1 } }
    expect: { status: 200, body: { data.version: 3 } }
    note: it adds "host" to what it read
  - node: n0
    get: secret/data/app
    expect: { status: 200, body: { data.data.host: db1, data.data.password: { exists: false } } }
    note: '"password" is lost'
  - node: n1
    put: secret/data/app
    body: { data: { user: app, host: db1, password: hunter2 } }
    save: { written: index }
    expect: { status: 200, body: { data.version: 4 } }
    note: 'The way out: the job keeps the X-Vault-Index of its write,'
  - node: n1
    get: secret/data/app
    index: written
    inconsistent: forward-active-node
    expect: { status: 200, served_by: n0, body: { data.data.password: hunter2 } }
    note: and n1 forwards the read that it cannot serve yet
expect:
  must_happen: [forwarded == 4]
