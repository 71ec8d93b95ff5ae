/** Judges scripts that start a process for each request, with given times in place of measured ones. */

import { DEFAULT_SERVER_CONFIG, dialectOf } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { ExchangeLog } from '../dist/gateway/exchanges.js'
import { measureLag } from '../dist/measure.js'
import { measureDelay } from '../dist/trials/delays.js'
import { stuckStandby } from '../dist/trials/lagging-standby.js'
import { longOutage } from '../dist/trials/long-outage.js'

const BEHIND = { status: 412, headers: [], body: '{"errors":["required index state not present"]}' }
const EXIT_MS = 100

async function judgeLoop(
  trial,
  { commands, startMs = 500, sleepMs = 0, firstSleepMs = 0, round = 1, code = 1, changesPath = false },
) {
  const dialect = dialectOf({})
  const position = { number: 1, occurrence: 1, usual: { key: 'GET kv/0', served: {} } }
  const log = new ExchangeLog(dialect, { take: (key) => (key === position.usual.key ? position : null) })
  const stage = { dialect, config: DEFAULT_SERVER_CONFIG, standbys: ['n1'], hold: () => Promise.resolve() }
  const plan = trial({ stage, positions: [position], baselineMs: 0 })
  const run = await plan.start({ targets: new Set([position]), endAfter: () => undefined })
  for (let pid = 0; pid < commands; pid++) {
    const startedAt = pid * (startMs + EXIT_MS) + Math.floor(pid / round) * sleepMs + Math.min(pid, 1) * firstSleepMs
    const at = startedAt + startMs
    const arrival = {
      ...log.describe({ method: 'GET', target: `/v1/kv/${changesPath ? pid : 0}`, headers: [] }, at),
      hasNewToken: true,
      sender: { pid, startedAt, busyMs: 2 * startMs, exitMs: EXIT_MS },
    }
    await run.handle(arrival, () => Promise.resolve(log.add(arrival, BEHIND, { node: 'n1', at, isAbandoned: false })))
  }
  const ending = { code, exchanges: log.all, differences: [] }
  return { verdict: run.judge(ending)[0], run: { ending } }
}

test.each([
  ['would hammer with faster commands', { commands: 9 }, 'not-exercised', undefined],
  ['is too slow for many retries', { commands: 4, startMs: 3000, code: null }, 'not-exercised', undefined],
  ['never waits, and changes its path', { commands: 22, changesPath: true }, 'not-exercised', undefined],
  ['sleeps only once', { commands: 10, firstSleepMs: 1000 }, 'not-exercised', undefined],
  ['sleeps between rounds of paths', { commands: 30, round: 5, sleepMs: 500, changesPath: true }, 'pass', 0],
  ['gives up before it would hammer', { commands: 8 }, 'pass', 0],
  ['retries once, and then sleeps for long', { commands: 2, code: null }, 'pass', 0],
  ['sleeps between its commands', { commands: 9, startMs: 3000, sleepMs: 100 }, 'pass', 800],
])('stuck-standby judges a script that %s', async (_, script, result, lagMs) => {
  const completed = await judgeLoop(stuckStandby, script)
  expect(completed.verdict.result).toBe(result)
  expect(measureLag(new Map([['stuck-standby', completed]]))?.ms).toBe(lagMs)
})

test.each([
  [{ commands: 9 }, { result: 'not-exercised', obstacle: 'delay' }],
  [
    { commands: 10, firstSleepMs: 1000 },
    { result: 'not-exercised', obstacle: 'delay' },
  ],
  [{ commands: 9, firstSleepMs: 1000 }, { result: 'pass' }],
  [{ commands: 8 }, { result: 'pass' }],
  [{ commands: 9, sleepMs: 100 }, { result: 'pass' }],
])('long-outage judges the script %o', async (script, verdict) => {
  expect(await judgeLoop(longOutage, script)).toMatchObject({ verdict })
})

const sent = (pid: number, startedAt: number, at: number, busyMs = at - startedAt) => ({
  at,
  answeredAt: at,
  queuedMs: 0,
  sender: { pid, startedAt, busyMs, exitMs: EXIT_MS },
})

test.each([
  ['two commands for each attempt', [sent(2, 600, 1000), sent(3, 1100, 1500)], 1000, true],
  ['a command that sends two requests', [sent(2, 600, 1400), sent(2, 600, 1500)], 1000, true],
  ['a command that sleeps before its request', [sent(2, 600, 1500, 200)], 300, false],
  ["another worker's command during a sleep", [sent(2, 600, 1300), sent(3, 1100, 1500)], 500, false],
  ['a retry by the same process', [sent(1, 0, 1500)], 0, false],
  ['a retry by a process that was already running', [sent(2, 100, 1500)], 0, false],
])('measures the delay of %s', (_, later, ms, isDoubted) => {
  const all = [sent(1, 0, 500), ...later]
  const delay = measureDelay([all[0], all.at(-1)], all)
  expect([delay.ms, delay.doubt !== null]).toEqual([ms, isDoubted])
})

test.each([
  ['works until the next request', 900, [sent(2, 1300, 1500)], 1000, true],
  ['works, and sleeps', 800, [sent(2, 1300, 1500)], 900, false],
  ['was polled for only a part of the start', 300, [sent(2, 600, 1500)], 1000, true],
  ['runs the commands of several workers at once', 900, [sent(2, 600, 1300), sent(3, 1100, 1500)], 500, false],
])('measures the delay of a script that %s', (_, scriptMs, later, ms, isDoubted) => {
  const first = sent(1, 0, 500)
  const all = [{ ...first, sender: { ...first.sender, scriptMs } }, ...later]
  const delay = measureDelay([all[0], all.at(-1)], all)
  expect([delay.ms, delay.doubt !== null]).toEqual([ms, isDoubted])
})
