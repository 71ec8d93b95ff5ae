import { dialectOf } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { ExchangeLog } from '../dist/gateway/exchanges.js'
import { judgeHammering } from '../dist/trials/hammering.js'
import { createSurvivalRun } from '../dist/trials/survival.js'

const BY_WAITS = { isLasting: ({ waitedMs }) => waitedMs < 950 }
const BY_CLOCK = { isLasting: ({ at }) => at < 500 }
const BY_COUNT = { isLasting: (_, { met }) => met.length < 2 }
const FAILING = { ...BY_WAITS, amend: (outcome) => ({ ...outcome, result: outcome.result.replace('pass', 'fail') }) }

test.each([
  ['never waits, on a busy machine', BY_WAITS, 100, 94, 'not-exercised'],
  ['never waits, and gets almost no CPU time', BY_WAITS, 550, 545, 'not-exercised'],
  ['never waits, in a fault that ends by the clock', BY_CLOCK, 100, 94, 'not-exercised'],
  ['hammers although the machine is busy', BY_WAITS, 50, 45, 'fail'],
  ['waits 100 ms, on an idle machine', BY_WAITS, 102, 0, 'pass'],
  ['waits 100 ms, on a busy machine', BY_WAITS, 400, 300, 'pass'],
  ['gets past a fault that needs no wait', BY_COUNT, 2000, 1995, 'pass'],
  ['breaks another rule of the trial', FAILING, 100, 94, 'fail'],
])('judges a client that %s', async (_, fault, gapMs, queuedMs, result) => {
  const position = { number: 1, occurrence: 1, usual: { path: 'kv/a', status: 200 } }
  const log = new ExchangeLog(dialectOf({}), { take: () => position })
  const run = createSurvivalRun(
    { positions: [position] },
    { targets: new Set([position]), endAfter: () => undefined },
    { ...fault, inject: (send) => send({ fault: 'unavailable' }) },
  )
  while (log.all.at(-1)?.status !== 200) {
    const [at, totalQueuedMs] = [log.all.length * gapMs, log.all.length * queuedMs]
    const arrival = log.describe({ method: 'GET', target: '/v1/kv/a', headers: [] }, at, totalQueuedMs)
    await run.handle(arrival, (route) => {
      const response = { status: route === undefined ? 200 : 503, headers: [], body: null }
      return Promise.resolve(log.add(arrival, response, { node: 'n0', at, totalQueuedMs, isAbandoned: false }))
    })
  }
  const outcomes = run.judge({ code: 0, until: null, exchanges: log.all, differences: [] })
  expect(judgeHammering(outcomes, log.all)).toMatchObject([{ result }])
})
