/** Two contestants that take turns, so that a slow moment of the machine meets both. */

import { median } from './result.ts'
import { spreadOf, type Row } from './row.ts'

export type Pair = readonly [own: number, rival: number]
type Measure = () => number | Promise<number>

/** They also take turns in going first, because the second one finds the caches warm. */
export async function playPairs(rounds: number, own: Measure, rival: Measure): Promise<readonly Pair[]> {
  const pairs: Pair[] = []
  for (let round = 0; round < rounds; round++) {
    if (round % 2 === 0) pairs.push([await own(), await rival()])
    else {
      const first = await rival()
      pairs.push([await own(), first])
    }
  }
  return pairs
}

export const figuresOf = (pairs: readonly Pair[]): Pick<Row, 'value' | 'rival' | 'ratio'> => ({
  value: median(pairs.map(([own]) => own)),
  rival: median(pairs.map(([, rival]) => rival)),
  ratio: spreadOf(pairs.map(([own, rival]) => own / rival)),
})

/** In milliseconds. */
export async function timeOf(work: () => unknown): Promise<number> {
  const began = performance.now()
  await work()
  return performance.now() - began
}
