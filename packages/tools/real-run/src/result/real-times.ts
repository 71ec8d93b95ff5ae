/** Reports how long the jobs and requests of a real run took. */

import { formatLatency } from '@fourtwelve/report'
import type { MetricName, ScenarioRun } from '@fourtwelve/scenario'

export function describeRealTimes({ measurements }: ScenarioRun): string {
  const format = (name: MetricName, percent: number): string => {
    const time = measurements.value({ name, client: null }, { kind: 'percentile', percent })
    // A job that has failed counts as infinitely long.
    return `p${percent} ${Number.isFinite(time) ? formatLatency(time) : 'never'}`
  }
  const jobs = measurements.counts().jobs === 0 ? '' : `jobs ${format('job_time', 50)}, ${format('job_time', 95)}; `
  return `Real times: ${jobs}requests ${format('latency', 50)}, ${format('latency', 95)}.`
}
