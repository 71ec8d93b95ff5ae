/** Contestants that take turns, so that a slow moment of the machine meets all of them. */

/** Returns the results of each contestant. The order turns around in each round, because the last finds caches warm. */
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
