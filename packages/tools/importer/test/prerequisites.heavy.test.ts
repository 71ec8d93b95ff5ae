/** Imported jobs must fail on a lagging standby for the same reason as the logged ones, and only there. */

import { importFiles, type Imported } from '@fourtwelve/importer'
import { parseScenario, type Setting } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { expect, test } from 'vitest'
import { drawTimes, hash, logIn, makeRandom, makeToken, readSecret, send, writeSecret } from './made-up-log.ts'

const JOBS = 20
const TIMES = drawTimes(makeRandom(1), JOBS, 1_500).map((at, nth) => at + 200 * nth)
const [admin, app] = [makeToken('admin'), makeToken('app')]
const DENIED = { error: 'permission denied' }

type WriteJob = (at: number, nth: number) => readonly (readonly string[])[]

async function importJobs(writeJob: WriteJob, ...others: readonly string[]): Promise<Imported> {
  const log = TIMES.flatMap((at, nth) => writeJob(at, nth).flat()).join('\n')
  const inputs = [log, ...others].map((text, at) => ({ name: `file${at}`, chunks: [Buffer.from(text)] }))
  const imported = await importFiles(inputs, undefined, 'openbao')
  expect(imported.warnings.join()).not.toContain('Edit the scenario')
  return imported
}

function parse({ text }: Imported, set: readonly Setting[] = []) {
  const parsed = parseScenario(text, { file: 'mine.yaml', set })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  return parsed.scenario
}

function listFailingClients(imported: Imported, routing: string): readonly string[] {
  const routings = imported.clients.map(({ name }): Setting => [`clients.${name}.routing`, routing])
  const scenario = parse(imported, [['lag', '500ms'], ['duration', '20s'], ...routings])
  const { measurements } = runWorkload(scenario)
  return scenario.clients
    .map(({ name }) => name)
    .filter((client) => measurements.value({ name: 'failed_jobs', client }, { kind: 'count' }) > 0)
}

const randomName = (nth: number): string => hash(`name ${nth}`).slice(-10)
const write = (token: typeof app, at: number, path: string, engine: string, more: object = {}) =>
  send(token, { at, operation: 'update', path, engine, ...more })
const wrappingToken = (nth: number) => ({ ...app, auth: { client_token: hash(`wrapping ${nth}`), policies: ['w'] } })
const wrapInfo = (nth: number) => ({ response: { wrap_info: { token: hash(`wrapping ${nth}`) } } })
const newToken = (nth: number) => ({ client_token: hash(`new ${nth}`), accessor: hash(`accessor ${nth}`) })
const createToken = (at: number, nth: number) =>
  write(admin, at, 'auth/token create', 'token', { response: { auth: newToken(nth) } })
const enableMount = (at: number, nth: number) => write(admin, at, `sys mounts/team-${randomName(nth)}`, 'system')
const changePolicy = (at: number, text: string) =>
  write(admin, at, 'sys policies/acl/app', 'system', { data: { policy: hash(text) } })

test.each<[name: string, failing: string, request: string, writeJob: WriteJob]>([
  [
    'a PATCH of a new secret',
    'app',
    'patch: "secret/data/app/ID-${session}"',
    (at, nth) => [
      writeSecret(app, at, `app/${randomName(nth)}`, 1),
      send(app, { at: at + 20, operation: 'patch', path: `secret data/app/${randomName(nth)}` }),
    ],
  ],
  [
    'a check-and-set',
    'app',
    'cas: "${version1}"',
    (at, nth) => [
      writeSecret(app, at, `lock/${nth}`, 1),
      write(app, at + 20, `secret data/lock/${nth}`, 'kv', { data: { options: { cas: 1 } } }),
    ],
  ],
  [
    "a check-and-set of another job's version",
    'app',
    'cas: "${version1}"',
    (at, nth) => [
      writeSecret(admin, at, 'lock', 2 * nth + 2),
      write(app, at + 20, 'secret data/lock', 'kv', { data: { options: { cas: 2 * nth + 2 } } }),
    ],
  ],
  [
    'an unwrap',
    'admin-unwrap',
    'post: sys/wrapping/unwrap, token: wrapped1',
    (at, nth) => [
      send(admin, { at, path: 'secret data/db', ...wrapInfo(nth) }),
      write(wrappingToken(nth), at + 20, 'sys wrapping/unwrap', 'system'),
    ],
  ],
  [
    "an unwrap of a token, with the reader's own token",
    'app',
    'body: { token: "${wrapped1}" }',
    (at, nth) => [
      write(admin, at, 'auth/token create', 'token', wrapInfo(nth)),
      write(app, at + 20, 'sys wrapping/unwrap', 'system', {
        data: { token: hash(`wrapping ${nth}`) },
        response: { auth: newToken(nth) },
      }),
    ],
  ],
  [
    'a lookup of a new token',
    'admin',
    'post: auth/token/lookup,',
    (at, nth) => [
      createToken(at, nth),
      write(admin, at + 20, 'auth/token lookup', 'token', { data: { token: hash(`new ${nth}`) } }),
    ],
  ],
  [
    "a lookup of another job's accessor",
    'app',
    'post: auth/token/lookup-accessor',
    (at, nth) => [
      createToken(at, nth),
      write(app, at + 20, 'auth/token lookup-accessor', 'token', { data: { accessor: hash(`accessor ${nth}`) } }),
    ],
  ],
  [
    'the first write to a new mount',
    'admin',
    'post: "team-${session}/first"',
    (at, nth) => [enableMount(at, nth), write(admin, at + 20, `team-${randomName(nth)} first`, 'kv')],
  ],
  [
    "the first write to another job's new mount",
    'app',
    'post: "sys/mounts/team-${session}"',
    (at, nth) => [enableMount(at, nth), write(app, at + 20, `team-${randomName(nth)} first`, 'kv')],
  ],
  [
    'a read that needs a changed policy',
    'app',
    'put: "sys/policies/acl/app-${session}"',
    (at, nth) => [changePolicy(at, `text ${nth}`), readSecret(app, at + 20, 'db', 1)],
  ],
  [
    'a read of a certificate by its serial number',
    'app',
    'get: "pki/cert/ID-${session}"',
    (at, nth) => [
      write(app, at, 'pki issue/web', 'pki'),
      send(app, {
        at: at + 20,
        path: `pki cert/${hash(`${nth}`)
          .slice(-40)
          .replaceAll(/..(?!$)/g, '$&:')}`,
        engine: 'pki',
        response: { data: { certificate: hash('a') } },
      }),
    ],
  ],
  [
    'a decryption with a new version of the key',
    'app',
    'ciphertext: "${ciphertext1}"',
    (at, nth) => [
      write(admin, at, 'transit keys/a/rotate', 'transit'),
      write(admin, at + 10, 'transit encrypt/a', 'transit', { response: { data: { ciphertext: hash(`${nth}`) } } }),
      write(app, at + 20, 'transit decrypt/a', 'transit', { data: { ciphertext: hash(`${nth}`) } }),
    ],
  ],
])('%s fails on a lagging standby, and not on the active node', async (_, failing, request, writeJob) => {
  const imported = await importJobs(writeJob)
  expect(imported.text).toContain(request)
  expect(imported.clients.map(({ kind }) => kind.starts.length)).toEqual(imported.clients.map(() => JOBS))
  expect(imported.coverage.leftOut).toBe(0)
  expect(listFailingClients(imported, 'random')).toEqual([failing])
  expect(listFailingClients(imported, 'active-only')).toEqual([])
})

test('a wrapped secret ID goes from its maker through the unwrap to the login', async () => {
  const imported = await importJobs((at, nth) => {
    const worker = makeToken('worker', { at: at + 40 })
    const secret = { secret_id: hash(`id ${nth}`) }
    return [
      write(admin, at, 'auth/approle role/worker/secret-id', 'approle', wrapInfo(nth)),
      write(wrappingToken(nth), at + 20, 'sys wrapping/unwrap', 'system', { response: { data: secret } }),
      write(worker, at + 40, 'auth/approle login', 'approle', { data: secret, response: { auth: worker.auth } }),
    ]
  })
  expect(imported.text).toMatch(/post: auth\/approle\/role\/worker\/secret-id.*wrap_ttl/)
  expect(imported.coverage).toEqual({ simulated: 3 * JOBS, replaced: 0, leftOut: 0 })
  expect(imported.madeUp).toEqual([])
  expect(listFailingClients(imported, 'active-only')).toEqual([])
})

test('each PATCH of an old secret is a job of its own', async () => {
  const { clients, text } = await importJobs((at) => [send(app, { at, operation: 'patch', path: 'secret data/db' })])
  expect(clients.map(({ kind }) => kind.starts.length)).toEqual([JOBS])
  expect(text).toContain('patch: secret/data/db')
})

test('no job waits for a policy that is written again with the same text', async () => {
  const imported = await importJobs((at) => [changePolicy(at, 'the same'), readSecret(app, at + 20, 'db', 1)])
  expect(imported.text).not.toContain('hand_over:')
  expect(imported.coverage).toEqual({ simulated: JOBS, replaced: JOBS, leftOut: 0 })
})

test.each<[string, (token: typeof app, at: number) => readonly string[]]>([
  [
    'got a 403',
    (token, at) => send(token, { at, path: 'secret data/db', ...DENIED }, { client_token: hash(token.name) }),
  ],
  ['end after the login, as after a 412', () => []],
])('jobs that %s stay with their client', async (_, fail) => {
  const { clients } = await importJobs((at, nth) => {
    const token = makeToken('script', { at })
    return [logIn(token, at), nth % 2 === 0 ? fail(token, at + 20) : readSecret(token, at + 20, 'db', 1)]
  })
  expect(clients.map(({ name, kind }) => [name, kind.starts.length, kind.steps.length])).toEqual([['script', JOBS, 2]])
})

test('a retry is no further step or job', async () => {
  const { clients, coverage } = await importJobs((at, nth) => [
    writeSecret(app, at, `a/${nth}`, 1),
    ...[20, 40].map((pause) => readSecret(app, at + pause, `a/${nth}`)),
    readSecret(app, at + 60, `a/${nth}`, 1),
  ])
  expect(clients.map(({ kind }) => [kind.starts.length, kind.steps.length])).toEqual([[JOBS, 2]])
  expect(coverage).toEqual({ simulated: 4 * JOBS, replaced: 0, leftOut: 0 })
})

test('errors that lag has not caused are expected, and the three numbers account for each request', async () => {
  const imported = await importJobs((at, nth) => [
    readSecret(app, at, 'db', 1),
    readSecret(app, at + 10, 'override'),
    nth % 4 === 0 ? send(app, { at: at + 20, path: 'secret data/flags', ...DENIED }) : [],
    write(admin, at, 'pki issue/web', 'pki'),
    nth === 0 ? send(app, { at: at + 30, path: 'secret data/db', error: 'rate limit quota exceeded' }) : [],
  ])
  expect(imported.text).toMatch(/get: secret\/data\/override, .*expect: 404/)
  expect(imported.text).toMatch(/get: secret\/data\/flags, .*expect: 403/)
  expect(imported.clients.map(({ name }) => name).toSorted()).toEqual(['admin', 'app'])
  expect(imported.coverage).toEqual({ simulated: 2 * JOBS + JOBS / 4, replaced: JOBS, leftOut: 1 })
  expect(listFailingClients(imported, 'random')).toEqual([])
})

test('each standby gets its own lag, and a run with fewer standbys keeps the slowest', async () => {
  const standbys = [40, 430, 400].map((p50) => ({
    address: 'a',
    samples: 99,
    lag_ms: { p50, p90: p50, p99: p50, max: p50 },
  }))
  const probe = { kind: 'fourtwelve-probe', format: 2, product: 'openbao', version: '2.7.2', standbys, lag: '430ms' }
  const imported = await importJobs((at) => [readSecret(app, at, 'db', 1)], JSON.stringify(probe))
  expect(parse(imported).lag).toMatchObject({
    default: { distribution: { value: 430_000 } },
    links: [{ link: 'n0->n3', lag: { distribution: { value: 40_000 } } }],
  })
  expect(parse(imported, [['standbys', '1']]).lag.links).toEqual([])
})
