/** Says how many jobs a mitigation allows, and why an overloaded one is not safe. */

import {
  estimateCapacity,
  getCores,
  getSituation,
  hasOwnServiceTimes,
  isOverloaded,
  type MitigationResult,
  type Workload,
} from '@fourtwelve/comparison'
import { count } from '@fourtwelve/text'
import { percent } from './comparison-rows.ts'

const NODE_NAMES = { active: 'the active node', standby: 'a standby' } as const

function describeSize(workload: Workload): string {
  const { activeBusy } = getSituation(workload)
  const size = hasOwnServiceTimes(workload) ? 'your service times' : `${count(getCores(workload), 'core')} (--cores)`
  return activeBusy === 0 ? size : `${size} and ${percent(activeBusy)} other load`
}

export function describeCapacity(result: MitigationResult, workload: Workload): string {
  const capacity = estimateCapacity(result, workload)
  if (capacity === null) return ''
  return `With ${describeSize(workload)}, ${NODE_NAMES[capacity.fullFirst]} is full at ${capacity.jobsPerSecond} jobs/s.`
}

/** Names the overloaded results, if any. Failed jobs do less work, so their rows are left out. */
export function listOverloads(results: readonly MitigationResult[], workload: Workload): readonly string[] {
  const names = results
    .filter((result) => result.totals.failed === 0 && isOverloaded(result, workload))
    .map((result) => `${result.mitigation.name} (full at ${estimateCapacity(result, workload)?.jobsPerSecond} jobs/s)`)
  return names.length === 0 ? [] : [`Overloaded with ${describeSize(workload)}: ${names.join(', ')}.`]
}
