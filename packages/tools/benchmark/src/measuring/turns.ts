/**
 * Measures several candidates in alternating rounds, so that a temporary slowdown of the machine affects all of them.
 */

/**
 * Measures each contestant once per round, and returns one list of results for each contestant. The order is reversed
 * in every other round, because whichever runs last benefits from warm caches.
 */
export async function takeTurns<Contestant, Result>(
  rounds: number,
  contestants: readonly Contestant[],
  measure: (contestant: Contestant) => Result | Promise<Result>,
): Promise<readonly (readonly Result[])[]> {
  const entries = contestants.map((contestant) => ({ contestant, results: new Array<Result>() }))
  for (let round = 0; round < rounds; round++)
    for (const { contestant, results } of round % 2 === 0 ? entries : entries.toReversed())
      results.push(await measure(contestant))
  return entries.map(({ results }) => results)
}
