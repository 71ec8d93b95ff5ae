# Even the active node of a secondary returns 412 for a write that it has not received:
# docs/vault/replication.md#secondary-index, docs/vault/requests.md#active-node-412
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
server: { replication: { allow_forwarding_via_header: true } }
steps:
  - { hold: east->west }
  - { node: west/n0, put: secret/data/app, body: { data: { v: 1 } }, save: { written: index } }
  - &read
    node: west/n1
    get: secret/data/app
    index: written
    inconsistent: forward-active-node
    expect: { status: 412, served_by: west/n0 }
  - { node: east/n0, get: secret/data/app, index: written, expect: 412, note: the header names the secondary }
  - { release: east->west }
  - { wait: 1s }
  - { <<: *read, expect: { status: 200, served_by: west/n1 } }
