# A standby of OpenBao, like one of Vault (scenario 63), tries a write itself, and forwards it only when it comes to
# store something. It checks cas before that, against the version that it has.
question: Why does OpenBao refuse a write whose cas is the current version?
answer:
  A lagging standby compares cas with its own stale version of the secret, and returns 400 without forwarding the write.
  The same write succeeds if it has the X-Vault-Index of the previous write, and X-Vault-Inconsistent set to
  forward-active-node.
dialect: openbao
topology: { standbys: 1 }
lag: 1s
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
    body: { options: { cas: 2 }, data: { color: red } }
    expect: { status: 400, served_by: n1, error: check-and-set parameter did not match the current version }
    note: 2 is the current version, but n1 has version 1
  - node: n1
    get: secret/data/app
    expect: { status: 200, served_by: n1, body: { data.metadata.version: 1 } }
    note: the usual remedy, to read again, gets the old version
  - node: n1
    put: secret/data/app
    body: { options: { cas: 1 }, data: { color: red } }
    expect: { status: 400, served_by: n0, error: check-and-set parameter did not match the current version }
    note: n1 accepts that one and forwards it, and the active node refuses it
  - node: n1
    put: secret/data/app
    index: written
    inconsistent: forward-active-node
    body: { options: { cas: 2 }, data: { color: red } }
    expect: { status: 200, served_by: n0, body: { data.version: 3 } }
    note: with the index, n1 knows that it is behind
expect:
  must_happen: [http_400 == 2]
