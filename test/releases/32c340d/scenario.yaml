question: Does every name that has changed since this release still work?
topology: { standbys: 2 }
duration: 1s
cooldown: 2s
crypto: stand-in
lag: 100ms
network: { delivery: 300us, forward: 700us }
server:
  cost: { read: 1ms }
  election_timeout: 500ms
  replication: { allow_forwarding_via_header: true }
  switches: { bad_index: ignore, bad_token: 500, several_indexes: any, lease_entry: same, old_epoch: skips, epoch_on_restore: rises }
given:
  secrets: { secret/data/app: { as: index, cost: leader } }
steps:
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { tok: auth.client_token }, expect: 200 }
  - { node: n1, get: auth/token/lookup-self, token: tok, as: go-bare, expect: 412 }
  - { node: n1, get: auth/token/lookup-self, token: tok, as: index, expect: 200 }
  - { node: n0, post: auth/token/revoke, body: { token: '${tok}' }, expect: 204 }
  - { node: n0, delete: secret/metadata/app, expect: 204 }
  - { promote: true }
  - { wait_until: leader }
clients:
  - name: app
    sessions: 1
    arrival: { rate: 2/s }
    mitigation: blind-forward
    flow: [{ post: secret/data/a, body: { data: { as: index } } }, { get: secret/data/a }]
faults:
  - { at: 100ms, for: 100ms, do: lag, target: n0->n2, add: 10ms }
  - { every: 600ms, for: 10ms, do: [lag], target: n0->n2, add: 5ms, minority: false }
expect:
  laws: { except: [lifetime] }
  witnesses: ['survived_412 >= 1']
  thresholds: { unavailable: ['max<5s'], 'survived_412{client:app}': ['count<1'] }
  live: { thresholds: { faults_left_out: ['count<1'] } }
