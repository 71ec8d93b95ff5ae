/** For generated workloads, `run` and `fuzz` confirm the limits and the recommendations of `compare`. */

import { compareMitigations, parseMitigation, shareRuns } from '@fourtwelve/comparison'
import { prepareFile, simulateSeed } from '@fourtwelve/fuzzer'
import { milliseconds, seconds } from '@fourtwelve/protocol'
import { createRandomStreams } from '@fourtwelve/simulation'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { createSimulator, parsePrepared } from '../../packages/fourtwelve/dist/fuzzing/file-thread.js'
import { load, LOGIN, run } from '../../packages/checking/comparison/test/run-comparison.ts'
import { FIRST_SEED, runs } from '../kit/random-runs.ts'
import { runJson, runOn } from '../../packages/fourtwelve/test/commands/run/files.ts'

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
  renewal: [[RENEW, { get: DB, pause: ['1s', '15s', '7s'] }]],
}
/** These jobs conflict even without lag if they arrive at random. */
const EXCLUSIVE = ['check-and-set', 'lock', 'checked lock', 'delete and restore']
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

const CHOICES = fc
  .record({
    kind: fc.constantFrom(...Object.keys(KINDS)),
    preset: fc.constantFrom(
      ...Object.entries(PRESETS).flatMap(([dialect, names]) => names.map((name) => [dialect, name])),
    ),
    token: fc.constantFrom('root', 'service', 'batch'),
    ttl: fc.constantFrom('20m', '20m', '60s'),
    arrival: fc.constantFrom({ rate: '1/s' }, { rate: '1/s', executor: 'poisson' }, { closed: true, think: '1s' }),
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
const EXAMPLES = [
  [{ ...PLAIN, kind: 'checked lock', token: 'root', ttl: '20m', arrival: { closed: true, think: '1s' } }],
  [{ ...PLAIN, kind: 'renewal', token: 'service', ttl: '60s', arrival: { rate: '1/s' } }],
  [{ ...PLAIN, ...SHARED_INDEX, kind: 'own secret', token: 'root', ttl: '20m', pauseAt: 1, pause: '5s' }],
]

function writeFile({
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
    duration: '10s',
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
        ? [{ name: 'other', arrival: { rate: '1/s', executor: 'poisson' }, routing: 'active-only', flow: [other] }]
        : []),
    ],
    ...(outage && { faults: [{ at: '2s', do: outage[0], target: outage[1], for: outage[2] }] }),
  }
}

const simulator = createSimulator()

/** Returns the first run that has a failed or stale job at up to this lag, or null if there is none. */
async function refute(written, max) {
  for (let seed = 1; seed <= runs(1, 2); seed += 1) {
    const scenario = parsePrepared({ ...written, seed, lag: `${max}us` }, simulator)
    const { failed, oldValue, missedHandOver, rejections } = await run(simulator.mitigate(scenario))
    if (failed + oldValue + missedHandOver > 0) return { command: 'run', seed, max, rejections }
    const file = prepareFile(written, scenario)
    const bounds = { lag: { min: 0, max }, faults: [], outage: { min: 0, max: 0 } }
    const subject = { file, scenario: parsePrepared(file, simulator), bounds, simulator }
    const { last } = simulateSeed(subject, seed, (name) => createRandomStreams(seed).stream(name))
    if (last.broken.length > 0) return { command: 'fuzz', seed, ...last.conditions }
  }
  return null
}

it('finds no failed or stale job below a limit that is called safe', async () => {
  const numRuns = runs(24, 150)
  let safe = 0
  const property = fc.asyncProperty(CHOICES, async (choices) => {
    const file = writeFile(choices)
    const options = { mitigations: [parseMitigation('none')], runs: 1, run: shareRuns(run) }
    const { recommendation } = await compareMitigations(load(file), options)
    if (recommendation?.verdict !== 'safe') return
    safe += 1
    const { limit } = recommendation.best
    for (const lag of limit === 'any' ? [milliseconds(1200), seconds(4), seconds(50)] : [Math.floor(0.97 * limit)])
      expect(await refute(file, lag)).toBeNull()
  })
  await fc.assert(property, { seed: FIRST_SEED, numRuns, examples: EXAMPLES })
  expect(safe).toBeGreaterThan(numRuns / 3)
})

const VERSIONS = { vault: ['1.6.7+ent', '1.9.4+ent', '1.18.5+ent'], openbao: ['2.4.1', '2.6.2', '2.7.0'] }
const ROWS = {
  vault: 'none,new-token-forwarding,fast-read-your-writes,active-only',
  openbao: 'none,index-forward,active-only',
}
const LIMITS = [
  ['latency', ['p(99)<150ms']],
  ['job_time', ['max<1s']],
  ['on_active_node', ['rate<0.9']],
  ['http_412', ['count==0']],
  ['forwarded', ['count<=5']],
]

it('meets the limits of a file with the recommended mitigation, unless compare names them', async () => {
  const exitCodes = new Set()
  const limits = fc.subarray(LIMITS, { minLength: 1, maxLength: 2 })
  const lags = fc.constantFrom('200ms', '10ms..400ms')
  const property = fc.asyncProperty(CHOICES, fc.nat(2), limits, lags, async (choices, age, drawn, lag) => {
    const file = writeFile(choices)
    const server = { ...file.server, version: VERSIONS[file.dialect][age] }
    const thresholds = { wrong_jobs: ['count==0'], ...Object.fromEntries(drawn) }
    const text = JSON.stringify({ ...file, lag, server, expect: { thresholds } })
    const { out } = await runOn(text, 'compare', '--only', ROWS[file.dialect], '--runs', '1', '--jobs', '1', '--json')
    const { recommendation } = JSON.parse(out)
    if (recommendation?.mitigation == null) return
    const result = await runJson(text, '--mitigation', recommendation.mitigation)
    const missed =
      result.lag_range?.failure?.thresholds ?? result.thresholds.flatMap((one) => (one.holds ? [] : one.text))
    expect(recommendation.missed_thresholds).toEqual(missed)
    for (const threshold of missed) expect(recommendation.text).toContain(threshold)
    if (recommendation.verdict === 'safe') expect(result.counters.wrong_jobs).toBe(0)
    exitCodes.add(result.code)
  })
  await fc.assert(property, { seed: 1, numRuns: runs(10, 60) })
  expect(exitCodes).toEqual(new Set([0, 3]))
})
