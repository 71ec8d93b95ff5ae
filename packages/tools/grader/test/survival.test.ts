/** The verdicts on sequences of requests, and when a daemon is ended. Whole programs are in programs.slow.test.ts. */

import { dialectOf } from '@fourtwelve/protocol'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { startClient, startShell } from '../dist/client-process.js'
import { Baselines } from '../dist/effects/baselines.js'
import { Recorder, type Recording } from '../dist/effects/recording.js'
import { ExchangeLog, type Arrival, type Exchange, type Position } from '../dist/gateway/exchanges.js'
import { createLocator, listPositions } from '../dist/gateway/positions.js'
import { createSurvivalRun } from '../dist/trials/survival.js'
import type { Ending, TrialContext } from '../dist/trials/trial.js'
import { UntilWatch } from '../dist/until-command.js'

const createLog = (positions: readonly Position[]) => new ExchangeLog(dialectOf({}), createLocator(positions))

/** A line is a method, a path, and a status other than 200. */
function receive(log: ExchangeLog, line: string): Arrival {
  const [method = '', path] = line.split(' ')
  const request = { method, target: `/v1/${path}`, headers: [], body: Buffer.alloc(0), isLast: false }
  return log.describe({ ...request, version: '1.1' }, log.all.length * 100)
}

function answer(log: ExchangeLog, arrival: Arrival, line: string): Exchange {
  const status = Number(line.split(' ')[2] ?? 200)
  const headers = arrival.method !== 'GET' && status === 200 ? ['x-fourtwelve-wrote', '7'] : []
  const node = 'n0' as Exchange['served']['node']
  return log.add(
    arrival,
    { status, headers, body: null },
    { node, at: arrival.at, isAbandoned: false, isWrong: undefined },
  )
}

function recordBaseline(lines: string): readonly Position[] {
  const log = createLog([])
  for (const line of lines.split(', ')) answer(log, receive(log, line), line)
  return listPositions(log.all)
}

/** A fourth word of a line is the JSON that is sent. KV version 1 answers a write with 204. */
function record(lines: string, exchanges: readonly Exchange[]): Recording {
  const recorder = new Recorder()
  for (const [at, exchange] of exchanges.entries()) {
    const body = Buffer.from(lines.split(', ')[at]?.split(' ')[3] ?? '{}')
    const request = { method: exchange.method, target: '', headers: [], body, version: '1.1', isLast: false } as const
    const status = exchange.kind === 'write' && exchange.status === 200 ? 204 : exchange.status
    recorder.add(exchange, request, { status, headers: [], body: null })
  }
  return recorder.finish('')
}

/** Returns the reasons of the failures, or else the differences. `RUN` and `RANDOM` stand for generated texts. */
async function judge(lines: string, trial: string, end: Partial<Ending> = {}): Promise<readonly string[]> {
  let runs = 0
  const runBaseline = (): Recording => {
    const generated = lines.replaceAll('RUN', `run${++runs}`).replaceAll('RANDOM', String(runs).repeat(8))
    return record(
      generated,
      recordBaseline(generated).map(({ usual }) => usual),
    )
  }
  const baselines = new Baselines([runBaseline(), runBaseline()], { isDaemon: end.until === 'met', ignored: ['tries'] })
  const baseline = lines
  const positions = recordBaseline(baseline)
  const log = createLog(positions)
  const run = createSurvivalRun(
    { positions } as TrialContext,
    { targets: new Set(positions), endAfter: () => undefined },
    { inject: (send) => send(), isLasting: () => true },
  )
  for (const line of trial.split(', ')) {
    const arrival = receive(log, line)
    await run.handle(arrival, () => Promise.resolve(answer(log, arrival, line)))
  }
  const differences = await baselines.findDifferences(record(trial, log.all), () => Promise.resolve(runBaseline()))
  const ending = {
    durationMs: 0,
    code: 0,
    hasDied: false,
    overrun: null,
    until: null,
    always: null,
    exchanges: log.all,
    differences,
  }
  const reasons = run.judge({ ...ending, ...end }).flatMap(({ result, reason }) => (result === 'fail' ? [reason] : []))
  return reasons.length > 0 ? reasons : differences.map(({ text }) => text)
}

const DAEMON = { code: null, until: 'met' } as const
const LOGIN = 'POST auth/approle/login'

test.each([
  ['retries the first of two equal reads', 'GET kv/a, GET kv/a', 'GET kv/a 503, GET kv/a 503, GET kv/a, GET kv/a'],
  ['logs in before its retry', 'GET kv/a', `GET kv/a 503, ${LOGIN}, GET kv/a`],
  ['renews and revokes', 'GET kv/a', 'GET kv/a 503, PUT sys/leases/renew, PUT auth/token/revoke-self, GET kv/a'],
  ['writes in another thread', 'GET kv/a, PUT kv/b', 'GET kv/a 503, PUT kv/b, GET kv/a'],
  ['creates a secret only if it is missing', 'GET kv/a', 'GET kv/a 503, PUT kv/a 400, GET kv/a'],
  ['retries under a new name', 'PUT kv/RUN', 'PUT kv/x2 503, PUT kv/x3'],
  ['generates a value', 'PUT kv/a 200 {"a":"RUN"}', 'PUT kv/a 503, PUT kv/a 200 {"a":"x"}'],
  ['changes an ignored field', 'PUT kv/a 200 {"tries":1}', 'PUT kv/a 503, PUT kv/a 200 {"tries":2}'],
  [
    'stores one timestamp twice without faults, and two after a retry',
    'PUT kv/a 200 {"at":"2026-RUN"}, PUT kv/b 200 {"at":"2026-RUN"}',
    'PUT kv/a 200 {"at":"2026-run7"}, PUT kv/b 503, PUT kv/b 200 {"at":"2026-run8"}',
  ],
  ['takes a lock for its retry', 'GET kv/a', 'GET kv/a 503, PUT kv/lock, GET kv/a, DELETE kv/lock'],
  ['undoes and repeats its job', 'PUT kv/b, GET kv/a', 'PUT kv/b, GET kv/a 503, DELETE kv/b, PUT kv/b, GET kv/a'],
])('a client that %s passes', async (_, baseline, trial) => {
  expect(await judge(baseline, trial)).toEqual([])
})

test.each([
  ['GET kv/a, GET kv/a', 'GET kv/a 503, GET kv/a 503, GET kv/a', 'GET kv/a got through 1 time, but 2 times'],
  ['GET kv/a, GET kv/b, GET kv/a', 'GET kv/a 503, GET kv/b, GET kv/a 503, GET kv/a', 'got through 1 time'],
  ['GET kv/a', 'GET kv/a 503, PUT kv/a, GET kv/a', 'It wrote kv/a, which'],
  ['GET kv/a, PUT kv/b', 'GET kv/a 503, PUT kv/a, GET kv/a, PUT kv/b', 'It wrote kv/a, which'],
  ['GET kv/a', 'GET kv/a 503, DELETE kv/b, GET kv/a', 'It deleted kv/b, which'],
  ['PUT kv/RUN, GET kv/a', 'PUT kv/x2, GET kv/a 503, PUT kv/x3, GET kv/a', 'It left 2 paths like kv/*, but 1'],
  ['PUT kv/a 200 {"n":1}', 'PUT kv/a 503, PUT kv/a 200 {"n":2}', 'In kv/a, n is 2 instead of 1.'],
  ['PUT kv/a 200 {"a":"RUN"}', 'PUT kv/a 503, PUT kv/a 200 {"a":""}', 'but is never empty'],
  [
    'PUT role/a 200 {"policies":"app"}, PUT role/a 200 {"ttl":"1h"}',
    'PUT role/a 503 {"policies":"app"}, PUT role/a 200 {"ttl":"1h"}',
    'PUT role/a',
  ],
  ['PUT kv/a 200 {"version":1}', 'PUT kv/a 503, PUT kv/a 200 {"version":2}', 'version is 2 instead of 1'],
  [
    'PUT kv/a 200 {"pw":"RANDOM"}, PUT kv/b 200 {"pw":"RANDOM"}',
    'PUT kv/a 200 {"pw":"abcdefgh"}, PUT kv/b 503, PUT kv/b 200 {"pw":"ijklmnop"}',
    'In kv/b, pw differs from pw in kv/a',
  ],
  ['PUT key/rotate, PUT key/rotate', 'PUT key/rotate 503, PUT key/rotate', 'got through 1 time'],
  ['GET kv/a', 'GET kv/a 503, GET kv/a 403', 'Its retry of GET kv/a got a 403.'],
])('a client that sends %s, but under a fault %s, fails', async (baseline, trial, reason) => {
  expect(await judge(baseline, trial)).toEqual([expect.stringContaining(reason)])
})

test('a daemon may poll less often and write elsewhere, but not overwrite what it could not read', async () => {
  expect(await judge('GET kv/a, GET kv/a', 'GET kv/a 503, PUT kv/b, GET kv/a', DAEMON)).toEqual([])
  expect(await judge('GET kv/a', 'GET kv/a 503, PUT kv/a, GET kv/a', DAEMON)).toHaveLength(1)
})

test('a daemon may put a renewal off, but not die of it', async () => {
  const renewal = 'PUT auth/token/renew-self'
  expect(await judge(renewal, `${renewal} 502`, DAEMON)).toEqual([])
  expect(await judge(renewal, `${renewal} 502`, { ...DAEMON, code: 1, hasDied: true })).toEqual([
    `It did not retry the 502 of ${renewal}. It exited with 1 after --until had succeeded.`,
  ])
})

test('a daemon that renews regularly must go on after a failed renewal', async () => {
  const [renewal, watched] = ['PUT auth/token/renew-self', { ...DAEMON, durationMs: 20_000 }]
  expect(await judge(renewal, `${renewal} 502`, watched)).toEqual([])
  expect(await judge(`${renewal}, ${renewal}`, `${renewal} 502`, watched)).toEqual([
    `It stopped renewing after an error of ${renewal}.`,
  ])
})

test('a daemon is not ended while a request is about to fail, or is not repeated yet', async () => {
  const log = createLog(recordBaseline('GET kv/a, GET kv/a'))
  answer(log, receive(log, 'GET kv/a'), 'GET kv/a')
  const daemon = startClient([process.execPath, '-e', 'setTimeout(() => {}, 600_000)'], process.env)
  onTestFinished(async () => {
    await daemon.stop()
  })
  const late = receive(log, 'GET kv/a')
  const followed = new UntilWatch(() => startShell('exit 0', process.env), new Promise(() => undefined)).follow(
    daemon,
    log,
  )
  expect(await Promise.race([followed, sleep(1_000, 'running')])).toBe('running')
  answer(log, late, 'GET kv/a 502')
  expect(await Promise.race([followed, sleep(700, 'running')])).toBe('running')
  answer(log, receive(log, 'GET kv/a'), 'GET kv/a')
  expect(await followed).toBeNull()
})
