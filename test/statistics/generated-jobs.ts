/** Generates scenario files with the jobs whose lag limits are hardest to find. */

import fc from 'fast-check'
import { LOGIN } from '../../packages/checking/comparison/test/run-comparison.ts'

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
        ),
      },
      fc.record({ rate: fc.constantFrom(...Object.keys(RARE_DURATIONS)) }),
    ),
    routing: fc.constantFrom('random', 'random', 'round-robin', 'sticky'),
    pauseAt: fc.nat(3),
    pause: fc.constantFrom('300ms', ['600ms', '10ms', '300ms'], '5s'),
    sessions: fc.constantFrom(undefined, undefined, 2),
    forwardsTokens: fc.boolean(),
    outage: fc.constantFrom(
      null,
      null,
      null,
      null,
      ['cut', 'n0->n2', '1s'],
      ['cut', 'n0->n1', '4s'],
      ['pause', 'n1', '2s'],
      ['kill', 'n2', '1s'],
    ),
  })
  .filter(({ kind, arrival }) => !EXCLUSIVE.includes(kind) || arrival.executor === undefined)
  .map((choices) => (choices.arrival.closed === true ? { ...choices, sessions: undefined } : choices))
  .map((choices) => (choices.kind === 'renewal' ? { ...choices, token: 'service', ttl: '60s' } : choices))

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
}) {
  const [requests, other, handed] = KINDS[kind]
  const paused = requests.map((request, at) => (at === pauseAt ? { pause, ...request } : request))
  const flow = token === 'root' ? paused : [LOGIN, ...paused.map((request) => ({ token: 'tok', ...request }))]
  const replication = {
    allow_forwarding_via_header: true,
    ...(forwardsTokens && { allow_forwarding_via_token: 'new_token' }),
  }
  return {
    dialect,
    topology: { standbys: 2 },
    lag: '1ms',
    duration: RARE_DURATIONS[arrival.rate] ?? '10s',
    network: { client: '5ms' },
    ...(dialect === 'vault' && { server: { replication } }),
    given: {
      policies: { ci: 'path "*" { capabilities = ["create", "read", "update", "delete"] }' },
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
      ...(handed ? [{ name: 'reader', arrival: { per_hand_over: 1 }, routing, mitigation, flow: [handed] }] : []),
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
    ...(outage && { faults: [{ at: '2s', do: outage[0], target: outage[1], for: outage[2] }] }),
  }
}
