/** Tests the steps of a comparison one at a time. */

import { describe, expect, it } from 'vitest'
import { isCovered } from '../../dist/evidence/covered-requests.js'
import { parseMitigation } from '../../dist/mitigations/all-mitigations.js'
import { compareAcrossClusters } from '../../dist/recommending/across-clusters.js'
import { findReadOnlyFix } from '../../dist/recommending/read-only-fix.js'
import { checkAdvice } from '../../dist/steps/check-advice.js'
import { chooseCandidates } from '../../dist/steps/choose-candidates.js'
import { findLimits } from '../../dist/steps/find-limits.js'
import { findOtherCauses } from '../../dist/steps/find-other-causes.js'
import { createMeasuring } from '../../dist/steps/measure-candidates.js'
import { measureFailover } from '../../dist/steps/read-outage.js'
import { simulateCandidates } from '../../dist/steps/simulate-candidates.js'
import { run } from '../run-comparison.ts'
import {
  client,
  CUT,
  faultStep,
  LOGIN,
  LOOP,
  MS,
  ofClients,
  ofJob,
  ON_N2,
  ONCE,
  READ,
  READ_MISSING,
  READ_OTHER,
  reader,
  RENEW,
  row,
  S,
  timed,
  totals,
  withStandbys,
  workload,
  WRITE,
  writer,
} from './small-inputs.ts'

const GO = { program: 'go' }
const listCandidates = (scenario, ...names) =>
  chooseCandidates(scenario, { mitigations: names.map(parseMitigation) }).candidates

it('an inferior mitigation is a candidate unless only eligible ones are wanted', () => {
  const mitigations = ['agent-fail', 'agent-retry'].map(parseMitigation)
  const count = (onlyEligible) => chooseCandidates(workload(), { mitigations, onlyEligible }).candidates.length
  expect([false, true].map(count)).toEqual([2, 1])
})

describe('a sample', () => {
  /** Each run has `jobs` jobs, of which `failed` fail without a mitigation, and a fifth with one. */
  function sample(scenario, { jobs = 100, failed = 0, names = ['none', 'go'], ...options } = {}) {
    const candidates = listCandidates(scenario, ...names)
    const count = ({ clients }) => totals({ jobs, failed: clients[0].mitigation === 'none' ? failed : jobs / 5 })
    return simulateCandidates(candidates, scenario, { runs: null, run: count, ...options }).then((samples) => ({
      ...samples,
      candidates,
    }))
  }

  it.each([
    ['one run of 100 jobs with a clear ranking', {}, 1],
    ['runs until it has 100 jobs', { jobs: 20 }, 5],
    ['at most 100 runs', { jobs: 0 }, 100],
    ['up to three runs for an uncertain ranking', { jobs: 50, failed: 11 }, 3],
    ['no further run for the ranking of 300 jobs', { jobs: 150, failed: 33 }, 2],
    ['no further run for the rank of an inferior mitigation', { failed: 22, names: ['none', 'agent-fail'] }, 1],
    [
      'further runs even if only the hardest change is uncertain',
      { failed: 22, names: ['agent-retry', 'none', 'sticky', 'active-only', 'longer-wal-wait'] },
      3,
    ],
    ['the runs that the user asks for', { jobs: 5, runs: 2 }, 2],
  ])('has %s', async (_, options, runs) => {
    for (const onlyMain of [false, true]) expect((await sample(workload(), { ...options, onlyMain })).runs).toBe(runs)
  })

  it('does not grow again once it is thinned', async () => {
    expect((await sample(workload({ isThinned: true }), { jobs: 5 })).runs).toBe(1)
  })

  it('simulates each run once, and reports it', async () => {
    const progress = []
    const { getTotals, getUnmitigated, candidates } = await sample(workload(), {
      runs: 2,
      onProgress: (done, all) => progress.push(`${done}/${all}`),
    })
    expect(await getTotals(candidates[0])).toBe(await getUnmitigated())
    expect(progress).toEqual(['1/2', '2/2'])
  })

  it.each([
    ['gives each unknown job a time of 0', workload(), 1, [0, 0, 0, 0, 0, 0, S, S, S, S]],
    ['is null for all runs', workload(), 2, null],
    ['is null for a loop', ofJob([READ], LOOP), 1, null],
    ['is null for a hand-over', ofClients(writer(), reader()), 1, null],
    ['is null with a cooldown', workload({ cooldown: S }), 1, null],
  ])('has a preview that %s', async (_, scenario, firstRuns, times) => {
    const { preview, candidates } = await sample(scenario, { jobs: 5, runs: 2 })
    expect(await preview(candidates[1], firstRuns)).toEqual(times)
  })
})

describe('a cause other than lag', () => {
  const FAILING = row('none', { failed: 9 })
  const FAILURE = totals({ failed: 1 })

  it.each([
    ['is ruled out by jobs that work today', row('none'), null],
    ['is ruled out by jobs that work on the active node', row('active-only'), null],
    ['is not ruled out by retries', row('go'), FAILURE],
    ['is found by a run without lag', FAILING, FAILURE],
  ])('%s', async (_, result, failsWithoutLag) => {
    expect(await findOtherCauses([result], workload(), () => FAILURE)).toEqual({ failsWithoutLag })
  })

  it.each([{ faults: [timed(CUT)] }, { steps: [faultStep(CUT)] }])('can be the fault in %j', async (rest) => {
    const simulate = ({ faults, steps }) => totals({ failed: faults.length + steps.length })
    expect(await findOtherCauses([FAILING, row('active-only')], workload(rest), simulate)).toEqual({
      failsWithoutLag: null,
      failsFromFaults: FAILURE,
    })
  })
})

describe('the judge of run', () => {
  const PASSES = { harmsJobs: false, missed: [], unchecked: [] }
  function checkRows(ofSticky) {
    const scenario = ofJob([READ], GO)
    const candidates = listCandidates(scenario, 'sticky', 'go', 'agent-retry')
    const measuring = createMeasuring(scenario, {
      samples: { getTotals: () => totals() },
      evidence: { logChecks: [], lagErrorChecks: [] },
      simulate: run,
    })
    const findRows = (checked) => findLimits(candidates, scenario, { measuring }, checked)
    return checkAdvice(findRows, candidates.length, scenario, {
      testLimit: measuring.testLimit,
      checkInRun: ({ name }) => ({ ...PASSES, ...(name === 'sticky' && ofSticky) }),
    })
  }

  it('checks one recommendation after the other, until one meets the thresholds', async () => {
    const rows = await checkRows({ missed: [{}] })
    expect(rows.map(({ inRun }) => inRun?.missed.length)).toEqual([1, 0, undefined])
  })

  it('takes the limit from a row that harms a job', async () => {
    const [sticky, go] = await checkRows({ harmsJobs: true })
    expect([sticky, go]).toMatchObject([
      { limit: null, weakness: 'run' },
      { limit: 'any', inRun: PASSES },
    ])
  })
})

it.each([
  [{ failed: 1 }, null],
  [{}, 0],
  [{ oldValue: 1 }, 'any'],
])('after a sample with %j, a job that can read a stale value has the limit %s', async (counts, limit) => {
  const scenario = ofJob(
    [WRITE, READ],
    {},
    { network: { ...workload().network, client: { dist: 'constant', value: 0 } } },
  )
  const measuring = createMeasuring(scenario, {
    samples: { getTotals: () => totals(counts) },
    evidence: { logChecks: [], lagErrorChecks: [] },
    simulate: run,
  })
  expect(await findLimits(listCandidates(scenario, 'none'), scenario, { measuring })).toMatchObject([{ limit }])
})

describe('a crash of the active node', () => {
  const measure = (name, rest) => measureFailover({ best: row(name), keepsReads: null }, workload(rest))

  it.each(['active-only', 'unconditional-forward'])('stops reads for about an election longer with %s', (name) => {
    const { today, recommended, alternative } = measure(name)
    expect(recommended - today).toBeGreaterThan(workload().server.election_timeout / 2)
    expect(alternative).toBeNull()
  })

  it('stops reads for good without a majority, and is not measured without standbys', () => {
    expect(measure('active-only', withStandbys(1)).recommended).toBe('lasting')
    expect(measure('none', withStandbys(0))).toBeNull()
  })
})

it.each([
  [{}, true],
  [{ jobs: 0 }, false],
  [{ failed: 1, oldValue: 1 }, false],
  [{ failed: 1, missedHandOver: 1 }, false],
])('a mitigation whose jobs have %j works across clusters: %s', async (counts, works) => {
  const { token, secret } = await compareAcrossClusters(['go', 'agent-retry'].map(parseMitigation), workload(), () =>
    totals(counts),
  )
  // An Agent tracks the index of one cluster only.
  expect([[...token], [...secret]]).toEqual(works ? [['go', 'agent-retry'], ['go']] : [[], []])
})

describe('a logged read after a write', () => {
  const covers = (scenario, pause, names) =>
    isCovered(
      { pause, simulatedAs: [{ client: 'job', request: 'GET secret/data/*', after: 'POST secret/data/db', ...names }] },
      scenario,
    )
  const readAfter = (pause) => ofJob([WRITE, { ...READ, pause }])

  it('is covered by a read up to 10% and 20 ms later than its pause or the worst lag', () => {
    expect([1100 * MS, 1130 * MS].map((pause) => covers(readAfter(pause), 0))).toEqual([true, false])
    expect(covers(readAfter(2 * S), 2 * S)).toBe(true)
  })

  it('is not covered by a read that only lacks a new token, or fails anyway', () => {
    expect(covers(ofJob([WRITE, LOGIN, { ...READ_OTHER, token: RENEW.token }]), 0)).toBe(false)
    expect(covers(ofJob([WRITE, { ...READ_MISSING, expect: null }]), 0)).toBe(false)
  })

  it('is covered by a hand-over only if the row names its writer', () => {
    const scenario = ofClients(writer(), reader())
    expect(
      ['writer', 'other', undefined].map((name) => covers(scenario, 0, { client: 'reader', writer: name })),
    ).toEqual([true, false, false])
  })
})

it("the totals of a run count a secret's stale reads apart from others, and add up the clients' errors", async () => {
  const reads = [READ, { ...READ, path: 'secret/metadata/db' }, READ_MISSING]
  const counts = await run(
    ofClients(client([{ ...WRITE, node: 'n0' }, ...reads], { ...ONCE, ...ON_N2 }), writer([READ_MISSING], ONCE)),
  )
  expect(counts).toMatchObject({ jobs: 2, oldValue: 1, staleReads: 2, staleSecretReads: 1, missedSecretReads: 1 })
  expect(Object.values(counts.rejections)).toEqual([2])
})

describe('the fix for jobs that only log in and read', () => {
  it.each([
    ['the higher limit at the same effort', ['go-retry-5', 'go'], 'go-retry-5'],
    ['batch tokens if nothing else is safe', ['none', 'batch'], 'batch'],
    ['a harder change if that keeps tokens revocable', ['batch', 'active-only'], 'active-only'],
  ])('has %s', async (_, names, best) => {
    const scenario = ofJob([LOGIN, { ...READ, token: RENEW.token }, WRITE], { ...GO, flowsMax: 2 })
    expect((await findReadOnlyFix(scenario, names.map(parseMitigation), run)).name).toBe(best)
  })
})
