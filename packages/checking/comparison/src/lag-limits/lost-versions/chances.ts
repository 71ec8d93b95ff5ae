/** Computes how likely a number of writes is. */

import { sum } from '@fourtwelve/protocol'

/** The distribution for a higher mean is scaled up from that for MEAN_MAX, which overestimates its peaks. */
const MEAN_MAX = 500
/** Counts are rounded up so that a sum has at most about this many different values. */
const VALUES_MAX = 1_000

/** Lists the possible values of a random count, each with its probability. */
export type Chances = readonly (readonly [count: number, chance: number])[]

/** Returns the Poisson distribution with this mean. */
export function countRandomEvents(mean: number): Chances {
  const scale = Math.max(1, mean / MEAN_MAX)
  let weight = 1
  const weights = Array.from({ length: 2 * MEAN_MAX }, (_, count) => (weight *= count === 0 ? 1 : mean / scale / count))
  // The sum of the weights stands in for `Math.exp(mean)`, whose result can differ between machines.
  const total = sum(weights)
  return weights.map((one, count) => [count * scale, one / total])
}

/** Returns how many evenly spaced events fall into a period that begins at a random time. */
export const countEvenEvents = (mean: number): Chances => [
  [Math.floor(mean), 1 - (mean % 1)],
  [Math.floor(mean) + 1, mean % 1],
]

/** Returns the probability that independent counts add up to at least `least`. */
export function findChanceOfSum(counts: readonly Chances[], least: number): number {
  const unit = Math.ceil(least / VALUES_MAX)
  let sums = new Map([[0, 1]])
  for (const chances of counts) {
    const next = new Map<number, number>()
    for (const [before, chanceBefore] of sums)
      for (const [count, chance] of chances) {
        const after = Math.min(least, before + unit * Math.ceil(count / unit))
        next.set(after, (next.get(after) ?? 0) + chanceBefore * chance)
      }
    sums = next
  }
  return sums.get(least) ?? 0
}
