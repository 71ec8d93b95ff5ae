# A secondary tries a write on its own data before it sends it to the primary: docs/vault/replication.md#secondary-writes
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
steps:
  - { node: west/n1, put: secret/data/other, body: { data: { v: 1 } }, expect: { status: 200, served_by: east/n0 } }
  - { node: west/n1, get: secret/data/other, expect: 200 }
  - { hold: east->west }
  - { node: east/n0, put: secret/data/app, body: { data: { v: 1 } } }
  - &cas
    node: west/n0
    put: secret/data/app
    body: { options: { cas: 1 }, data: { v: 2 } }
    expect: { status: 400, served_by: west/n0, error: check-and-set parameter did not match }
  - { node: west/n0, delete: secret/data/app, expect: { status: 204, forwarded: false } }
  - { node: east/n0, get: secret/data/app, expect: 200 }
  - { release: east->west }
  - { wait: 1s }
  - { <<: *cas, expect: { status: 200, forwarded: primary } }
