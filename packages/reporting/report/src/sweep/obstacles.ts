/** Says what prevents a run from passing, so that a search can tell two kinds of failure apart. */

import { describeOutcome, listWrongJobs } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { listDecisiveJobs, type RunReport } from '@fourtwelve/verdict'
import { explainVerdict } from '../result-text.ts'

export const HARM = 'harm'

export function findObstacles(report: RunReport): { obstacles: readonly string[]; why: string | null } {
  const { result } = report
  if (result.verdict === 'pass') return { obstacles: [], why: null }
  if (result.verdict === 'inconclusive')
    return { obstacles: ['unknown'], why: `run is UNKNOWN: ${explainVerdict(result).replace(/\.$/, '')}` }
  const missed = report.evaluation.thresholds.filter(({ holds }) => !holds).map(({ text }) => text)
  if (missed.length > 0 && listWrongJobs(report.scenario, report.run.measurements).length === 0)
    return { obstacles: missed, why: `the jobs miss ${joinWords(missed)}` }
  const [job] = listDecisiveJobs(report)
  return { obstacles: [HARM], why: `a job ${job === undefined ? 'fails' : describeOutcome(job)}` }
}
