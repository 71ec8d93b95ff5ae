/** Reports the stale reads that count against no job, because no job depends on the write that they lack. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { sumBy } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import type { MeasuredRun } from './run-report.ts'

/** A client with failed or stale jobs is left out, because its stale reads may be the cause. */
export function listUnrelatedStaleReads({ scenario, run: { measurements } }: MeasuredRun): readonly Finding[] {
  const steps = scenario.clients
    .filter(({ name }) => measurements.value({ name: 'wrong_jobs', client: name }, { kind: 'count' }) === 0)
    .flatMap(({ name, flow }) => flow.map((_, position) => measurements.flowSteps.find(name, position)))
  const reads = sumBy(steps, ({ stale, missed }) => stale - missed)
  const text = `${count(reads, 'stale read')} not counted. Add \`hand_over\` if jobs need that write.`
  return listFindings('stale-reads', 'note', reads === 0 ? null : text)
}
