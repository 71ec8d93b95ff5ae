/** Judges the jobs of a sample as `run` does, because a sample can be free of harm by luck. */

import { parseMitigation, type Workload } from '@fourtwelve/comparison'
import { NO_WRONG_JOBS } from '@fourtwelve/scenario'
import { chooseRunCheck } from '@fourtwelve/verdict'

/** The first run needs only this many jobs of each client, because the sample has had more, and the repeats decide. */
const JOBS_MAX = 10

export async function failsInRun(workload: Workload): Promise<boolean> {
  const check = chooseRunCheck(
    {
      ...workload,
      clients: workload.clients.map((one) => ({ ...one, flowsMax: one.flowsMax && Math.min(one.flowsMax, JOBS_MAX) })),
      expect: { ...workload.expect, thresholds: [NO_WRONG_JOBS] },
    },
    null,
  )
  const unchanged = parseMitigation('none')
  if (check === undefined || 'error' in unchanged) throw new Error('the jobs cannot be judged')
  return (await check(unchanged)).harmsJobs
}
