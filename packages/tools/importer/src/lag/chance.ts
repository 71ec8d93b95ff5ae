/** Calculates how likely it is that the standbys refused more requests than the active node by chance alone. */

export interface Share {
  readonly refused: number
  readonly requests: number
}

/**
 * Returns the one-sided p-value of Fisher's exact test. A small value means that the standbys refuse requests
 * significantly more often than the active node.
 */
export function findChance(active: Share, standbys: Share): number {
  const requests = active.requests + standbys.requests
  const refused = active.refused + standbys.refused
  const accepted = requests - refused
  // Each term is the hypergeometric probability that the active node has exactly `own` of the refusals.
  let logTerm =
    logChoose(refused, active.refused) +
    logChoose(accepted, active.requests - active.refused) -
    logChoose(requests, active.requests)
  let chance = 0
  for (let own = active.refused; own >= Math.max(0, active.requests - accepted); own -= 1) {
    chance += Math.exp(logTerm)
    logTerm += Math.log(
      (own * (accepted - active.requests + own)) / ((refused - own + 1) * (active.requests - own + 1)),
    )
  }
  return Math.min(1, chance)
}

function logChoose(all: number, chosen: number): number {
  let sum = 0
  for (let nth = 1; nth <= Math.min(chosen, all - chosen); nth += 1) sum += Math.log((all - nth + 1) / nth)
  return sum
}
