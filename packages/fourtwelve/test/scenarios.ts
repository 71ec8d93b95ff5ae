/** Small scenarios, one for each verdict and error. */

/** A lagging standby returns 412 for a new token, and 200 after it has caught up. */
export const PASSES = `name: fresh-token
question: What does a standby return for a token that it has not applied?
seed: 42
topology: { standbys: 1 }
lag: 300ms
steps:
  - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { fresh: auth.client_token }, expect: 200 }
  - { get: auth/token/lookup-self, node: n1, token: fresh, expect: 412 }
  - { wait_until: applied, node: n1 }
  - { get: auth/token/lookup-self, node: n1, token: fresh, expect: 200 }
expect: { must_happen: ['http_412 >= 1'] }
`

/** A step fails. */
export const FAILS: string = PASSES.replace('expect: 412', 'expect: 200')

/** The must-happen condition is not met. */
export const IS_INCONCLUSIVE: string = PASSES.replace('http_412 >= 1', 'http_503 >= 1')

export const WITHOUT_EXPECTATIONS = 'steps: [{ node: n0, get: sys/mounts }]\n'

/** Only the implied threshold checks these jobs. */
export const ONLY_CLIENTS = `question: How often do clients list the mounts?
seed: 42
duration: 1s
clients: [{ name: ci, arrival: { rate: 10/s }, flow: [{ get: sys/mounts }] }]
`

export const MISSES_A_THRESHOLD: string = PASSES.replace(
  'expect: { must_happen',
  "expect: { thresholds: { http_412: ['count<1'] }, must_happen",
)

/** Vault rejects the policy. */
export const BAD_GIVEN: string = PASSES.replace('steps:', "given: { policies: { app: 'path {' } }\nsteps:")

/** Vault ignores the misspelled field. */
export const WARNS_ABOUT_GIVEN: string = PASSES.replace(
  'steps:',
  `given:
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/app, body: { token_policy: [app] } }
steps:`,
)

/** Has two unknown keys. */
export const BAD_FILE: string = PASSES.replace('standbys: 1', 'standbyz: 1').replace('lag:', 'lagg:')

/** Its clients and its step need what is not simulated. One client asks for forwarding, which is not allowed. */
export const NEEDS_MORE_THAN_IS_SIMULATED = `question: What does a login by LDAP return?
seed: 42
duration: 1s
clients:
  - { name: ci, sessions: 1, arrival: { rate: 2/s }, flow: [{ get: sys/pprof/heap }] }
  - name: ops
    sessions: 1
    arrival: { rate: 2/s }
    mitigation: unconditional-forward
    flow: [{ get: sys/policies/acl/default }]
steps:
  - { node: n1, post: auth/ldap/login/bob, token: none, body: { password: x }, expect: 403 }
`
