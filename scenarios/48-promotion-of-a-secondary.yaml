# East goes into maintenance. Its operators demote it, promote west, and let east follow west.
question: A performance secondary is promoted while jobs run. What fails, and for how long?
answer:
  Writes to secrets fail in both clusters, from the demotion of the primary until the promotion of the secondary. Reads
  continue to work. A write that the secondary has not applied by its promotion is lost, even though it was
  acknowledged, so stop all writers first. The output of the run lists the lost writes.
duration: 20s
cooldown: 5s
topology:
  clusters:
    east: { standbys: 1 }
    west: { standbys: 1 }
lag: { default: 20ms, links: { east->west: 300ms } }
given:
  secrets: { secret/data/app: { color: green } }
steps:
  - { wait: 5s }
  - { node: east/n0, post: sys/replication/performance/primary/demote, expect: 204 }
  - { wait: 1s }
  - { node: west/n0, put: secret/data/app, body: { data: { color: red } }, expect: 500, note: there is no primary now }
  - { node: west/n0, post: sys/replication/performance/secondary/promote, expect: 204 }
  - { node: west/n1, put: secret/data/app, body: { data: { color: red } }, expect: 200 }
  - node: east/n0
    post: sys/replication/performance/secondary/update-primary
    body: { update_primary_addrs: ['https://n0.west:8201'] }
    expect: 204
  - { wait: 3s }
  - node: east/n1
    get: secret/data/app
    expect: { status: 200, body: { data.data.color: red } }
    note: east follows west
  - { node: east/n1, put: secret/data/app, body: { data: { color: blue } }, expect: { status: 200, forwarded: primary } }
clients:
  - name: writer
    arrival: { rate: 10/s }
    flow: [{ put: secret/data/busy, body: { data: { n: 1 } } }]
  - name: reader
    arrival: { rate: 10/s }
    flow: [{ get: secret/data/app }]
expect:
  thresholds:
    'unexpected{client:reader}': ['count==0']
    'unexpected{client:writer}': ['rate<0.2']
  must_happen: [http_500 >= 5]
