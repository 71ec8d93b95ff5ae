/**
 * Plans a repeat in which a fault of the file causes a long election.
 *
 * Invariant: the repeat differs from the first run only in its seed, so any harm is possible with this file.
 */

import { formatDuration, micros, MICROS_PER_MS, type HistoryRecord } from '@fourtwelve/protocol'
import { RECOVERY } from '../evaluate/outage-requests.ts'
import type { Scenario } from '../model/scenario.ts'
import { listJobLimits } from '../run/range-check.ts'
import type { Repeat, UnmetCondition } from '../run/repeat.ts'
import type { ScenarioRun } from '../run/scenario.ts'
import { NOTHING_GIVEN } from '../schema/given.ts'
import { startRun, type OnProgress } from './start-run.ts'

/**
 * The search for a long election tries the seeds from 1 to this number, so the longest is near the 97.5th percentile.
 * No worst case exists, because an election can fail again and again. The seeds are fixed, so that the verdict does not
 * depend on the file's seed.
 */
const SEEDS_MAX = 40
/**
 * All seeds together may simulate this many events, so fewer seeds are tried for a fault that comes late in the run.
 */
const EVENTS_MAX = 100_000

interface Election {
  readonly seed: number
  readonly length: number
  readonly end: number
}

/**
 * Plans a repeat with the seed that gives the longest election. Returns null unless a fault that occurs once has caused
 * an election while jobs ran. A step-down does not count, because its length is not random. A file with recurring
 * faults is left out too, because it is already repeated with other seeds.
 */
export function planLongElection(
  scenario: Scenario,
  { measurements }: ScenarioRun,
  onProgress?: OnProgress,
): UnmetCondition | null {
  const { faults, clients, expect } = scenario
  const singles = faults.filter((row) => row.kind === 'once')
  const isDrawn = singles.length === faults.length && singles.some(({ fault }) => fault.kind !== 'step-down')
  const starts = singles.map(({ at }) => at)
  const { elections } = measurements.counts()
  if (elections === 0 || !isDrawn || clients.length === 0 || expect.isOnlyInvariants === true) return null
  const longest = findLongest(scenario, starts, elections, onProgress)
  if (longest === undefined || longest.seed === scenario.seed) return null
  const { seed, length, end } = longest
  // A limit on all jobs together, such as `count<40`, also counts the jobs that fail long after the election.
  const until = listJobLimits(scenario).length > 0 ? Infinity : end + RECOVERY
  const repeat: Repeat = { trial: { default: null, links: new Map(), seed }, settings: [], until }
  const name = `an election of ${formatDuration(micros(Math.round(length / MICROS_PER_MS) * MICROS_PER_MS))}`
  const plan = (nth: number): Repeat | null => (nth === 0 ? repeat : null)
  const remove = (repeated: Scenario): Scenario => ({ ...repeated, faults: [] })
  return { kind: 'election', name, occurred: true, needed: null, repeatsMin: 1, plan, remove }
}

/**
 * Returns the longest election among the seeds. Only the cluster and its faults are simulated, because requests hardly
 * affect the election timers.
 */
function findLongest(
  scenario: Scenario,
  starts: readonly number[],
  elections: number,
  onProgress: OnProgress | undefined,
): Election | undefined {
  const idle: Scenario = {
    ...scenario,
    given: NOTHING_GIVEN,
    steps: [],
    clients: [],
    crypto: 'fake',
    skipsIdleTime: false,
  }
  const found: Election[] = []
  let left = EVENTS_MAX
  for (let seed = 1; seed <= SEEDS_MAX && left > 0; seed += 1) {
    const ends: number[] = []
    const observe = ({ kind, t }: HistoryRecord): void => {
      if (kind === 'lead' && t > 0) ends.push(t)
    }
    const { runAtMost, simulation } = startRun({ ...idle, seed }, { observe, onProgress, realCrypto: null })
    runAtMost(left, () => ends.length >= elections)
    left -= simulation.events()
    for (const end of ends) {
      const start = starts.filter((at) => at <= end).toSorted((a, b) => b - a)[0]
      if (start !== undefined) found.push({ seed, length: end - start, end })
    }
  }
  return found.toSorted((a, b) => b.length - a.length)[0]
}
