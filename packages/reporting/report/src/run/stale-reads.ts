/** Reports the stale reads that count against no job, because no job depends on the write that they lack. */

import { sumBy } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import type { RunReport } from './run-report.ts'

/** A client with failed or stale jobs is left out, because its stale reads may be the cause. */
export function countUnrelatedStaleReads({
  scenario,
  run: { measurements },
}: Pick<RunReport, 'scenario' | 'run'>): number {
  const steps = scenario.clients
    .filter(({ name }) => measurements.value({ name: 'wrong_jobs', client: name }, { kind: 'count' }) === 0)
    .flatMap(({ name, flow }) => flow.map((_, position) => measurements.flowSteps.find(name, position)))
  return sumBy(steps, ({ stale, missed }) => stale - missed)
}

export const suggestHandOver = (reads: number): string =>
  `${count(reads, 'stale read')} harmed no job; add hand_over if jobs need that write`
