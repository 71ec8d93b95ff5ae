/** Turns the outcome of a comparison with a baseline into findings. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { count, joinWords } from '@fourtwelve/text'
import type { Compared, ComparedFigures } from '../figures/comparison.ts'
import {
  nameFigure,
  findCounterpart,
  formatFigure,
  formatPercent,
  isOk,
  isWorse,
  type FigureChange,
} from '../figures/figures.ts'
import { JOBS_WANTED } from './simulate-both.ts'

/** A finding names up to this many figures, edits or clients. */
const NAMED_MAX = 4

function nameSome(texts: readonly string[]): readonly string[] {
  const rest = texts.length - (NAMED_MAX - 1)
  return texts.length <= NAMED_MAX ? texts : [...texts.slice(0, NAMED_MAX - 1), `${rest} more`]
}

/** Returns the outcome for a file that was not compared. Pass `note` as the severity if the file is merely new. */
export const skipComparison = (why_not: string, severity: 'note' | 'inconclusive' = 'inconclusive'): Compared => ({
  comparison: { why_not },
  findings: listFindings('not-compared', severity, `Not compared: ${why_not}`),
})

/** Returns words such as `by over 10%`, which follow "worse than the baseline" in a finding. */
export const describeTolerance = ({ tolerance, tolerances }: ComparedFigures): string =>
  Object.keys(tolerances).length === 0 ? `by over ${formatPercent(tolerance)}` : 'by more than --tolerance allows'

export const listEditFindings = (edits: readonly string[]): readonly Finding[] =>
  listFindings(
    'scenario-changed',
    'note',
    edits.length === 0 ? null : `Changed since the baseline: ${nameSome(edits).join('; ')}.`,
  )

/** Lists the findings of a comparison. `advice` tells the user how to get a decision on a figure that is undecided. */
export function listChangeFindings(comparison: ComparedFigures, advice: string): readonly Finding[] {
  const { changes, simulated_changes: simulated = [], simulation } = comparison
  const hasClients = new Set([...changes, ...simulated].map(({ client }) => client)).size > 1
  const name = (change: FigureChange): string => {
    const client = hasClients ? ` of ${change.client ?? 'all clients'}` : ''
    return `${simulated.includes(change) ? 'simulated ' : ''}${nameFigure(change)}${client}`
  }
  const describe = (change: FigureChange): string =>
    `${name(change)} (${formatFigure(change.figure, change.before)} to ${formatFigure(change.figure, change.after)})`
  const list = (texts: readonly string[]): string => joinWords(nameSome(texts))
  const further = simulated.filter((change) => findCounterpart(change, changes)?.outcome !== 'worse')
  const worse = [...changes, ...further].filter(isWorse)
  if (worse.length > 0) {
    // The text names the tolerance only if all figures exceed it. A share of harmed jobs can count as worse within the
    // tolerance, if few jobs remain unharmed.
    const isBeyond = worse.every(
      ({ before, after }) => (after ?? Infinity) > (before ?? 0) * (1 + comparison.tolerance),
    )
    const text = `Worse than the baseline${isBeyond ? ` ${describeTolerance(comparison)}` : ''}: ${list(worse.map(describe))}.`
    return listFindings('worse-than-baseline', 'threshold-missed', text)
  }
  const open = changes.filter((change) => !isOk(change))
  // If a live figure is undecided, the same figure from the simulations decides in its place.
  const noisy = open.filter((change) => findCounterpart(change, simulated)?.outcome === 'ok')
  const undecided = [
    ...open.filter((change) => !findCounterpart(change, simulated)),
    ...further.filter((one) => !isOk(one)),
  ]
  const few = Object.entries(simulation?.jobs ?? {}).flatMap(([client, jobs]) =>
    jobs < JOBS_WANTED ? `${count(jobs, 'job')} of ${client}` : [],
  )
  const listIfAny = (
    [code, severity]: readonly [string, Finding['severity']],
    texts: readonly string[],
    write: (joined: string) => string,
  ): readonly Finding[] => listFindings(code, severity, texts.length === 0 ? null : write(list(texts)))
  return [
    ...listIfAny(
      ['undecided-change', 'inconclusive'],
      undecided.map((change) => (change.invalid === undefined ? describe(change) : `${name(change)} (invalid)`)),
      (figures) => `Chance may explain what is worse than the baseline: ${figures}. ${advice}`,
    ),
    ...listIfAny(
      ['undecided-change', 'note'],
      noisy.map((change) => `${name(change)}${change.invalid === undefined ? '' : ' (invalid)'}`),
      (figures) => `The noise of the machine leaves undecided: ${figures}. The simulation is no worse.`,
    ),
    ...listIfAny(['few-jobs', 'note'], few, (jobs) => `The budget of events allowed only ${jobs} to be compared.`),
  ]
}
