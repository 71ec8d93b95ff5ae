# best_effort_wal_wait_duration: a standby that forwarded a write waits until it has applied it, for two seconds at
# most.
question: What happens to a write through a standby that lags by more than two seconds?
answer:
  The write succeeds after two seconds, with a warning about stale reads. Reads on that standby are stale until it
  catches up.
topology: { standbys: 1 }
lag: 5s
steps:
  - node: n1
    put: secret/data/app
    body: { data: { v: 1 } }
    save: { written: index }
    expect:
      status: 200
      forwarded: write
      warning: Timeout hit while waiting for local replicated cluster
      after: 2s
      within: 2100ms
  - { node: n1, get: secret/data/app, expect: 404, note: stale read }
  - { node: n1, get: secret/data/app, index: written, expect: 412 }
  - { lag: 100ms, link: n0->n1 }
  - { wait_until: applied, node: n1 }
  - { node: n1, get: secret/data/app, index: written, expect: { status: 200, served_by: n1 } }
  - node: n1
    put: secret/data/app
    body: { data: { v: 2 } }
    expect: { status: 200, forwarded: write, after: 100ms, within: 150ms }
    note: no warning if the standby catches up within two seconds
  - { node: n1, get: secret/data/app, expect: { status: 200, served_by: n1, body: { data.data.v: 2 } } }
expect:
  must_happen: [warnings == 1, http_412 == 1]
