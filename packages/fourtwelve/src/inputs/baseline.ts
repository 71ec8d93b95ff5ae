/** Defines the flags `--baseline` and `--tolerance` of `run` and `bench`. */

import { shellQuote, UserError } from '@fourtwelve/text'
import { FIGURES, type Figure, type Tolerances } from '@fourtwelve/verdict'
import { InvalidArgumentError, type Command } from 'commander'

/** One value of `--tolerance`. The figure is null if the value applies to all figures. */
interface Tolerance {
  readonly text: string
  readonly figure: Figure | null
  readonly share: number
}

export interface BaselineFlags {
  readonly baseline?: string
  readonly tolerance?: readonly Tolerance[]
}

const DEFAULT_TOLERANCE = 0.1
const ALL_FIGURES = Object.keys(FIGURES) as readonly Figure[]
const FIGURE_NAMES = ALL_FIGURES.map((figure) => FIGURES[figure].flag).join(', ')

export const addBaselineOptions = (command: Command): Command =>
  command
    .option('--baseline <file>', 'compare with an earlier file, directory or --json')
    .option(
      '--tolerance <percent>',
      `with --baseline: how much worse a figure may be (default: ${100 * DEFAULT_TOLERANCE}%); repeat it for single figures, as in p99=50% or forwarded=any: ${FIGURE_NAMES}`,
      readTolerance,
    )

/** Returns the words that a printed command needs to repeat the comparison. */
export const listBaselineFlags = ({ baseline, tolerance = [] }: BaselineFlags): readonly string[] => [
  ...(baseline === undefined ? [] : ['--baseline', shellQuote(baseline)]),
  ...tolerance.flatMap(({ text }) => ['--tolerance', text]),
]

function readTolerance(text: string, earlier: readonly Tolerance[] = []): readonly Tolerance[] {
  const [, name, value] = /^(?:([^=]*)=)?(\d{1,6}(?:\.\d+)?%|(?<==)any)$/.exec(text) ?? []
  if (value === undefined)
    throw new InvalidArgumentError('Use a percentage, for example 25%. For one figure, use p99=50% or forwarded=any.')
  const figure = name === undefined ? null : ALL_FIGURES.find((one) => FIGURES[one].flag === name)
  if (figure === undefined) throw new InvalidArgumentError(`Use one of these figures: ${FIGURE_NAMES}.`)
  return [...earlier, { text, figure, share: value === 'any' ? Infinity : Number.parseFloat(value) / 100 }]
}

/** Throws UserError for `--tolerance` without `--baseline`. */
export function readTolerances({ baseline, tolerance = [] }: BaselineFlags): Tolerances {
  if (baseline === undefined && tolerance.length > 0)
    throw new UserError('--tolerance is for --baseline: add that, or remove it')
  return {
    common: tolerance.findLast(({ figure }) => figure === null)?.share ?? DEFAULT_TOLERANCE,
    byFigure: Object.fromEntries(tolerance.flatMap(({ figure, share }) => (figure === null ? [] : [[figure, share]]))),
  }
}
