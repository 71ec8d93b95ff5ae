/** What the log itself says: which reads were stale, and which requests were forwarded or failed. */

import { expect, test } from 'vitest'
import { findWorkload } from '../src/jobs/workload.ts'
import { RequestLog } from '../src/log/request-log.ts'
import { importLines, logIn, makeToken, readSecret, repeat, send, writeJob, writeSecret } from './made-up-log.ts'

function read(lines: readonly (readonly string[])[], holding: number | null = null) {
  const log = new RequestLog(5000)
  for (const line of lines.flat()) log.add(JSON.parse(line))
  return findWorkload(log, 10, holding, { measured: 0, guessed: 100 })
}

const [writer, reader] = [makeToken('writer'), makeToken('reader')]
const write = (at: number, version: number) => writeSecret(writer, at, 'a', version)
const get = (at: number, version?: number, named?: string) =>
  readSecret(reader, at, 'a', version, named === undefined ? undefined : { version: named })
const remove = (at: number, prefix: string, operation = 'delete') =>
  send(writer, { at, operation, path: `secret ${prefix}/a` })
const answer = (at: number, response: Record<string, unknown>) => send(reader, { at, path: 'secret data/a', response })

test.each<[string, string[][], [old: number, missing: number] | null]>([
  ['the latest version', [write(0, 2), get(10, 2)], [0, 0]],
  ['an older version', [write(0, 2), get(10, 1)], [1, 0]],
  ['nothing after a write', [write(0, 1), get(10)], [0, 1]],
  ['an older version before the write is answered', [write(0, 2), get(1, 1)], [0, 0]],
  ['an older version than a write that was answered out of turn', [write(0, 3), write(1, 2), get(10, 2)], [1, 0]],
  ['nothing before the first write', [get(0), write(10, 1), get(20, 1)], [0, 0]],
  ['nothing after a deletion', [write(0, 1), remove(10, 'data'), get(20)], [0, 0]],
  ['nothing after a destruction', [write(0, 1), remove(10, 'destroy', 'update'), get(20)], [0, 0]],
  ['nothing during a deletion', [write(0, 1), get(10), remove(11, 'metadata')], [0, 0]],
  ['nothing before a deletion', [write(0, 1), get(10), remove(20, 'metadata')], [0, 1]],
  ['nothing after a deletion and a write', [write(0, 5), remove(10, 'metadata'), write(20, 1), get(30)], [0, 1]],
  ['version 1 of a secret that began anew', [write(0, 5), remove(10, 'metadata'), write(20, 1), get(30, 1)], [0, 0]],
  ['an older version after a deletion', [write(0, 2), remove(10, 'data'), get(20, 1)], [1, 0]],
  ['a version that was deleted', [write(0, 2), remove(10, 'data'), get(20, 2)], [1, 0]],
  ['a secret whose metadata was deleted', [remove(10, 'metadata'), get(20, 2)], [1, 0]],
  ['a version that is written after a deletion', [remove(10, 'data'), write(19, 3), get(20, 3)], [0, 0]],
  ['a version that is undeleted', [remove(0, 'data'), remove(10, 'undelete', 'update'), get(20, 2)], [0, 0]],
  [
    'the 404 of a deleted version',
    [remove(0, 'data'), answer(10, { data: { data: null, metadata: { version: 2 } } })],
    null,
  ],
  ['a version that it names', [write(0, 2), get(10, 1, '1'), get(20, 1, 'hmac-sha256:1')], [0, 0]],
  ['an older version for version=0', [write(0, 2), get(10, 1, '0')], [1, 0]],
  [
    'nothing for a pruned or a future version',
    [write(0, 20), get(10, undefined, '1'), get(20, undefined, '21')],
    [0, 0],
  ],
  [
    'nothing for the hash of the new version',
    [write(0, 2), get(10, undefined, 'hmac:2'), get(90, 2, 'hmac:2')],
    [0, 1],
  ],
  ['the 404 of an expired version', [write(0, 1), answer(10, { data: { http_status_code: 404 } })], null],
  ['a wrapped response', [write(0, 1), answer(10, { wrap_info: { token: 'hmac-sha256:2' } })], null],
  ['nothing, in a log without the data of responses', [remove(0, 'data', 'update'), get(10)], null],
  ['a secret of KV version 1', [send(reader, { at: 0, path: 'kv a', response: { data: { version: 1 } } })], null],
])('a read that gets %s has the right count', (_, lines, expected) => {
  const { reads = 0, oldReads, missingReads } = read(lines).log?.observed ?? {}
  expect(reads === 0 ? null : [oldReads, missingReads]).toEqual(expected)
})

test('reads count for their client, also those that its flow leaves out', () => {
  const token = makeToken('app', { at: 0 })
  const reads = repeat(30, (nth) => readSecret(token, 20 + 5 * nth, 'a', 1))
  const { clients } = read([write(0, 2), logIn(token, 10), reads, get(500, 2)])
  expect(Object.fromEntries(clients.map(({ name, observed }) => [name, observed]))).toEqual({
    app: { reads: 30, oldReads: 30, missingReads: 0, afterOwnWrite: 0 },
    reader: { reads: 1, oldReads: 0, missingReads: 0, afterOwnWrite: 0 },
    writer: { reads: 0, oldReads: 0, missingReads: 0, afterOwnWrite: 0 },
  })
})

const UPDATE = { operation: 'update', path: 'secret data/a' }
const mark = (lines: readonly string[], fields: object) =>
  lines.map((line) => JSON.stringify({ ...JSON.parse(line), ...fields }))

test.each<[string, (token: typeof writer) => string[][]]>([
  [
    'OpenBao',
    (token) => [
      send(token, { at: 50, ...UPDATE, error: 'cannot write to readonly storage' }),
      send(token, { at: 70, ...UPDATE }),
    ],
  ],
  [
    'OpenBao after 2.7',
    (token) => {
      const [request, response] = send(token, { at: 50, ...UPDATE })
      return [[request, ...mark([response], { forwarding: true })], send(token, { at: 70, ...UPDATE })]
    },
  ],
  [
    'Vault from 1.14',
    (token) => [
      send(token, { at: 50, ...UPDATE, error: 'cannot write to readonly storage' }),
      mark(send(token, { at: 70, ...UPDATE }), { forwarded: true }),
    ],
  ],
  ['serve', (token) => [send(token, { at: 50, ...UPDATE }).slice(0, 1), send(token, { at: 70, ...UPDATE })]],
  [
    'a standby whose clock is ahead',
    (token) => [send(token, { at: 70, ...UPDATE }).slice(0, 1), send(token, { at: 50, ...UPDATE })],
  ],
])('a forwarded write in the log of %s is one step, which began at the standby', (_, forward) => {
  const token = makeToken('app', { at: 0 })
  const { clients, log } = read([logIn(token, 0), ...forward(token)])
  expect(clients.map(({ pauses }) => pauses)).toEqual([[[0], [48]]])
  expect(log).toMatchObject({ requests: 2, forwarded: 1, failed: 0 })
})

test('a login whose response both nodes have logged is one job', () => {
  const token = makeToken('app', { at: 0 })
  expect(read([logIn(token, 0), logIn(token, 1)]).log).toMatchObject({ jobs: 1, forwarded: 1 })
})

test('a login that OpenBao forwards is no failure, and real failures are named', () => {
  const token = makeToken('app', { at: 0 })
  const fail = (at: number, error: string) =>
    send(token, { at, operation: 'update', path: 'auth/approle login', engine: 'approle', error }, {})
  const { log } = read([
    fail(0, 'invalid credentials'),
    fail(5, 'internal error'),
    logIn(token, 10),
    send(token, { at: 20, ...UPDATE, error: 'invalid request' }),
    send(token, { at: 30, ...UPDATE }),
    fail(5000, 'internal error'),
  ])
  expect(log).toMatchObject({ forwarded: 1, failed: 3 })
  expect(log?.failures).toEqual({ 'invalid credentials': 1, 'invalid request': 1, other: 1 })
})

test("the time for which a standby of Vault holds back a write's response is no pause of the client", () => {
  const writeJobs = (isForwarded: (nth: number) => boolean) =>
    repeat(30, (nth) => {
      const [at, token] = [nth * 2000, makeToken('app', { at: nth * 2000 })]
      const lines = writeSecret(token, at + 10, 'a', nth + 2)
      return [
        ...logIn(token, at),
        ...(isForwarded(nth) ? mark(lines, { forwarded_from: 'n1' }) : lines),
        ...readSecret(token, at + 32 + (isForwarded(nth) ? 500 : 0), 'a', nth + 2),
      ]
    })
  const listPauses = (lines: string[], holding: number | null) => new Set(read([lines], holding).clients[0]?.pauses[2])
  expect(
    listPauses(
      writeJobs((nth) => nth % 3 > 0),
      0,
    ),
  ).toEqual(new Set([20]))
  expect(
    listPauses(
      writeJobs(() => true),
      500,
    ),
  ).toEqual(new Set([20]))
  expect(
    listPauses(
      writeJobs((nth) => nth % 3 > 0),
      null,
    ),
  ).toEqual(new Set([20, 520]))
})

test('pauses have the distribution of the log, with its quickest job', () => {
  const { clients } = read([repeat(400, (nth) => writeJob('ci', nth * 1000, { pause: nth === 7 ? 1 : 100 + nth }))])
  const pauses = clients[0]?.pauses[1] ?? []
  expect(pauses.map(Math.round)).toEqual([1, ...Array.from({ length: 39 }, (_, nth) => 114 + 10 * nth)])
})

test('jobs that give up after a stale read stay with their client, and so do their pauses', () => {
  const lines = repeat(40, (nth) => {
    const [at, token, isStale] = [nth * 1000, makeToken('ci', { at: nth * 1000 }), nth % 4 > 0]
    return [
      ...logIn(token, at),
      ...writeSecret(token, at + 10, `k${nth}`, 1),
      ...readSecret(token, at + (isStale ? 17 : 112), `k${nth}`, isStale ? undefined : 1),
      ...(isStale ? [] : send(token, { at: at + 200, operation: 'update', path: 'auth/token revoke-self' })),
    ]
  })
  const { clients } = read([lines])
  expect(clients).toMatchObject([{ kind: { steps: { length: 4 } }, observed: { reads: 40, missingReads: 30 } }])
  expect(clients[0]?.pauses[2]?.filter((pause) => pause < 6)).toHaveLength(30)
})

test('jobs that share an old token and overlap are told apart', () => {
  const lines = repeat(50, (nth) => [
    ...writeSecret(writer, nth * 10, `k${nth}`, 1),
    ...readSecret(writer, nth * 10 + 37, `k${nth}`, 1),
  ])
  const { clients } = read([lines])
  expect(clients).toMatchObject([{ kind: { starts: { length: 50 }, steps: [{}, { readsBack: 0 }] } }])
  expect(new Set(clients[0]?.pauses[1]?.map(Math.round))).toEqual(new Set([35]))
})

test.each([
  ['one secret ID for all logins', 1, {}],
  ['a secret ID for each login', 20, { app: 20 }],
])('with %s, a role stays one client', (_, ids, waiting) => {
  const approle = { operation: 'update', engine: 'approle' }
  const lines = repeat(20, (nth) => {
    const [at, token, data] = [
      nth * 2000,
      makeToken('app', { at: nth * 2000 }),
      { secret_id: `hmac-sha256:${nth % ids}` },
    ]
    return [
      ...(nth < ids ? send(writer, { at, ...approle, path: 'auth/m role/app/secret-id', response: { data } }) : []),
      ...send(token, { at: at + 50, ...approle, path: 'auth/m login', data, response: { auth: token.auth } }, {}),
    ]
  })
  const { clients } = read([lines])
  expect(clients.map(({ name }) => name)).toEqual(['app', 'writer'])
  const jobs = clients.flatMap(({ name, kind }) => (kind.wait === null ? [] : [[name, kind.starts.length]]))
  expect(Object.fromEntries(jobs)).toEqual(waiting)
})

test('a role keeps its token TTL if an export has turned the numbers into text', async () => {
  const lines = repeat(3, (nth) => writeJob('ci', nth * 1000)).map((line) => line.replaceAll(/":(\d+)/g, '":"$1"'))
  expect((await importLines(lines)).text).toContain('token_ttl: 1h')
})
