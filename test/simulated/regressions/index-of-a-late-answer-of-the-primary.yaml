# Found by fuzz --wide: the primary answers these deletions only after their cleanup, and the secondary passed on the
# primary's X-Vault-Index.

question: Does the index of a deletion in a secondary name that secondary?
topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }
server: { switches: { primary_index: foreign } }
given:
  secrets: { secret/data/app: { v: 1 } }
  requests: [{ put: sys/mounts/other, body: { type: kv } }]
steps:
  - { node: west/n1, delete: sys/mounts/other, save: { unmounted: index }, expect: 204 }
  - { node: west/n0, get: sys/mounts, index: unmounted, expect: 200 }
  - { node: west/n0, delete: secret/metadata/app, save: { deleted: index }, expect: 204 }
  - { node: west/n0, get: secret/data/app, index: deleted, expect: 404 }
