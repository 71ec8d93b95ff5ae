/** Compares the rows of `run` or `bench` with those of a saved result, and turns the changes into findings. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { formatMeasuredTime } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { compareSamples, FIGURES, type FigureChange } from './compare-samples.ts'
import type { Sample } from './sample.ts'

/** Says what has measured a result. Only live figures have a date and a machine. */
export interface Origin {
  readonly version: string
  /** The fixed job of `bench` has no seed. */
  readonly seed: number | null
  readonly date?: string | undefined
  readonly machine?: { readonly cpu: string; readonly cores: number; readonly platform: string } | undefined
}

/** A row is one file of `run`, or one row of `bench`. */
export interface SampledRow {
  /** The keys identify the row, from the most to the least important. */
  readonly keys: readonly (string | number | null)[]
  readonly origin: Origin
  readonly sample: Sample
  /** A row of `bench` also has the sample of its simulation, which no machine disturbs. */
  readonly simulated_sample?: Sample | null | undefined
  /** Returns whether other seeds give the same sample, so that chance explains no change. */
  readonly isSteady?: () => boolean
}

export interface Baseline {
  readonly path: string
  /** The rows are null if the release that saved the file wrote no samples. */
  readonly rows: readonly SampledRow[] | null
  readonly tolerance: number
}

export type BaselineComparison =
  | { readonly origin: Origin; readonly tolerance: number; readonly changes: readonly FigureChange[] }
  /** `why_not` has whole sentences. */
  | { readonly why_not: string }

export const describeMachine = ({ machine }: Origin): string =>
  machine === undefined ? 'a simulation' : `${machine.cpu}, ${machine.cores} cores, ${machine.platform}`

/**
 * Compares a row with the saved row that has its keys. A key is ignored if it has only one value in both results, so
 * that a pull request may change it. `isVaried` says whether the new result has several values for a key.
 */
export function compareWithBaseline(
  { path, rows, tolerance }: Baseline,
  { keys, origin, sample, simulated_sample: simulated, isSteady }: SampledRow,
  isVaried: (key: number) => boolean,
): BaselineComparison {
  if (rows === null) return { why_not: `${path} has no samples, because an older release saved it. Save it again.` }
  let matches = rows
  for (const [at, key] of keys.entries())
    if (isVaried(at) || matches.some((row) => row.keys[at] !== matches[0]?.keys[at]))
      matches = matches.filter((row) => row.keys[at] === key)
  const [saved] = matches
  if (saved === undefined) return { why_not: `${path} has no such row. Save it with the same files and flags.` }
  const [savedOn, measuredOn] = [describeMachine(saved.origin), describeMachine(origin)]
  if (savedOn !== measuredOn)
    return { why_not: `${path} is from ${savedOn}, but this result is from ${measuredOn}. Measure both alike.` }
  if (sample.jobs === 0 || saved.sample.jobs === 0) return { why_not: 'Both results need `clients` that run jobs.' }
  if (!saved.sample.valid) return { why_not: `The figures in ${path} are not valid. Save it again.` }
  if (!sample.valid) return { why_not: 'The new figures are not valid.' }
  const inSimulation =
    saved.simulated_sample?.valid && simulated?.valid
      ? compareSamples(saved.simulated_sample, simulated, tolerance)
      : []
  const invalid = [saved.sample, sample].flatMap((one) => one.invalid_percentiles.map((at) => `job_time_p${at}_ms`))
  const measured = compareSamples(saved.sample, sample, tolerance)
  const isCertain = measured.some(({ outcome }) => outcome === 'undecided') && isSteady?.() === true
  const changes = measured.map((change, at): FigureChange => {
    if (invalid.includes(change.figure)) return { ...change, outcome: 'undecided' }
    // Noise does not explain a change that the simulations show too.
    return change.outcome === 'undecided' && (isCertain || inSimulation[at]?.outcome === 'worse')
      ? { ...change, outcome: 'worse' }
      : change
  })
  return { origin: saved.origin, tolerance, changes }
}

export const isCompared = (comparison: BaselineComparison): boolean => 'changes' in comparison

export const formatPercent = (share: number): string => `${Number((100 * share).toPrecision(3))}%`

export function formatFigure(figure: FigureChange['figure'], value: number | null): string {
  if (value === null) return 'never'
  if (figure.endsWith('_ms')) return formatMeasuredTime(Number((1000 * value).toPrecision(3)))
  return figure.endsWith('_share') ? formatPercent(value) : `${Number(value.toPrecision(3))}/job`
}

/** A row that was not compared prevents a pass only if `hasOthers` is false, which means that no other row was. */
export function listBaselineFindings(comparison: BaselineComparison, hasOthers: boolean): readonly Finding[] {
  if ('why_not' in comparison)
    return listFindings('not-compared', hasOthers ? 'note' : 'inconclusive', `Not compared: ${comparison.why_not}`)
  const { changes, tolerance } = comparison
  const worse = changes.flatMap(({ figure, before, after, outcome }) =>
    outcome === 'worse' ? `${FIGURES[figure]} (${formatFigure(figure, before)} to ${formatFigure(figure, after)})` : [],
  )
  const undecided = changes.flatMap(({ figure, outcome }) => (outcome === 'undecided' ? FIGURES[figure] : []))
  const failure = `Worse than the baseline by over ${formatPercent(tolerance)}: ${joinWords(worse)}.`
  const doubt = `Chance or noise leaves undecided: ${joinWords(undecided)}. More jobs with the same seed may decide.`
  return [
    ...listFindings('worse-than-baseline', 'threshold-missed', worse.length === 0 ? null : failure),
    ...listFindings('undecided-change', 'note', undecided.length === 0 ? null : doubt),
  ]
}
