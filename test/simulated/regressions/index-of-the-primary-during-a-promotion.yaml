# Found by fuzz --wide: a standby that has not applied the promotion still compares the index of its former primary. The
# checker expected it to ignore that index.

question: May a standby of a promoted secondary forward because of its former primary's index?
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
lag: 50ms
server:
  replication: { allow_forwarding_via_header: true }
  switches: { invalid_index: ignore }
steps:
  - { post: secret/data/a, body: { data: { v: 1 } }, node: east/n1 }
  - { post: secret/data/a, body: { data: { v: 2 } }, node: east/n1, mitigation: proxy-retry }
  - { post: sys/replication/performance/secondary/promote, node: west/active }
  - { get: secret/data/a, node: west/n1, inconsistent: forward-active-node, mitigation: proxy-retry, expect: 200 }
