# Each job reads the secret, adds its key and writes everything back. A standby that lags returns an old version.
question: Why do keys disappear from a secret when several jobs add theirs?
answer:
  A job read a stale version of the secret on a standby, added its key, and wrote the result over the newer version. To
  prevent that, set options.cas to the version that the job read, so that Vault rejects the write. Or add the key with a
  PATCH, which needs no read.
topology: { standbys: 1 }
lag: 1s
given:
  secrets: { secret/data/app: { user: app } }
steps:
  - node: n0
    put: secret/data/app
    body: { data: { user: app, password: hunter2 } }
    save: { written: index }
    expect: { status: 200, body: { data.version: 2 } }
    note: job A adds "password"
  - node: n1
    get: secret/data/app
    expect: { status: 200, served_by: n1, body: { data.metadata.version: 1, data.data.password: { exists: false } } }
    note: job B reads version 1, without "password"
  - node: n0
    put: secret/data/app
    body: { data: { user: app, host: db1 } }
    expect: { status: 200, body: { data.version: 3 } }
    note: job B adds "host" to what it read
  - node: n0
    get: secret/data/app
    expect: { status: 200, body: { data.data.host: db1, data.data.password: { exists: false } } }
    note: '"password" is lost'
  - node: n0
    put: secret/data/app
    body: { options: { cas: 1 }, data: { user: app, host: db1 } }
    expect: { status: 400, error: check-and-set parameter did not match the current version }
    note: 'Way out 1: job B sends the version that it read, and starts again after a 400.'
  - node: n1
    get: secret/data/app
    index: written
    expect: { status: 412, error: required index state not present }
    note: "Way out 2: job B sends the X-Vault-Index of job A's write, and retries after a 412."
  - node: n1
    patch: secret/data/app
    body: { data: { password: hunter2 } }
    expect: { status: 200, served_by: n0, forwarded: write }
    note: 'Way out 3: a PATCH adds "password" on the active node.'
  - node: n0
    get: secret/data/app
    expect: { status: 200, body: { data.data: { user: app, host: db1, password: hunter2 } } }
    note: all three keys
expect:
  must_happen: [http_400 == 1, http_412 == 1]
