/** Says what a run on a real cluster does not prove. */

import { describeRead, type LagErrorCheck } from '@fourtwelve/comparison'
import { describeUnreproduced } from '@fourtwelve/report'
import { type RunReport } from '@fourtwelve/verdict'
import type { CountName, UnsimulatedRead } from '@fourtwelve/scenario'
import { listFindings, type Finding } from '@fourtwelve/checker'

interface Simulated {
  readonly simulated: RunReport
  readonly mitigation: string | null
  readonly lagErrors: readonly LagErrorCheck[]
  readonly openReads: readonly UnsimulatedRead[]
}

interface RealCounts {
  readonly counters: Readonly<Partial<Record<CountName, number>>>
  readonly clients: readonly { readonly unjudged: readonly string[] }[]
}

const NOT_COVERED = 'This scenario does not cover them, so a pass does not show that they are cured.'
const READS_NOT_COVERED = 'A pass does not show that such reads are fresh: see `unsimulated_reads` in the scenario.'

/** Lists what the run does not prove. `real` is null if the run was stopped. */
export function listCaveats(outcome: Simulated, real: RealCounts | null): readonly Finding[] {
  const unreproduced = describeUnreproduced(outcome.lagErrors)
  const [read] = outcome.openReads
  return [
    ...listFindings('not-reproduced', 'inconclusive', unreproduced === '' ? null : `${unreproduced} ${NOT_COVERED}`),
    ...listFindings(
      'not-reproduced',
      'inconclusive',
      read === undefined ? null : `${describeRead(read)} ${READS_NOT_COVERED}`,
    ),
    ...listFindings('quiet-cluster', 'warning', real === null ? null : describeQuietRun(outcome, real)),
  ]
}

/**
 * Returns a warning that a run without failed jobs may prove nothing, or null if it does not apply. A quiet staging
 * cluster often lags too little for any job to fail or read a stale value, with or without a fix.
 */
function describeQuietRun({ simulated, mitigation }: Simulated, { counters, clients }: RealCounts): string | null {
  const { jobs = 0, wrong_jobs: wrong = 0 } = counters
  const predicted = simulated.run.measurements.counts()
  if (jobs === 0 || wrong > 0 || (predicted.wrong_jobs === 0 && mitigation === null)) return null
  if (clients.some(({ unjudged }) => unjudged.length > 0))
    return 'No real job failed, but some stale reads cannot be seen in a response, so this run cannot confirm a fix for them.'
  const although =
    predicted.wrong_jobs === 0 ? '' : `, although ${predicted.wrong_jobs} of ${predicted.jobs} did in the simulation`
  return `No real job failed or read a stale value${although}. This confirms a fix only if the same run failed before it${mitigation === null ? '' : ', without --mitigation'}.`
}
