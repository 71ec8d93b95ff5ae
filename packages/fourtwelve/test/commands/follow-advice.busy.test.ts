/** Follows each piece of advice of `compare` and `sweep` as a user would, and checks that the promised result appears. */

import { PROGRAMS } from '@fourtwelve/client'
import {
  compareMitigations,
  DEFAULT_FLOWS,
  findReadOnlyFix,
  listDefaultMitigations,
  parseMitigation,
  SEARCHED_LAG_MAX,
  shareRuns,
  thinSample,
} from '@fourtwelve/comparison'
import { comparisonJson } from '@fourtwelve/report'
import { expect, test } from 'vitest'
import { searchRows } from '../../../../test/kit/search-rows.ts'
import { load, run } from '../../../checking/comparison/test/run-comparison.ts'
import { command } from '../memory-io.ts'
import { simulateInThisThread } from '../this-thread.ts'

simulateInThisThread()

type Flags = Readonly<Record<string, string | undefined>>

async function readJson(words: readonly string[]) {
  const { code, out, err } = await command([...words, '--jobs', '1', '--json'])
  expect(code, `${words.join(' ')}\n${err}`).toBe(0)
  return JSON.parse(out)
}

function loadFlags({ flow, ...flags }: Flags) {
  const keys = Object.entries(flags).flatMap(([name, value]) => (value ? [[name.replace('-', '_'), value]] : []))
  return thinSample(load(flow ?? DEFAULT_FLOWS[flags.dialect ?? 'vault'], Object.fromEntries(keys)))
}

const runOnce = shareRuns(run)

/** Returns the JSON of `compare` with these flags. Threads and further runs would make the test far slower. */
async function compare({ only, ...flags }: Flags, onlyMain = true) {
  const scenario = loadFlags(flags)
  const mitigations = only === undefined ? listDefaultMitigations(scenario) : [parseMitigation(only)]
  const isShort = onlyMain && only === undefined
  const options = { mitigations, runs: 1, run: runOnce, onlyMain: isShort, onlyEligible: isShort }
  const setup = { scenario, workload: 'job', runtime: 'simulation', acrossClusters: null, command: '' }
  return comparisonJson({ ...(await compareMitigations(scenario, options)), ...setup })
}

const tryRow = async (only: string, flags: Flags) => (await compare({ ...flags, only })).rows[0]
const atLag = (ms: number, flags: Flags) => ({ ...flags, lag: `${ms}ms`, stalls: undefined })
const repeat = (printed: string) => readJson(printed.split(' ').slice(2))

/** The lags that the search for a limit tries are at most this factor apart. */
const STEP_FACTOR = 2.5

async function checkLimit({ mitigation, holds_up_to_ms: limit }, flags: Flags) {
  if (!limit) return
  expect((await tryRow(mitigation, atLag(0.99 * limit, flags))).wrong_share, `${mitigation} below its limit`).toBe(0)
  if (limit * 1000 === SEARCHED_LAG_MAX) return
  const above = await tryRow(mitigation, atLag(STEP_FACTOR * limit, flags))
  // With many retries on random nodes, only the search finds a harmed job, because the sample reaches the active node.
  const verdicts = mitigation === 'none' ? ['not-enough'] : ['not-enough', 'by-luck']
  expect(verdicts, `${mitigation} above its limit`).toContain(above.verdict)
}

async function checkHighestRate({ mitigation, max_jobs_per_second: highest }, flags: Flags) {
  const findLoad = async (factor: number) => {
    const row = await tryRow(mitigation, { ...flags, rate: `${Math.round(factor * highest)}/s` })
    return Math.max(row.active_busy, row.standby_busy)
  }
  expect([(await findLoad(0.8)) < 1, (await findLoad(1.25)) > 1], 'the highest rate').toEqual([true, true])
}

async function checkClients({ clients, dialect }, flags: Flags) {
  for (const { program, safe_with: safeWith } of clients.filter((client) => client.safe_with !== null)) {
    const name = safeWith === 'defaults' ? 'none' : PROGRAMS[program].row[dialect].mitigation
    expect((await tryRow(name, { ...flags, client: program })).verdict, `${name} for ${program}`).toBe('safe')
  }
}

/** The JSON lacks this advice. The jobs of the flow `jwt` only log in and read. */
async function checkReadOnlyFix(flags: Flags) {
  const workload = loadFlags(flags)
  const fix = await findReadOnlyFix(workload, listDefaultMitigations(workload), runOnce)
  if (fix !== null) expect((await tryRow(fix.name, { ...flags, flow: 'jwt' })).verdict, fix.name).toBe('safe')
}

test.each(
  searchRows<Flags>(20, [
    {},
    { lag: '300ms..3s' },
    { lag: '4ms' },
    { lag: '8ms' },
    { lag: 'raft' },
    { lag: '3.1s' },
    { lag: '1ms', stalls: '5s/1h', flow: 'jwt', client: 'gitlab' },
    { lag: '100ms', client: 'hvac', 'can-change': 'jobs' },
    { lag: '1s', client: 'terraform' },
    { lag: '100ms', client: 'cli', 'can-change': 'jobs' },
    { platform: 'hcp', client: 'java', 'can-change': 'jobs' },
    { lag: '100ms', platform: 'kubernetes' },
    { lag: '100ms', platform: 'aws', balancing: 'request' },
    { lag: '100ms', platform: 'nginx', balancing: 'connection' },
    { lag: '100ms', 'active-busy': '60%' },
    { lag: '4ms', flow: 'login-and-read' },
    { lag: '1s', flow: 'jwt' },
    { lag: '100ms', flow: 'hand-over' },
    { dialect: 'openbao' },
    { dialect: 'openbao', client: 'go', 'can-change': 'jobs' },
  ]),
)('the advice of compare holds for %j', async (flags) => {
  const showsClients = flags.client === undefined
  const result = await compare(flags, !showsClients)
  const { mitigation, verdict, with_margin, when_busy, out_of_reach, failover } = result.recommendation
  const findRow = (name: string) => result.rows.find((row) => row.mitigation === name)
  const keepsReads = failover.keeps_reads?.mitigation

  const alone = await readJson([
    'compare',
    '--only',
    mitigation,
    ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
  ])
  expect(alone.recommendation.verdict).toBe(verdict)
  expect(await repeat(alone.command)).toEqual(alone)

  if (with_margin !== null) {
    expect((await tryRow(with_margin, atLag(3000, flags))).wrong_share, with_margin).toBe(0)
    expect(findRow('none').holds_up_to_ms).toBeLessThanOrEqual(3000)
  }
  if (when_busy !== null)
    expect((await compare({ ...flags, 'active-busy': '75%' })).recommendation).toMatchObject({
      mitigation: when_busy,
      verdict: 'safe',
    })
  if (out_of_reach !== null) {
    const parts = new Set([...result.situation.can_change, ...findRow(out_of_reach).parts])
    const wider = await compare({ ...flags, 'can-change': [...parts].join() })
    expect(wider.recommendation).toMatchObject({ mitigation: out_of_reach, verdict: 'safe' })
  }
  if (keepsReads !== undefined)
    expect((await compare({ ...flags, only: keepsReads })).recommendation).toMatchObject({
      verdict: 'safe',
      failover: { recommended_ms: failover.keeps_reads.ms },
    })

  const named = result.rows.filter((row) =>
    ['none', mitigation, with_margin, when_busy, keepsReads].includes(row.mitigation),
  )
  for (const row of named.filter((one) => one.wrong_share === 0)) await checkLimit(row, flags)
  // `--rate` is that of the writers of a hand-over, whereas the highest rate counts the readers too.
  if (verdict === 'safe' && flags.flow !== 'hand-over') await checkHighestRate(findRow(mitigation), flags)
  if (showsClients) await checkClients(result, flags)
  if ((flags.flow ?? flags.dialect) === undefined) await checkReadOnlyFix(flags)
})

test.each(searchRows(4, ['none', 'go', 'new-token-forwarding', 'sticky']))(
  'compare agrees with sweep on both sides of each lag at which %s breaks',
  async (only) => {
    const { points, break_points: breaks } = await readJson(['sweep', '--over', 'lag=10ms..5s', '--only', only])
    const lags: number[] = points.map((point) => point.lag_ms)
    expect(breaks).not.toEqual([])
    for (const { kind, lag_ms: lag } of breaks) {
      const at = lags.findIndex((one) => (kind === 'stops-being-enough' ? one > lag : one >= lag))
      expect(lags[at] - lags[at - 1], kind).toBeLessThanOrEqual(25)
      const [below, above] = [await tryRow(only, atLag(lags[at - 1], {})), await tryRow(only, atLag(lags[at], {}))]
      if (kind === 'half-of-jobs-fail')
        expect([below.failed_share < 0.5, above.failed_share > 0.5]).toEqual([true, true])
      else {
        expect(kind === 'old-values' ? below.old_value : below.failed, kind).toBe(0)
        expect(above.verdict, kind).toMatch(/not-enough|by-luck/)
      }
    }
  },
)
