/**
 * Chooses the pauses of a simulated client: a few sample jobs, called rows, whose pauses have the same distribution as
 * those of all logged jobs. Using only the shortest pauses would not give the worst case, because an OpenBao standby
 * forwards the requests of a token that it does not have yet. All times are in milliseconds.
 */

import { findPercentile, sumBy } from '@fourtwelve/protocol'
import { listTraits, type Job, type LoggedStep } from './job.ts'

/** The most sample jobs whose pauses a client gets. With 40, each represents 2.5% of the logged jobs. */
const ROWS_MAX = 40
/**
 * Defines when there are enough exact times to ignore the times that include a standby's delay of a forwarded write.
 * There must be at least `countMin` exact times, and at least `shareMin` as many as delayed ones.
 */
const FREE_TIMES = { countMin: 3, shareMin: 0.1 }

/**
 * The milliseconds for which a standby delays the response to a write that it has forwarded, or null if the standbys do
 * not delay it.
 */
export type Holding = number | null

/**
 * Collects one duration from each of many jobs, such as the pause before their second step. A duration is marked as
 * held if it includes a standby's delay of the response to a forwarded write.
 */
export class Times {
  readonly values: number[] = []
  readonly #held = new Set<number>()

  add(value: number, isHeld: boolean): void {
    if (isHeld) this.#held.add(this.values.length)
    this.values.push(value)
  }

  countHeld(): number {
    return this.#held.size
  }

  /**
   * Merges several collections into one sorted list of the milliseconds that the clients themselves waited. Unknown
   * times are dropped. Times that include a standby's delay are dropped if there are enough others, and are otherwise
   * reduced by `holding`. If `holding` is null, standbys delay nothing, so those times are kept unchanged.
   * The delay is taken out because the simulated standby adds it again.
   */
  static pool(all: readonly Times[], holding: Holding): Float64Array {
    const pick = (isHeld: boolean): number[] =>
      all.flatMap((times) => times.values.filter((value, at) => !Number.isNaN(value) && times.#held.has(at) === isHeld))
    const [free, held] = [pick(false), pick(true)]
    const isEnough = free.length >= Math.max(FREE_TIMES.countMin, FREE_TIMES.shareMin * held.length)
    const rest = holding !== null && isEnough ? [] : held.map((value) => Math.max(0, value - (holding ?? 0)))
    return Float64Array.from(free.concat(rest)).toSorted()
  }
}

/**
 * The durations in a job that determine whether lag affects it, the most important first: from another job's write to
 * its use (`handOver`), from the job's own write to its read (`readBack`), and from a new token to its first use
 * (`firstUse`).
 */
export const DELAYS = ['handOver', 'readBack', 'firstUse'] as const
type Delay = (typeof DELAYS)[number]

type Flow = Pick<Job, 'steps' | 'wait'>

/**
 * Returns the indexes of the steps whose pauses add up to the given delay, or an empty list if the job has no such
 * delay. If the job reads back several of its writes, the shortest delay is used.
 */
function findSpan(delay: Delay, flow: Flow, pauses: readonly number[]): readonly number[] {
  const { steps, wait } = flow
  if (delay === 'handOver') return wait === null ? [] : [wait.at]
  if (delay === 'firstUse') return wait?.at !== 1 && listTraits(flow).includes('uses-token') ? [1] : []
  const spans = steps.flatMap(({ readsBack }, at) =>
    readsBack === null || readsBack < 0 ? [] : [Array.from({ length: at - readsBack }, (_, nth) => at - nth)],
  )
  return spans.reduce((a, b) => (sumPauses(pauses, b) < sumPauses(pauses, a) ? b : a), spans[0] ?? [])
}

const sumPauses = (pauses: readonly number[], span: readonly number[]): number => sumBy(span, (at) => pauses[at] ?? 0)

export type Delays = Readonly<Record<Delay, Times>>

export const createDelays = (): Delays => ({ handOver: new Times(), readBack: new Times(), firstUse: new Times() })

export function addDelays(delays: Delays, job: Flow): void {
  const pauses = job.steps.map(({ pause }) => pause)
  for (const delay of DELAYS) {
    const span = findSpan(delay, job, pauses)
    const isHeld = span.some((at) => job.steps[at]?.isHeld === true)
    if (span.length > 0) delays[delay].add(sumPauses(pauses, span), isHeld)
  }
}

interface LoggedPauses extends Flow {
  /**
   * The logged pauses of the jobs that have exactly these steps, with one column for each step. One more column at the
   * end has each job's `lead`, which is how long the job had been running when the write that it waits for was
   * answered.
   */
  readonly columns: readonly Times[]
}

/**
 * Returns the sample jobs of a client. Each is a row with the pause before each step, followed by the job's `lead`. The
 * pauses are scaled to match `delays`, which come from all jobs that the client represents, even those with other
 * steps.
 */
export function drawRows(flow: LoggedPauses, delays: readonly Delays[], holding: Holding): readonly number[][] {
  const { steps, columns } = flow
  const jobs = columns[0]?.values.length ?? 0
  if (jobs === 0) return [[...steps.map(({ pause }: LoggedStep) => pause), 0]]
  const pooled = DELAYS.map(
    (delay) =>
      [
        delay,
        Times.pool(
          delays.map((own) => own[delay]),
          holding,
        ),
      ] as const,
  )
  const count = Math.min(ROWS_MAX, Math.max(jobs, ...pooled.map(([, times]) => times.length)))
  const readRow = (job: number): number[] => steps.map((_, at) => columns[at]?.values[job] || 0)
  const telling = DELAYS.map((delay) => findSpan(delay, flow, readRow(0))).find(({ length }) => length > 0) ?? []
  const keys = Float64Array.from({ length: jobs }, (_, job) => sumPauses(readRow(job), telling))
  const order = Uint32Array.from(keys.keys()).toSorted((a, b) => (keys[a] ?? 0) - (keys[b] ?? 0))
  const rows = Array.from({ length: count }, (_, nth) => {
    const job = findQuantile(order, nth, count)
    return [...readRow(job), columns.at(-1)?.values[job] ?? 0]
  })
  for (const [at, column] of columns.entries()) fitRows(rows, () => [at], Times.pool([column], holding))
  for (const [delay, times] of pooled.toReversed()) fitRows(rows, (row) => findSpan(delay, flow, row), times)
  return rows
}

/**
 * Returns the `nth` of `count` evenly spaced quantiles of a sorted list. The first is always the minimum, so that the
 * scenario includes the fastest job even if such jobs are rare.
 */
const findQuantile = (sorted: ArrayLike<number>, nth: number, count: number): number =>
  findPercentile(sorted, nth === 0 ? 0 : (100 * (nth + 0.5)) / count) ?? 0

/**
 * Scales the pauses that `findOwn` selects in each row, so that their sums have the same distribution as `times`. The
 * row with the smallest sum gets the smallest time, and so on, so that the rows still resemble real jobs.
 */
function fitRows(rows: readonly number[][], findOwn: (row: number[]) => readonly number[], times: Float64Array): void {
  if (times.length === 0) return
  const ranked = rows.map((row) => ({ row, span: findOwn(row), sum: sumPauses(row, findOwn(row)) }))
  for (const [nth, { row, span, sum }] of ranked.toSorted((a, b) => a.sum - b.sum).entries()) {
    const wanted = findQuantile(times, nth, rows.length)
    for (const at of span) row[at] = sum === 0 ? wanted / span.length : wanted * ((row[at] ?? 0) / sum)
  }
}
