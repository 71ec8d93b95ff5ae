/** Compares the figures that two runs have measured, without simulating anything. */

import { compareSamples } from './compare-samples.ts'
import { describeMachine, type Side } from './comparison.ts'
import { isWorse, type FigureChange, type Tolerances } from './figures.ts'
import type { SavedSample } from './sample.ts'

const listClients = ({ samples }: Side<SavedSample>): readonly string[] =>
  [...samples.keys()].filter((one) => one !== null)

/** `partners` maps each client to its name in the baseline. Without it, clients are matched by their names. */
export function compareFigures(
  before: Side<SavedSample>,
  after: Side,
  tolerances: Tolerances,
  partners?: ReadonlyMap<string, string>,
): { readonly changes: readonly FigureChange[] } | { readonly why_not: string; readonly isNoise?: true } {
  const [savedOn, measuredOn] = [describeMachine(before.origin), describeMachine(after.origin)]
  if (savedOn !== measuredOn)
    return {
      why_not: `The baseline is from ${savedOn}, but this result is from ${measuredOn}. Measure both alike, or pass the earlier scenario file.`,
    }
  if (![...before.samples.values()].every(({ valid }) => valid))
    return { why_not: 'The figures of the baseline are not valid. Measure them again.', isNoise: true }
  if (![...after.samples.values()].every(({ valid }) => valid))
    return { why_not: 'The new figures are not valid.', isNoise: true }
  const compare = (client: string | null, earlier: string | null): readonly FigureChange[] => {
    const [from, to] = [before.samples.get(earlier), after.samples.get(client)]
    return from && to && from.jobs > 0 && to.jobs > 0 ? compareSamples(from, to, tolerances, client) : []
  }
  if (partners !== undefined) return { changes: [...partners].flatMap(([client, earlier]) => compare(client, earlier)) }

  const [earlier, names] = [listClients(before), listClients(after)]
  const isPartial = earlier.some((name) => before.samples.get(name)?.active_requests === undefined)
  // Release 2.0.0 saved only partial samples. If a client is split among several programs, its partial sample covers
  // only one of them, and so is not compared.
  const isSplit = after.definition?.scenario.clients.some(({ arrival }) => arrival.share !== undefined) === true
  const ofClients = isPartial && isSplit ? [] : names.flatMap((name) => compare(name, name))
  if (ofClients.length > 0 && !isPartial) return { changes: ofClients }
  // If a client was added or removed, a worse figure for all clients together counts as undecided, because that edit
  // may be the cause.
  const hasOtherClients = !isSplit && earlier.length > 0 && earlier.length !== names.length
  const ofAll = compare(null, null).map((change): FigureChange =>
    hasOtherClients && isWorse(change) ? { ...change, outcome: 'undecided' } : change,
  )
  return { changes: [...ofClients, ...ofAll] }
}
