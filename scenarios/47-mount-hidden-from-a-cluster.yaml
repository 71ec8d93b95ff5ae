# An operator keeps the secrets of one country there, and hides their mount from the other cluster.
question: A paths filter hides a mount from the secondary. What do its clients get?
answer:
  The secondary's clients get 404 for reads and writes, as if nothing were mounted at that path. The primary still has
  the mount and its data, and replicates them to the secondary when the filter is deleted.
topology:
  clusters:
    east: { standbys: 1 }
    west: { standbys: 1 }
lag: { default: 20ms, links: { east->west: 100ms } }
given:
  secrets: { secret/data/app: { color: green } }
steps:
  - { node: west/n1, get: secret/data/app, expect: 200 }
  - node: east/n0
    post: sys/replication/performance/primary/paths-filter/west
    body: { mode: deny, paths: [secret/] }
    expect: 204
  - { wait: 2s }
  - { node: west/n1, get: secret/data/app, expect: { status: 404, error: no handler for route } }
  - { node: west/n0, put: secret/data/app, body: { data: { color: red } }, expect: 404 }
  - { node: east/n1, get: secret/data/app, expect: { status: 200, body: { data.data.color: green } } }
  - { node: east/n0, delete: sys/replication/performance/primary/paths-filter/west, expect: 204 }
  # The secondary needs up to a second to fetch the mount, and another second until the mount is ready.
  - { wait: 3s }
  - { node: west/n1, get: secret/data/app, expect: { status: 200, body: { data.data.color: green } } }
expect:
  must_happen: [http_404 == 2]
