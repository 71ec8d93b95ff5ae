/** Builds parsed workloads and their results directly, so that a test can call one rule. Times are in microseconds. */

import { NO_JOBS, parseMitigation } from '@fourtwelve/comparison'
import { constantLag } from '@fourtwelve/runtime-contract'
import { parseScenario, USUAL_SITUATION } from '@fourtwelve/scenario'

export const MS = 1000
export const S = 1000 * MS

const FILE = `
topology: { standbys: 2 }
lag: 1s
duration: 10s
network: { client: 5ms }
given:
  policies: { ci: 'path "*" { capabilities = ["create", "read", "update"] }' }
  users:
    ci: { password: pw, token_policies: [ci], token_ttl: 20m }
    new: { password: pw, token_policies: [ci], token_ttl: 20m }
    brief: { password: pw, token_policies: [ci], token_ttl: 30s }
    batch: { password: pw, token_policies: [ci], token_ttl: 20m, token_type: batch }
  secrets: { secret/data/db: { a: b }, secret/data/other: { a: b } }
  requests: [{ put: auth/userpass/login/ci, body: { password: pw } }]
clients:
  - name: job
    arrival: { rate: 10/s, executor: poisson }
    routing: random
    flow:
      - { post: auth/userpass/login/ci, token: none, body: { password: pw }, save: { tok: auth.client_token } }
      - { post: auth/token/renew-self, token: tok }
      - { get: secret/data/db }
      - { get: secret/data/db, save: { version: data.metadata.version } }
      - { get: secret/data/other }
      - { get: secret/data/missing, expect: 404 }
      - { post: secret/data/db, body: { data: { a: c } } }
`
const BASE = { ...parseScenario(FILE, { file: 'small' }).scenario, crypto: 'fake', cooldown: 0 }

/** `READ`, `READ_VERSION` and `WRITE` use the same secret. */
export const [LOGIN, RENEW, READ, READ_VERSION, READ_OTHER, READ_MISSING, WRITE] = BASE.clients[0].flow

/** The user `new` has never logged in, `brief` gets a token for 30 s, and `batch` gets a batch token. */
export const logInAs = (user) => ({ ...LOGIN, path: `auth/userpass/login/${user}` })

export const STICKY = { routing: { kind: 'sticky' } }
export const ACTIVE_ONLY = { routing: { kind: 'active-only' } }
export const ON_N2 = { routing: { kind: 'node', node: 'n2' } }
export const ONCE = { arrival: { kind: 'once' } }
export const LOOP = { arrival: { kind: 'closed', think: S }, sessions: 1 }
export const perSecond = (count, kind = 'poisson') => ({ arrival: { kind, count, per: S } })

/** By default, the client `job` starts 10 jobs a second, sends each request to a random node, and never retries. */
export const client = (flow = [READ], rest = {}) => ({ ...BASE.clients[0], sessions: null, flow, ...rest })

export const HANDING_WRITE = { ...WRITE, handOver: 'done' }
export const WAITING_READ = { ...READ, after: 'done' }
export const writer = (flow = [HANDING_WRITE], rest = {}) => client(flow, { name: 'writer', ...rest })
export const reader = (flow = [WAITING_READ], ahead = []) =>
  client(flow, { name: 'reader', arrival: { kind: 'per-hand-over', count: 1, ahead } })

/** By default, a workload lasts 10 s, on Vault with two standbys that lag by 1 s. */
export const workload = (rest = {}) => ({ ...BASE, clients: [client()], ...rest })
export const ofClients = (...clients) => workload({ clients })
export const ofJob = (flow, ofClient = {}, rest = {}) => workload({ clients: [client(flow, ofClient)], ...rest })

export const withLag = (time, rest = {}) => ({ lag: { default: { ...constantLag(time), ...rest }, links: [] } })
export const withStandbys = (standbys) => ({ topology: [{ ...BASE.topology[0], standbys }] })
export const withServer = (rest) => ({ server: { ...BASE.server, ...rest } })
export const withSituation = (rest) => ({ situation: { ...USUAL_SITUATION, ...rest } })
export const OPENBAO = withServer({ dialect: 'openbao' })

export const CUT = { kind: 'cut', link: { from: 'n0', to: 'n1' } }
export const HOLD = { ...CUT, kind: 'hold' }
export const KILL = { kind: 'kill', node: 'n1', loses: 'nothing' }
export const timed = (fault, at = 0, lasts = S) => ({ kind: 'once', fault: { ...fault }, at, for: lasts })
export const repeated = (fault, max) => ({ kind: 'repeated', faults: [{ ...fault }], for: { min: 0, max } })
export const faultStep = (fault, lasts = null) => ({ kind: 'fault', fault: { ...fault }, for: lasts })
export const requestStep = (request, node = 'n0') => ({
  kind: 'request',
  client: 'step',
  node,
  request,
  mitigation: 'none',
})
export const waitStep = (time) => ({ kind: 'wait', for: time })

/** Returns the totals of 100 jobs with one operation each. Those that do not fail take `time`. */
export function totals({ jobs = 100, failed = 0, time = S, ...rest } = {}) {
  return { ...NO_JOBS, jobs, failed, operations: jobs, times: Array(jobs - failed).fill(time), ...rest }
}

/** Returns a row of a comparison, which by default is safe at any lag. */
export const row = (name, counts = {}, rest = {}) => ({
  mitigation: parseMitigation(name),
  totals: totals(counts),
  limit: counts.failed > 0 ? null : 'any',
  ...rest,
})

/** By default, an audit log has errors in 10 of 100 reads. */
export const lagError = (rest = {}) => ({
  client: 'job',
  request: 'GET secret/data/db',
  errors: 10,
  requests: 100,
  isSilent: false,
  isOwnWrite: false,
  simulatedAs: [],
  ...rest,
})
export const observed = (oldReads, missingReads = 0) => ({ observed: { jobs: 100, oldReads, missingReads } })

export const listPauses = ({ flow }) => flow.map(({ pause }) => pause)
