import { expect, test } from 'vitest'
import { RequestLog } from '../dist/log/request-log.js'
import { makeToken, send } from './made-up-log.ts'

const token = makeToken('tf')
const REQUESTS = {
  child: { operation: 'update', path: 'auth/token create', engine: 'token' },
  login: { operation: 'update', path: 'auth/approle login', engine: 'approle' },
  key: { operation: 'update', path: 'totp keys/a', engine: 'totp' },
}

/** A record has its time in milliseconds, its node, and the client's port. Node 0 is active, and accepts everything. */
type Logged = readonly [at: number, node: number, port?: number]

/** Returns the times of the standbys' errors that count as refusals, and of those that are doubtful. */
function settle(kind: keyof typeof REQUESTS, records: readonly Logged[], isOneFile = false) {
  const log = new RequestLog(100)
  for (const [at, node, port = 1000] of records) {
    const response = kind === 'key' ? {} : { auth: makeToken('tf', { at }).auth }
    const lines = send(token, { ...REQUESTS[kind], at, ...(node === 0 ? { response } : { error: 'invalid request' }) })
    for (const entry of lines.map((line) => JSON.parse(line)))
      log.add({ ...entry, request: { ...entry.request, remote_port: port } }, isOneFile ? 0 : node)
  }
  const { failedRows, history } = log.settle()
  const toTimes = (rows: Iterable<number>) => Array.from(rows, (row) => records[row][0])
  return { refused: toTimes(failedRows), doubtful: toTimes(history.doubtful) }
}

const forward = (at: number, delay: number, port = 1000, standby = 1): readonly Logged[] => [
  [at, standby, port],
  [at + delay, 0, port],
]
const FORWARDED = { refused: [], doubtful: [] }
const DOUBTFUL = { refused: [], doubtful: [0] }

test.each([5, 80, 1_600, 9_000])('a new token that the active node logs %i ms late was only forwarded', (delay) => {
  expect(settle('child', forward(0, delay))).toEqual(FORWARDED)
  expect(settle('login', forward(0, delay))).toEqual(FORWARDED)
})

test('any other late error was only forwarded if the log shows that standbys forward after it', () => {
  expect(settle('key', forward(0, 1_600))).toEqual(DOUBTFUL)
  expect(settle('key', [...forward(0, 1_600), ...forward(20_000, 5)])).toEqual(FORWARDED)
})

test.each([300, 1_300])('a retry after %i ms leaves a second record, so the first error is the refusal', (wait) => {
  for (const delay of [5, 400, 1_600])
    expect(settle('child', [[0, 1], ...forward(wait, delay)])).toEqual({ refused: [0], doubtful: [] })
})

test('a refusal does not take the twins of the jobs that follow on its connection', () => {
  const jobs = [200, 400, 600].flatMap((at) => forward(at, 5))
  expect(settle('child', [[0, 1], ...jobs])).toEqual({ refused: [0], doubtful: [] })
})

test('equal requests that share a connection during a pause were all forwarded', () => {
  expect(settle('child', [...forward(0, 1_100), ...forward(300, 810), ...forward(600, 520)])).toEqual(FORWARDED)
})

test('a late success may be a retry that asked to be forwarded, if a later request of that standby overtook it', () => {
  expect(settle('child', [...forward(0, 300), ...forward(100, 5, 2000)])).toEqual(DOUBTFUL)
  expect(settle('child', [...forward(0, 300), ...forward(100, 190, 2000)])).toEqual(FORWARDED)
  expect(settle('child', [...forward(0, 300), ...forward(100, 5, 2000, 2)])).toEqual(FORWARDED)
})

test('a backlog was only forwarded, in whatever order the active node works it off', () => {
  expect(
    settle(
      'child',
      [0, 100, 200].flatMap((at) => forward(at, 400)),
    ),
  ).toEqual(FORWARDED)
  const queued = Array.from({ length: 20 }, (_, nth) => forward(nth * 50, 1_000 - nth * 40)).flat()
  expect(settle('child', queued)).toEqual(FORWARDED)
  expect(settle('child', [...forward(0, 1_500), ...forward(100, 1_100, 2000), ...forward(1_210, 5, 3000)])).toEqual(
    FORWARDED,
  )
})

test('without ports, a late success may be a retry on a new connection', () => {
  expect(settle('child', forward(0, 300, 0))).toEqual(DOUBTFUL)
})

test('in one file, a late success may be the answer of the same standby, unless it creates a service token', () => {
  expect(settle('login', forward(0, 300), true)).toEqual(DOUBTFUL)
  expect(settle('child', forward(0, 300), true)).toEqual(FORWARDED)
})

test('a port that reaches several standbys rules out no retry, unless that is rare', () => {
  const roaming = [...forward(0, 300), ...forward(2_000, 5, 1000, 2)]
  expect(settle('child', roaming)).toEqual(DOUBTFUL)
  const others = Array.from({ length: 10 }, (_, nth) => forward(3_000 + nth, 300, 2000 + nth)).flat()
  expect(settle('child', [...roaming, ...others])).toEqual(FORWARDED)
})
