# A secondary applies the writes of a demoted primary until its own promotion, and the rest is lost:
# docs/vault/replication.md#performance-promotion
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
lag: { links: { east->west: 5s } }
steps:
  - { node: east/n0, put: secret/data/kept, body: { data: { v: 1 } } }
  - { wait: 3s }
  - { node: east/n0, put: secret/data/lost, body: { data: { v: 1 } } }
  - { node: east/n0, post: sys/replication/performance/primary/demote }
  - { node: west/n0, get: secret/data/kept, expect: 404 }
  - { wait: 3s }
  - { node: west/n0, post: sys/replication/performance/secondary/promote }
  - node: east/n0
    post: sys/replication/performance/secondary/update-primary
    body: { update_primary_addrs: ['https://n0.west:8201'] }
  - { wait: 10s }
  - { node: west/n0, get: secret/data/kept, expect: 200 }
  - { node: west/n0, get: secret/data/lost, expect: 404 }
  - { node: east/n0, get: secret/data/lost, expect: 404 }
