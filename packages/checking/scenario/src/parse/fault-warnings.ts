/** Finds the faults that end early, because all faults end with the run's `duration`. */

import { formatDuration, micros } from '@fourtwelve/protocol'
import type { Scenario } from '../model/scenario.ts'
import type { Remark } from '../problems/problem.ts'
import { sumPlannedTime } from './check-references.ts'

export function findFaultWarnings(scenario: Scenario): readonly Remark[] {
  if (scenario.duration === null) return []
  const end = sumPlannedTime(scenario)
  return scenario.faults.flatMap((row, at): Remark[] => {
    if (row.kind !== 'once' || row.for === null || row.at + row.for <= end) return []
    const [tested, needed] = [end - row.at, row.at + row.for].map((time) => formatDuration(micros(time)))
    const message = `the fault ${row.fault.kind} is cut short after ${tested} of its ${formatDuration(row.for)}: raise \`duration\` to ${needed} or more, or shorten \`for\``
    return [{ path: ['faults', at, 'for'], at: 'value', message, code: 'fault-cut-short', severity: 'inconclusive' }]
  })
}
