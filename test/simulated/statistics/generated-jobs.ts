/** Generates scenario files with the jobs whose lag limits are hardest to find. */

import fc from 'fast-check'
import { LOGIN } from '../../../packages/checking/comparison/test/run-comparison.ts'

const DB = 'secret/data/db'
const WRITE = { put: DB, body: { data: { by: '${session}' } } }
const READ_VERSION = { get: DB, save: { v: 'data.metadata.version' } }
const ENCRYPT = { post: 'transit/encrypt/k', body: { plaintext: 'aGk=' }, save: { c: 'data.ciphertext' } }
const DECRYPT = { post: 'transit/decrypt/k', body: { ciphertext: '${c}' } }
const ROTATE = { post: 'transit/keys/k/rotate' }
const IS_FREE = { get: 'secret/data/lock', expect: 404 }
const TAKE = { post: 'secret/data/lock', body: { options: { cas: 0 }, data: { by: 'job' } } }
const RELEASE = { delete: 'secret/metadata/lock' }
const RENEW = { post: 'auth/token/renew-self', pause: '54s' }
const OWN_WRITE = { ...WRITE, put: 'secret/data/${session}' }
const CREATE_ROLE = { post: 'database/roles/${session}', body: { db_name: 'pg', creation_statements: 'CREATE ROLE' } }
const CREATE_SECRET_ID = { post: 'auth/approle/role/app/secret-id', save: { id: 'data.secret_id' } }
const USE_SECRET_ID = { post: 'auth/approle/login', token: 'none', body: { role_id: 'app', secret_id: '${id}' } }
const CREATE_USER = { post: 'auth/userpass/users/${session}', body: { password: 'pw' } }
const USE_PASSWORD = { post: 'auth/userpass/login/${session}', token: 'none', body: { password: 'pw' } }
const MOUNT = { post: 'sys/mounts/${session}', body: { type: 'kv' } }
const POLICY = { put: 'sys/policies/acl/deploy', body: { policy: 'path "secret/*" { capabilities = ["read"] }' } }
const CREATE_TOKEN = {
  post: 'auth/token/create',
  token: 'root',
  body: { policies: ['deploy'] },
  save: { mine: 'auth.client_token' },
}
const OWN = OWN_WRITE.put
const WRAP = { post: 'sys/wrapping/wrap', body: { a: 'b' }, wrap_ttl: '10s', save: { wrapped: 'wrap_info.token' } }
const TEMPORARY = 'secret/data/temporary'

/** Each kind has the flow of the job, and perhaps the requests of an unrelated writer and of a hand-over's reader. */
const KINDS = {
  read: [[{ get: DB }], WRITE],
  'own secret': [[OWN_WRITE, { get: 'secret/data/${session}' }]],
  'shared secret': [[WRITE, { get: DB }]],
  'read, then write': [[{ get: DB }, WRITE]],
  'check-and-set': [[READ_VERSION, { put: DB, body: { options: { cas: '${v}' }, data: { a: 'b' } } }]],
  'read a version': [[READ_VERSION, { get: DB, query: { version: '${v}' } }], WRITE],
  'rotation by another client': [[ENCRYPT, DECRYPT], ROTATE],
  'rotation by each job': [[ENCRYPT, DECRYPT, ROTATE]],
  'decryption by a reader': [[{ ...ENCRYPT, hand_over: 'text' }], ROTATE, { ...DECRYPT, after: 'text' }],
  lock: [[TAKE, WRITE, RELEASE]],
  'checked lock': [[IS_FREE, TAKE, RELEASE]],
  'delete and restore': [[{ get: DB }, { delete: DB }, WRITE]],
  'read a published version': [
    [{ ...WRITE, save: { v: 'data.version' }, hand_over: 'version' }],
    undefined,
    { get: DB, query: { version: '${v}' }, after: 'version', pause: '500ms' },
  ],
  'new role, then credentials': [[CREATE_ROLE, OWN_WRITE, OWN_WRITE, { get: 'database/creds/${session}' }]],
  'same role, then credentials': [
    [{ ...CREATE_ROLE, post: 'database/roles/app' }, OWN_WRITE, { get: 'database/creds/app' }],
  ],
  'new secret ID, then login': [[CREATE_SECRET_ID, OWN_WRITE, USE_SECRET_ID]],
  'new secret ID for a reader': [
    [{ ...CREATE_SECRET_ID, hand_over: 'id' }],
    undefined,
    { ...USE_SECRET_ID, after: 'id' },
  ],
  'new user, then login': [[CREATE_USER, OWN_WRITE, USE_PASSWORD]],
  'new mount, then write': [[MOUNT, OWN_WRITE, { put: '${session}/app', body: { a: 'b' } }]],
  'temporary policy': [[POLICY, CREATE_TOKEN, { get: DB, token: 'mine' }, { delete: POLICY.put }]],
  'temporary secret': [[{ ...WRITE, put: TEMPORARY }, { get: TEMPORARY }, { delete: 'secret/metadata/temporary' }]],
  'write, then delete': [[OWN_WRITE, { delete: OWN }]],
  'write, then patch': [[OWN_WRITE, { patch: OWN, body: { data: { a: 'b' } } }]],
  'write, then check-and-set': [
    [
      { ...OWN_WRITE, save: { v: 'data.version' } },
      { put: OWN, body: { options: { cas: '${v}' }, data: { a: 'b' } } },
    ],
  ],
  'rotation for a reader': [
    [{ ...WRITE, hand_over: 'password' }],
    undefined,
    { get: DB, after: 'password', pause: '2s' },
  ],
  'wrap, then unwrap': [[WRAP, OWN_WRITE, { post: 'sys/wrapping/unwrap', body: { token: '${wrapped}' } }]],
  renewal: [[RENEW, { get: DB, pause: ['1s', '15s', '7s'] }]],
}
/** These jobs conflict even without lag if they arrive at random. */
const EXCLUSIVE = [
  'check-and-set',
  'lock',
  'checked lock',
  'delete and restore',
  'temporary policy',
  'temporary secret',
]
/** A file with rare jobs lasts long enough for four of them. */
const RARE_DURATIONS = { '6/min': '40s', '1/min': '4m', '1/h': '4h' }
const PRESETS = {
  vault: [
    'none',
    'go',
    'read-your-writes',
    'fast-read-your-writes',
    'conditional-forward',
    'agent-retry',
    'proxy-retry',
    'proxy-forward',
  ],
  openbao: ['none', 'bao-strong', 'bao-retry', 'bao-forward', 'bao-await'],
}

const CLUSTERS = { east: { standbys: 2 }, west: { standbys: 1 }, north: { standbys: 1 } }
const inStep = (request) => ({ node: 'active', ...request })
const STEP_WRITE = inStep({ put: DB, body: { data: { by: 'step' } } })

/** Returns nothing in two of three draws, so that most files combine only a few unusual keys. */
const sometimes = (...values) => fc.oneof({ weight: 2, arbitrary: fc.constant(undefined) }, fc.constantFrom(...values))

const upTo = (max) => ({ dist: 'uniform', min: '100us', max })
const rarelyUpTo = (max) => ({ dist: 'percentiles', min: '100us', median: '1ms', p90: '2ms', p99: '10ms', max })

export const CHOICES = fc
  .record({
    kind: fc.constantFrom(...Object.keys(KINDS)),
    preset: fc.constantFrom(
      ...Object.entries(PRESETS).flatMap(([dialect, names]) => names.map((name) => [dialect, name])),
    ),
    token: fc.constantFrom('root', 'service', 'batch'),
    ttl: fc.constantFrom('20m', '20m', '60s'),
    arrival: fc.oneof(
      {
        weight: 3,
        arbitrary: fc.constantFrom(
          { rate: '1/s' },
          { rate: '1/s', executor: 'poisson' },
          { closed: true, think: '1s' },
          { rate: '1/s', executor: 'poisson', burst: 2 },
        ),
      },
      fc.record({ rate: fc.constantFrom(...Object.keys(RARE_DURATIONS)) }),
    ),
    routing: fc.constantFrom('random', 'random', 'round-robin', 'sticky'),
    pauseAt: fc.nat(3),
    pause: fc.constantFrom('300ms', ['600ms', '10ms', '300ms'], '5s'),
    sessions: fc.constantFrom(undefined, undefined, 2),
    forwardsTokens: fc.boolean(),
    outage: sometimes(
      ['cut', 'n0->n2', '1s'],
      ['cut', 'n0->n1', '4s'],
      ['pause', 'n1', '2s'],
      ['kill', 'n2', '1s'],
      ['pause', 'active', '500ms'],
      ['pause', 'active', '7s'],
      ['kill', 'active', '1s'],
      ['slow-disk', 'active', '2s', { by: '400ms' }],
    ),
    outageTime: fc.constantFrom(
      { at: '2s' },
      { at: '3500ms' },
      { isStep: true },
      { isStep: true },
      { every: '2s' },
      { every: '16s' },
    ),
    steps: sometimes(
      [{ wait: '3s' }, inStep(ROTATE)],
      [{ wait: '1500ms' }, { ...STEP_WRITE, node: 'n2' }],
      [STEP_WRITE, { wait_until: 'applied', node: 'n1' }, inStep(ROTATE)],
    ),
    // The first place is for all requests of a job but the last, and the second place for that one.
    places: sometimes(
      [{ node: 'n1' }, { node: 'n2' }],
      [{ node: 'n2' }, { node: 'n1' }],
      [{ node: 'n1' }, {}],
      [{}, { node: 'n2' }],
      [{ cluster: 'west' }, { cluster: 'north' }],
      [{}, { cluster: 'north' }],
    ),
    lastPause: sometimes(['100ms', '2s', '1s']),
    readers: fc.constantFrom(1, 2),
    ahead: fc.constantFrom(undefined, '1s', ['0s', '5s']),
    lag: sometimes('2ms', { default: '1ms', links: { 'n0->n2': '2ms' } }),
    delays: sometimes(
      { client: upTo('40ms') },
      { forwarding: upTo('200ms') },
      { replication: upTo('30ms') },
      { flush: upTo('100ms') },
      { forwarding: rarelyUpTo('1s'), flush: rarelyUpTo('300ms') },
      { client: upTo('5ms'), replication: upTo('2ms'), forwarding: upTo('2ms'), flush: upTo('5ms') },
    ),
  })
  .filter(({ kind, arrival }) => !EXCLUSIVE.includes(kind) || arrival.executor === undefined)
  .map((choices) => (choices.arrival.closed === true ? { ...choices, sessions: undefined, ahead: undefined } : choices))
  .map((choices) => (choices.kind === 'renewal' ? { ...choices, token: 'service', ttl: '60s' } : choices))
  .map((choices) => (choices.places?.[1].cluster === undefined ? choices : fitToClusters(choices)))

/** OpenBao has no secondaries, and a service token works only in its own cluster. */
const fitToClusters = (choices) =>
  choices.preset[0] === 'openbao' || ['renewal', 'temporary policy', 'wrap, then unwrap'].includes(choices.kind)
    ? { ...choices, places: undefined }
    : { ...choices, token: choices.token === 'root' ? 'root' : 'batch' }

/** A short series of random choices could miss these jobs, whose limits are the hardest to find. */
const PLAIN = { preset: ['vault', 'none'], routing: 'random', pauseAt: 2, pause: '300ms', forwardsTokens: true }
const SHARED_INDEX = {
  preset: ['vault', 'read-your-writes'],
  arrival: { rate: '1/s', executor: 'poisson' },
  sessions: 2,
}
const LOGGING_IN = { token: 'service', ttl: '20m', routing: 'random', pauseAt: 0, pause: '300ms' }
export const EXAMPLES = [
  [{ ...PLAIN, kind: 'checked lock', token: 'root', ttl: '20m', arrival: { closed: true, think: '1s' } }],
  [{ ...PLAIN, kind: 'renewal', token: 'service', ttl: '60s', arrival: { rate: '1/s' } }],
  [{ ...PLAIN, ...SHARED_INDEX, kind: 'own secret', token: 'root', ttl: '20m', pauseAt: 1, pause: '5s' }],
  // A session learns an index that a standby which is cut off cannot reach.
  [
    {
      ...LOGGING_IN,
      ...SHARED_INDEX,
      kind: 'read',
      preset: ['openbao', 'bao-retry'],
      pause: '5s',
      outage: ['cut', 'n0->n1', '4s'],
    },
  ],
  // Retries that come just too early are followed by long waits, which outlast the token.
  [
    {
      ...LOGGING_IN,
      kind: 'new mount, then write',
      preset: ['vault', 'agent-retry'],
      ttl: '60s',
      arrival: { rate: '1/s' },
    },
  ],
  // A standby dies after it has forwarded a check-and-set, so the client sends that write twice.
  [
    {
      ...LOGGING_IN,
      kind: 'checked lock',
      preset: ['vault', 'go'],
      arrival: { closed: true, think: '1s' },
      forwardsTokens: true,
      outage: ['kill', 'n2', '1s'],
    },
  ],
]

export function writeFile({
  kind,
  preset: [dialect, mitigation],
  token,
  ttl,
  arrival,
  routing,
  pauseAt,
  pause,
  sessions,
  forwardsTokens,
  outage,
  outageTime = { at: '2s' },
  steps = [],
  places = [{}, {}],
  lastPause,
  readers = 1,
  ahead,
  lag = '1ms',
  delays: { flush, ...network } = {},
}) {
  const [requests, other, handed] = KINDS[kind]
  const logIn = (flow) => (token === 'root' ? flow : [LOGIN, ...flow.map((request) => ({ token: 'tok', ...request }))])
  const flow = logIn(requests.map((request, at) => (at === pauseAt ? { pause, ...request } : request))).map(
    (request, at, { length }) =>
      at < length - 1 ? { ...request, ...places[0] } : { pause: lastPause, ...request, ...places[1] },
  )
  const reader = { name: 'reader', arrival: { per_hand_over: readers, ahead }, routing, mitigation }
  const [fault, target, lasts, parameters] = outage ?? []
  // A file is invalid if its outage comes before the first hand-over, which `ahead` delays.
  const begins = handed && ahead ? '7s' : (outageTime.at ?? '2s')
  const time = outageTime.every === undefined ? { at: begins } : outageTime
  const faultStep = parameters ? { [fault.replace('-', '_')]: { node: target, ...parameters } } : { [fault]: target }
  const allSteps = [...(outage && outageTime.isStep ? [{ wait: begins }, { ...faultStep, for: lasts }] : []), ...steps]
  const replication = {
    allow_forwarding_via_header: true,
    ...(forwardsTokens && { allow_forwarding_via_token: 'new_token' }),
  }
  const file = {
    dialect,
    topology: { standbys: 2 },
    lag,
    duration: RARE_DURATIONS[arrival.rate] ?? '10s',
    network: { client: '5ms', ...network },
    ...(flush && { disk: { flush } }),
    ...(dialect === 'vault' && { server: { replication } }),
    given: {
      policies: { ci: 'path "*" { capabilities = ["create", "read", "update", "patch", "delete"] }' },
      users: {
        ci: {
          password: 'pw',
          token_policies: ['ci'],
          token_ttl: ttl,
          token_type: token === 'batch' ? token : 'service',
        },
      },
      secrets: { [DB]: { by: 'nobody' } },
      requests: [
        { put: 'sys/mounts/transit', body: { type: 'transit' } },
        { put: 'transit/keys/k' },
        { put: 'sys/auth/approle', body: { type: 'approle' } },
        { put: 'auth/approle/role/app', body: { role_id: 'app' } },
        { put: 'sys/mounts/database', body: { type: 'database' } },
        {
          put: 'database/config/pg',
          body: {
            plugin_name: 'postgresql-database-plugin',
            connection_url: 'postgresql://db/app',
            allowed_roles: '*',
          },
        },
      ],
    },
    clients: [
      { name: 'job', arrival, sessions, routing, mitigation, flow, flows_max: 12 },
      ...(handed ? [{ ...reader, flow: ahead ? logIn([handed]) : [handed] }] : []),
      ...(other
        ? [
            {
              name: 'other',
              arrival: { rate: arrival.rate ?? '1/s', executor: 'poisson' },
              routing: 'active-only',
              flow: [other],
            },
          ]
        : []),
    ],
    ...(allSteps.length > 0 && { steps: allSteps }),
    ...(outage && !outageTime.isStep && { faults: [{ ...time, do: fault, target, for: lasts, ...parameters }] }),
  }
  if (places[1].cluster === undefined) return JSON.parse(JSON.stringify(file))
  return { ...JSON.parse(JSON.stringify(file).replaceAll(/\bn\d\b/g, 'east/$&')), topology: { clusters: CLUSTERS } }
}
