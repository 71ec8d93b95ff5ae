/** The file's own jobs lower a limit that they refute, and leave every other limit as it is. */

import {
  applyMitigation,
  compareMitigations,
  countOutdated,
  findLagLimit,
  listDefaultMitigations,
  parseMitigation,
  shareRuns,
  startComparison,
  thinSample,
  WORKLOADS,
} from '@fourtwelve/comparison'
import { seconds } from '@fourtwelve/protocol'
import { constantLag } from '@fourtwelve/runtime-contract'
import { expect, it } from 'vitest'
import { searchRows } from '../../../../test/kit/search-rows.ts'
import { testOwnJobs } from '../dist/lag-limits/own-jobs.js'
import { jobs, load, READ, run } from './run-comparison.ts'

const GO = { client: 'go', routing: 'random' }
/** Vault keeps ten versions, so the rollout fails if it waits for a standby while ten more are published. */
const ROLLOUT = jobs([], {
  lag: '300ms',
  duration: '20s',
  clients: [
    {
      ...GO,
      name: 'publisher',
      arrival: { rate: '2/s' },
      flow: [{ put: READ.get, body: { data: { by: '${session}' } }, save: { v: 'data.version' }, hand_over: 'config' }],
    },
    {
      ...GO,
      name: 'rollout',
      arrival: { per_hand_over: 1 },
      flow: [{ get: READ.get, query: { version: '${v}' }, after: 'config', pause: '500ms' }],
    },
  ],
})

/**
 * In TEN_SLOTS, the client `publisher` writes ten secrets in turn. A job of `rollout` expects the version that it was
 * handed, so it fails if lag delays it until its secret is written again.
 */
const SLOT = 'secret/data/${session}'
const [PUBLISHER, READER] = ROLLOUT.clients
const TEN_SLOTS = {
  ...ROLLOUT,
  clients: [
    { ...PUBLISHER, sessions: 10, flow: [{ ...PUBLISHER.flow[0], put: SLOT }] },
    {
      ...READER,
      flow: [{ get: SLOT, after: 'config', pause: '500ms', expect: { body: { 'data.metadata.version': '${v}' } } }],
    },
  ],
}

const createOptions = (names, rest) => ({
  mitigations: names.map(parseMitigation),
  runs: 1,
  run: shareRuns(run),
  ...rest,
})
const findRow = ({ results }, name) => results.find(({ mitigation }) => mitigation.name === name)
const runAt = (workload, lag) => run({ ...workload, lag: { default: constantLag(lag), links: [] } })

async function findBothLimits(workload) {
  const search = { run: shareRuns(run) }
  const found = await findLagLimit(workload, search)
  return [found, await testOwnJobs(workload, found, search)]
}

it.each([
  ['own-jobs', TEN_SLOTS],
  ['write-peak', ROLLOUT],
])('lowers the limit of each row that could be recommended: %s', async (cause, file) => {
  const workload = load(file)
  const comparison = await compareMitigations(
    workload,
    createOptions(['writers-index', 'read-your-writes-retry-5+writers-index']),
  )
  const { limit, weakness, mitigation } = findRow(comparison, 'writers-index')
  expect([limit < seconds(12), weakness]).toEqual([true, cause])
  const changed = applyMitigation(mitigation, workload)
  expect((await runAt(changed, 0.99 * limit)).failed).toBe(0)
  expect((await runAt(changed, seconds(12))).failed).toBeGreaterThan(0)
  expect(comparison.results.map((row) => row.weakness)).toEqual([cause, cause])
})

it('finds the failures of slow clients beside a busy one', async () => {
  const busy = { ...GO, name: 'busy', arrival: { rate: '500/s' }, flow: [{ get: 'sys/mounts' }] }
  const file = { ...ROLLOUT, clients: [...ROLLOUT.clients, busy] }
  const workload = applyMitigation(parseMitigation('writers-index'), load(file))
  const { limit } = await testOwnJobs(workload, { limit: seconds(15) }, { run: shareRuns(run) })
  expect(limit).toBeLessThan(seconds(12))
})

it('raises the lag for a busy client as fast as if no slow one ran beside it', async () => {
  const busy = { ...GO, name: 'busy', arrival: { rate: '500/s' }, flow: [{ get: 'sys/mounts' }] }
  async function listRises(clients) {
    const workload = load({ ...ROLLOUT, clients })
    const unharmed = await run({ ...workload, duration: 1_000 })
    const stepTimes = []
    const record = async ({ lag: { default: lag } }) => {
      if (lag.distribution.dist === 'trace') stepTimes.push(lag.changesEvery)
      return unharmed
    }
    await testOwnJobs(workload, { limit: seconds(15) }, { run: record })
    return stepTimes
  }
  const [slow, fast] = await listRises([...ROLLOUT.clients, busy])
  expect([fast]).toEqual(await listRises([busy]))
  expect(slow).toBeGreaterThan(2 * fast)
})

it('tests a row that is not recommended only on request', async () => {
  const shared = shareRuns(run)
  const compare = (testsEveryLimit) =>
    compareMitigations(
      load(TEN_SLOTS),
      createOptions(['active-only', 'writers-index'], { run: shared, testsEveryLimit }),
    )
  const [usual, named] = [await compare(false), await compare(true)]
  expect(findRow(usual, 'writers-index').limit).toBeGreaterThan(findRow(named, 'writers-index').limit)
  for (const { recommendation } of [usual, named])
    expect(recommendation.best).toMatchObject({ mitigation: { name: 'active-only' }, limit: 'any' })
})

it('gives no draft whose recommendation the jobs refute', async () => {
  const file = withQuota(12, { lag: '1ms', network: { client: '50ms' } })
  const names = ['none', 'new-token-forwarding']
  const draft = async (source) => (await startComparison(load(source), createOptions(names, { isBrief: true }))).draft()
  expect(await draft(withQuota(1000, { lag: '1ms', network: { client: '50ms' } }))).not.toBeNull()
  const started = await startComparison(load(file), createOptions(names, { isBrief: true }))
  expect(await started.draft()).toBeNull()
  expect(findRow(await started.complete(), 'none').weakness).toBe('own-jobs')
})

/** Each node allows `rate` requests a second. The jobs send 12 a second to three nodes, and more if they retry. */
function withQuota(rate, rest = {}) {
  const file = jobs([READ], { client: { arrival: { rate: '6/s' }, mitigation: 'fast-retry' }, ...rest })
  const quota = { put: 'sys/quotas/rate-limit/all', body: { rate } }
  return { ...file, given: { ...file.given, requests: [...file.given.requests, quota] } }
}

it('finds that retries exceed a quota, but not if the quota has room for them', async () => {
  const [found, tested] = await findBothLimits(load(withQuota(12)))
  expect(tested.limit).toBeLessThan(found.limit)
  const [unchanged, confirmed] = await findBothLimits(load(withQuota(100)))
  expect(confirmed).toBe(unchanged)
})

/** The jobs learn the current version of a secret that another client writes, and read that version after `pause`. */
function readVersion({ pause, rate = '1/s', executor = 'poisson', max_versions = 10, others = [], ...client }) {
  const flow = [
    { ...READ, save: { v: 'data.metadata.version' } },
    { ...READ, query: { version: '${v}' }, pause },
  ]
  const file = jobs(flow, {
    lag: '1ms',
    requests: [{ put: 'secret/config', body: { max_versions } }],
    client: { arrival: { rate: '2/s', executor: 'poisson' }, mitigation: 'go', ...client },
  })
  const write = { put: READ.get, body: { data: { a: 'b' } } }
  const writer = { name: 'writer', arrival: { rate, executor }, routing: 'active-only', flow: [write] }
  return load({ ...file, clients: [...file.clients, writer, ...others] })
}

const SLOW_JOB = { name: 'slow', arrival: { rate: '1/s' }, flow: [{ get: 'sys/mounts', pause: '60s' }] }

it.each([
  [{ pause: '5s' }, true],
  [{ pause: '5s', routing: 'active-only' }, true],
  [{ pause: '5s', routing: 'active-only', others: [SLOW_JOB] }, true],
  [{ pause: '5s', arrival: { rate: '1/h', executor: 'poisson' } }, true],
  [{ pause: '30s', rate: '1/min', max_versions: 3 }, true],
  [{ pause: '4s', rate: '1/h', max_versions: 2 }, false],
  [{ pause: '5s', max_versions: 100 }, false],
  [{ pause: '5s', rate: '1/min' }, false],
  [{ pause: '5s', executor: 'constant-rate' }, false],
  [{ pause: '300ms', routing: 'active-only' }, false],
])('a peak of writes leaves the limit of %j unknown: %s', async (options, isUnknown) => {
  const workload = readVersion(options)
  const found = await findLagLimit(workload, { run })
  expect([found.isLimitUnknown, found.doubt]).toEqual(isUnknown ? [true, 'write-peak'] : [undefined, undefined])
})

it('lowers a limit at which a peak of writes removes a version, but not if enough versions are kept', async () => {
  const [found] = await findBothLimits(readVersion({ pause: '2s', rate: '50/min' }))
  expect([found.weakness, found.isLimitUnknown]).toEqual(['write-peak', undefined])
  expect(found.limit).toBeLessThan(seconds(2))
  const [unchanged, confirmed] = await findBothLimits(readVersion({ pause: '2s', rate: '50/min', max_versions: 100 }))
  expect(unchanged.limit).toBe(seconds(2))
  expect(confirmed).toBe(unchanged)
})

it('ignores jobs that also fail without lag', async () => {
  const file = jobs([READ], { client: { mitigation: 'go' } })
  const broken = { name: 'broken', arrival: { rate: '2/s' }, flow: [{ get: 'secret/data/missing' }] }
  const workload = load({ ...file, clients: [...file.clients, broken] })
  const search = { run: shareRuns(run) }
  const found = { limit: seconds(2), weakness: 'timing' }
  expect(await testOwnJobs(workload, found, search)).toBe(found)
  expect((await testOwnJobs(workload, { limit: 'any' }, search)).limit).toBe(seconds(3))
})

it('uses the rate of the file, even if the sample has another', async () => {
  const workload = load(jobs([READ], { lag: '10ms..10s', client: { routing: 'active-only' } }))
  const listRates = ({ clients }) =>
    clients.map(({ arrival }) => Math.round((seconds(1) * arrival.count) / arrival.per))
  const rates = new Set()
  const record = (planned) => {
    rates.add(...listRates(planned))
    return run(planned)
  }
  await testOwnJobs({ ...workload, duration: seconds(2) }, { limit: 'any' }, { run: record })
  expect(listRates(workload)).not.toEqual([8])
  expect(rates).toEqual(new Set([8]))
})

const BUILT_IN = Object.keys(WORKLOADS).flatMap((name) =>
  [
    { can_change: 'servers,balancer' },
    { can_change: 'jobs', client: 'go' },
    { can_change: 'sidecar,role' },
    { dialect: 'openbao', can_change: 'jobs', client: 'go' },
  ].map((flags) => [name, flags]),
)

it.each(searchRows(10, BUILT_IN))(
  'confirms the recommendation for the built-in jobs %s with %j',
  async (name, flags) => {
    const workload = thinSample(load(name, { ...flags, lag: '300ms' }), 100)
    const options = { mitigations: listDefaultMitigations(workload), runs: 1, run: shareRuns(run) }
    const { best } = (await compareMitigations(workload, { ...options, onlyEligible: true, onlyMain: true }))
      .recommendation
    const search = { run: options.run, allowsStale: countOutdated(best.totals) > 0 }
    const found = { limit: best.limit ?? 0 }
    expect(await testOwnJobs(applyMitigation(best.mitigation, workload), found, search)).toBe(found)
  },
)
