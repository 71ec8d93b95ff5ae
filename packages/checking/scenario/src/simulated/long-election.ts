/**
 * Plans a repeat in which a fault of the file causes a long election.
 *
 * Invariant: the repeat differs from the first run only in its seed, so its harm can happen to the file as it stands.
 */

import { formatDuration, micros, MICROS_PER_MS, type HistoryRecord } from '@fourtwelve/protocol'
import { RECOVERY } from '../evaluate/outage-requests.ts'
import type { Scenario } from '../model/scenario.ts'
import type { Repeat, UnmetCondition } from '../run/repeat.ts'
import type { ScenarioRun } from '../run/scenario.ts'
import { NOTHING_GIVEN } from '../schema/given.ts'
import { startRun, type OnProgress } from './start-run.ts'

/**
 * The longest of this many elections is near the 97.5th percentile. An election has no maximum, because it can be lost
 * again and again. The seeds do not depend on the file's seed, so that the verdict does not either.
 */
const SEEDS_MAX = 40
/** A late fault gets fewer seeds, because all of them together may simulate only this many events. */
const EVENTS_MAX = 100_000

interface Election {
  readonly seed: number
  readonly length: number
  readonly end: number
}

/**
 * Returns null unless a single fault has caused an election while jobs ran. A step-down has no random length, and
 * repeated faults have repeats with other seeds of their own.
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
  const repeat: Repeat = { trial: { default: null, links: new Map(), seed }, settings: [], until: end + RECOVERY }
  const name = `an election of ${formatDuration(micros(Math.round(length / MICROS_PER_MS) * MICROS_PER_MS))}`
  const plan = (nth: number): Repeat | null => (nth === 0 ? repeat : null)
  return { kind: 'election', name, occurred: true, needed: null, repeatsMin: 1, plan }
}

/** Simulates only the cluster and its faults, because requests hardly move the election timers of a seed. */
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
