# A healthy standby of OpenBao learns of a commit within 50 to 100 ms.
question: Does X-Vault-Inconsistent await-state make a standby of OpenBao wait for my write?
answer:
  Yes, but by default the standby waits only about 25 ms, which is less than the lag of a healthy standby, and then
  returns 429. Raise consistency_max_index_wait, or add a second X-Vault-Inconsistent header with forward-active-node,
  so that the standby forwards the request after the wait.
dialect: openbao
# It depends on times of 25 ms, which a busy machine does not keep.
runtime: simulation
topology: { standbys: 1 }
lag: 75ms
given:
  secrets: { secret/data/app: { color: blue } }
steps:
  - { node: n0, put: secret/data/app, body: { data: { color: red } }, save: { written: index }, expect: 200 }
  - node: n1
    get: secret/data/app
    index: written
    inconsistent: await-state
    expect: { status: 429, after: 25ms }
    note: the wait is over before the write arrives
  - node: n1
    get: secret/data/app
    index: written
    inconsistent: [await-state, forward-active-node]
    expect: { status: 200, served_by: n0, after: 25ms, body: { data.data.color: red } }
    note: as the Go client sends it with DefaultStrongConsistency
  - node: n1
    get: secret/data/app
    index: written
    inconsistent: await-state
    expect: { status: 200, served_by: n1, body: { data.data.color: red } }
    note: the write arrives during this wait
expect:
  must_happen: [forwarded == 1]
