# Two or three random faults per second. At most two of five nodes are killed at the same time, but links are cut as
# well.
# test/simulated/scenarios/random-faults.busy.test.ts runs it with many seeds.
question: Nodes crash, lose links and step down at random. Is an acknowledged write ever lost?
answer:
  No. Some requests fail, and some get no response. After the last fault all nodes have the same log, with every
  acknowledged write.
topology: { standbys: 4 }
lag: { dist: lognormal, median: 100ms, sigma: 0.8, changes_every: 500ms }
server:
  election_timeout: 500ms
duration: 7s
cooldown: 5s
given:
  policies: { app: 'path "secret/data/*" { capabilities = ["create", "read", "update"] }' }
  users: { job: { password: pw, policies: [app] } }
  secrets: { secret/data/app: { v: 1 } }
clients:
  - name: write
    sessions: 10
    arrival: { rate: 30/s }
    mitigation: read-your-writes
    flow:
      - { put: 'secret/data/${session}', body: { data: { v: 1 } }, save: { written: index } }
      - { get: 'secret/data/${session}', index: written }
  - name: login
    sessions: 10
    arrival: { rate: 10/s }
    mitigation: go
    flow:
      - { login: job }
      - { get: secret/data/app }
faults:
  - { at: 200ms, for: 1s, do: kill, target: active } # so that every seed has a crash
  - { every: 700ms, for: { min: 200ms, max: 2s }, do: [kill, cut, step-down], target: random }
  - { every: 1500ms, for: { min: 200ms, max: 2s }, do: cut, target: random, one_way: true }
  - { every: 3s, for: { min: 200ms, max: 2s }, do: [kill, step-down], target: active }
expect:
  # Any number of jobs may fail, because the faults are random.
  must_happen: [faults >= 3, elections >= 1, kills >= 1, 'ok{client:write} >= 50', failed_jobs >= 0]
