/** Turns the jobs of a live run into the figures that every row of `bench` has. */

import type { FileRow } from '@fourtwelve/benchmark'
import { sumBy } from '@fourtwelve/protocol'
import { getWrittenName, type CountName } from '@fourtwelve/scenario'
import { takeSample, type Sample } from '@fourtwelve/verdict'
import { P99, type LiveRun } from './live-run.ts'

/** Lists the names that the copies of a client have in a run, or those of all clients for null. */
export const listCopies = ({ scenario }: LiveRun, client: string | null): readonly string[] =>
  scenario.clients.filter((one) => client === null || getWrittenName(one) === client).map(({ name }) => name)

type JobFigures = Pick<
  FileRow,
  'jobs' | `p${50 | 95 | 99}Ms` | 'failed' | 'stale' | 'rejections' | 'forwarded' | `isP${95 | 99}Disturbed`
> & { readonly sample: Sample }

/** Returns the times and the shares of one client's jobs, or of all jobs for null. */
export function summarizeJobs(report: LiveRun, client: string | null): JobFigures {
  // The clients are added up, because the counts of the whole run include the requests of steps.
  const count = (metric: CountName): number =>
    sumBy(listCopies(report, client), (name) =>
      report.run.measurements.value({ name: metric, client: name }, { kind: 'count' }),
    )
  const jobs = count('jobs')
  const divideByJobs = (total: number): number => total / Math.max(1, jobs)
  const sample = takeSample(report, client)
  const { p50 = null, p95 = null, p99 = null } = sample.job_time_ms
  return {
    jobs,
    sample,
    p50Ms: p50,
    p95Ms: p95,
    p99Ms: p99,
    failed: divideByJobs(sample.failed_jobs),
    stale: divideByJobs(sample.stale_jobs),
    rejections: divideByJobs(count('http_412')),
    forwarded: divideByJobs(sample.forwarded_jobs),
    isP95Disturbed: sample.invalid_percentiles.includes(95),
    isP99Disturbed: report.isDisturbed({ metric: { name: 'job_time', client }, aggregate: P99 }),
  }
}
