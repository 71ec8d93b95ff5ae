/** Plans repeats of a run in which an outage fell between two jobs. Each repeat moves the outage into a job. */

import { formatDuration, micros, milliseconds } from '@fourtwelve/protocol'
import { OUTAGE_TIMES_MAX, RECOVERY, type ClientAtOutage } from '../evaluate/outage-requests.ts'
import type { Scenario, TimedFault } from '../model/scenario.ts'
import { describeFault } from './describe-fault.ts'
import type { Repeat, UnmetCondition } from './repeat.ts'
import type { Timeline } from './run-timeline.ts'
import type { ScenarioRun } from './scenario.ts'

/**
 * An outage is always moved into one job of each client. Any further repeats may simulate this many events in all,
 * which is enough for clients whose jobs are rare.
 */
const FURTHER_EVENTS_MAX = 15_000
/**
 * An outage is not moved for a client that sends `OUTAGE_TIMES_MAX` requests within this time after the outage starts.
 * Such a client is so busy that the outage has already been tested at every stage of its job.
 */
const DENSE_TIME = milliseconds(250)

export const listSingleOutages = (
  scenario: Scenario,
  { measurements }: ScenarioRun,
  { end }: Timeline,
): readonly UnmetCondition[] =>
  measurements.outageRequests.flatMap(({ row, clients }): readonly UnmetCondition[] => {
    const hasCome = measurements.findInjection(row.fault)?.idle === null && row.at <= end
    const isSpared = ({ isMet, after }: ClientAtOutage): boolean =>
      hasCome && !isMet && (after[OUTAGE_TIMES_MAX - 1] ?? Infinity) > row.at + DENSE_TIME
    const lists = [...clients.values()].filter(isSpared).map((client) => listMoments(scenario, row, client))
    const nearest = new Set(lists.flatMap((list) => list.slice(0, 1)))
    const moments = [...new Set([...nearest, ...lists.flat()])]
    if (moments.length === 0) return []
    // The repeats keep the seed and the lags, so that the requests are sent at the same times as in the first run.
    const trial = { default: null, links: new Map(), seed: scenario.seed }
    const repeats = moments.map((moment): Repeat => ({
      trial,
      settings: [[`faults.${scenario.faults.indexOf(row)}.at`, formatDuration(micros(moment))]],
      until: moment + (row.for ?? 0) + RECOVERY,
    }))
    return [
      {
        kind: 'outage',
        name: `its fault \`${describeFault(row.fault, row.for)}\` during a job`,
        occurred: true,
        needed: null,
        repeatsMin: nearest.size,
        furtherEventsMax: FURTHER_EVENTS_MAX,
        plan: (nth) => repeats[nth] ?? null,
      },
    ]
  })

/**
 * Lists the times of a client's requests, to which the outage can be moved, with the nearest first. A time is left out
 * if the outage would change its order with another fault that occurs only once.
 */
function listMoments(
  { faults, duration }: Scenario,
  row: TimedFault,
  { before, after }: ClientAtOutage,
): readonly number[] {
  const others = faults.filter((other): other is TimedFault => other.kind === 'once' && other !== row)
  const keepsOrder = (moment: number): boolean =>
    others.every(({ at, for: lasts }) =>
      at <= row.at
        ? moment > Math.min(at + (lasts ?? 0), row.at - 1)
        : moment < Math.max(at - (row.for ?? 0), row.at + 1),
    )
  return [...new Set([...before, ...after])]
    .filter((moment) => moment !== row.at && moment < (duration ?? Infinity) && keepsOrder(moment))
    .toSorted((a, b) => Math.abs(a - row.at) - Math.abs(b - row.at))
}
