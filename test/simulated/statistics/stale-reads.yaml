# The network makes the time between the reads: each arrives 50 ms after the one before, the first 50 ms after the commit.
question: How often does a standby return an old value, 50 to 300 ms after the write was committed?
answer: As often as the lag is longer than that.
topology: { standbys: 1 }
lag: { dist: exponential, mean: 100ms, changes_every: 1s }
network: { client: 25ms }
given:
  secrets: { secret/data/app: { color: green } }
duration: 40s
clients:
  - name: app
    sessions: 20
    arrival: { rate: 12.5/s }
    flow:
      - { node: n0, put: secret/data/app, body: { data: { color: red } } }
      - &read { node: n1, get: secret/data/app }
      - *read
      - *read
      - *read
      - *read
      - *read
expect:
  must_happen: [ok >= 1]
