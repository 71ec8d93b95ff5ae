/** Defines the rows that `bench --json` and `bench --csv` print. Their names follow those of `compare`. */

import { formatDuration, milliseconds } from '@fourtwelve/protocol'
import { explainVerdict, formatCsv } from '@fourtwelve/report'
import type { FileJobs, FileRow } from './file-jobs.ts'
import { nameMitigation } from './row-names.ts'
import type { Forwarding, LiveFigures } from './result.ts'
import { warnOfInvalid } from './validity.ts'

type Value = string | number | boolean | null | undefined

export type JsonRow = Readonly<Record<string, Value | Readonly<Record<string, Value>>>>

const describeJobs = (row: Partial<LiveFigures>, valid: boolean): JsonRow => ({
  job_time_ms: { p50: row.p50Ms, p99: row.p99Ms },
  failed_share: row.failed,
  http_412_per_job: row.rejections,
  forwarded_share: row.forwarded,
  valid,
  p99_valid: valid && !row.isP99Disturbed,
})

const isOmitted = ({ omittedPercents = [] }: Partial<FileRow>, percent: number): boolean =>
  omittedPercents.includes(percent)

/** New fields go to the end, because spreadsheets read the columns of the CSV by their places. */
const describeFileRow = (row: Partial<FileRow>): JsonRow => ({
  table: 'jobs',
  mitigation: row.name,
  lag: row.lag,
  lag_ms: row.lagMs,
  standbys: row.standbys,
  jobs: row.jobs,
  jobs_per_second: row.rate,
  ...describeJobs(row, row.whyInvalid === undefined),
  job_time_ms: {
    p50: row.p50Ms,
    ...(row.p95Ms !== undefined && !isOmitted(row, 95) && { p95: row.p95Ms }),
    p99: isOmitted(row, 99) ? undefined : row.p99Ms,
  },
  ...(isOmitted(row, 99) && { p99_valid: false }),
  stale_share: row.stale,
  duration_ms: row.durationMs,
  active_requests_per_second: row.activeRate,
  ...(row.client !== null && { client: row.client }),
  ...(row.check && {
    passed: row.check.verdict === 'pass',
    verdict: row.check.verdict,
    verdict_reason: explainVerdict(row.check),
  }),
  wal_entries_per_job: row.walEntries,
  p95_valid: row.whyInvalid === undefined && !row.isP95Disturbed && !isOmitted(row, 95),
  ...(row.activeRequests !== undefined && { active_requests_per_job: row.activeRequests }),
  ...(row.over && { over: row.over }),
})

export const listFileRows = ({ rows }: FileJobs): readonly JsonRow[] => rows.map(describeFileRow)

/** Returns rows without figures, which have the fields that a file's rows get with these flags, in the order of CSV. */
export const outlineFileRows = ({
  byClient,
  check,
  over = [],
}: {
  readonly byClient?: true
  readonly check?: true
  readonly over?: readonly { readonly name: string }[]
}): readonly JsonRow[] => [
  describeFileRow({ client: byClient ? '' : null, check: check && { verdict: 'inconclusive', findings: [] } }),
  { job_time_ms: { p95: null }, over: Object.fromEntries(over.map(({ name }) => [name, null])) },
]

const describeLag = (ms: number): JsonRow => ({ lag: formatDuration(milliseconds(ms)), lag_ms: ms })

export const listFixedRows = ({
  firstRead,
  oneRequest = [],
  tokenTypes = [],
  capacity,
}: Forwarding): readonly JsonRow[] => [
  ...(firstRead?.rows.map((row) => ({
    table: 'first-read',
    mitigation: nameMitigation(row),
    ...describeLag(row.lagMs),
    standbys: firstRead.standbys,
    jobs: firstRead.jobs,
    jobs_per_second: firstRead.rate,
    ...describeJobs(row, warnOfInvalid(firstRead.rows).length === 0),
    active_cpu_us: row.activeCpuMicros,
  })) ?? []),
  ...oneRequest.map((row) => ({
    table: 'one-request',
    server: row.server,
    way: row.way,
    latency_ms: { p50: row.p50Ms, p99: row.p99Ms },
    requests_per_second: row.perSecond,
    active_cpu_us: row.activeCpuMicros,
    valid: warnOfInvalid(oneRequest).length === 0,
  })),
  ...tokenTypes.map((row) => ({
    table: 'token-types',
    token_type: row.type,
    standbys: row.standbys,
    entries_per_token: row.entries,
    bytes_per_token: row.bytes,
    requests_per_second: row.perSecond,
    active_cpu_us: row.activeCpuMicros,
    busiest_cpu_us: row.busiestCpuMicros,
    valid: warnOfInvalid(tokenTypes).length === 0,
  })),
  ...(capacity?.rows.map((row) => ({
    table: 'capacity',
    mitigation: row.mitigation,
    ...describeLag(capacity.lagMs),
    standbys: row.standbys,
    job_time_ms: { p95: row.p95Ms },
    failed_share: 'failed' in row ? row.failed : 0,
    max_jobs_per_second: row.jobsPerSecond,
    full_first: row.fullFirst,
    valid: true,
  })) ?? []),
]

/** Returns a row without figures for each of these tables. */
export function outlineFixedRows(tables: ReadonlySet<unknown>): readonly JsonRow[] {
  const rows = [{ lagMs: 0 }]
  const empty = { firstRead: { rows }, oneRequest: rows, tokenTypes: rows, capacity: { rows, lagMs: 0 } }
  return listFixedRows(empty as unknown as Forwarding).filter(({ table }) => tables.has(table))
}

/** Gives each percentile and each path of `--over` a column, such as `job_time_p50_ms` or `over.lag`. */
const flatten = (row: JsonRow): ReadonlyMap<string, Value> =>
  new Map(
    Object.entries(row).flatMap(([name, value]): (readonly [string, Value])[] =>
      typeof value === 'object' && value !== null
        ? Object.entries(value).map(([key, own]) => [
            name === 'over' ? `over.${key}` : name.replace(/ms$/, `${key}_ms`),
            own,
          ])
        : [[name, value]],
    ),
  )

/** The header has the columns of `outline` and of all rows, and a row leaves those of other tables empty. */
export function formatRowsAsCsv(rows: readonly JsonRow[], outline: readonly JsonRow[] = []): string {
  const flat = rows.map(flatten)
  const header = [...new Set([...outline.map(flatten), ...flat].flatMap((row) => [...row.keys()]))]
  return formatCsv([header, ...flat.map((row) => header.map((name) => row.get(name) ?? null))])
}
