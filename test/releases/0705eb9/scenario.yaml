question: Does every name that has changed since this release still work?
topology: { standbys: 2 }
duration: 1s
cooldown: 2s
crypto: fake
lag: 100ms
network: { replication: 300us, forwarding: 700us }
server:
  service_time: { read: 1ms }
  election_timeout: 500ms
  replication: { allow_forwarding_via_header: true }
  switches: { invalid_index: ignore, invalid_token: 500, multiple_indexes: any, lease_entry: combined, old_epoch: ignored, epoch_on_restore: incremented }
given:
  secrets: { secret/data/app: { as: index, cost: leader } }
steps:
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { tok: auth.client_token }, expect: 200 }
  - { node: n1, get: auth/token/lookup-self, token: tok, mitigation: go-no-retry, expect: 412 }
  - { node: n1, get: auth/token/lookup-self, token: tok, mitigation: read-your-writes, expect: 200 }
  - { node: n0, post: auth/token/revoke, body: { token: '${tok}' }, expect: 204 }
  - { node: n0, delete: secret/metadata/app, expect: 204 }
  - { promote: true }
  - { wait_until: active }
clients:
  - name: app
    sessions: 1
    arrival: { rate: 2/s }
    mitigation: unconditional-forward
    flow: [{ post: secret/data/a, body: { data: { as: index } } }, { get: secret/data/a }]
faults:
  - { at: 100ms, for: 100ms, do: spike, target: n0->n2, add: 10ms }
  - { every: 600ms, for: 10ms, do: [spike], target: n0->n2, add: 5ms, keep_quorum: false }
expect:
  invariants: { except: [token-lifetime] }
  must_happen: ['recovered_412 >= 1']
  thresholds: { write_outage: ['max<5s'], 'recovered_412{client:app}': ['count<1'] }
  live: { thresholds: { faults_skipped: ['count<1'] } }
