/** Random sequences. The first ones draw every registered operation once; the others are of one area, or of two. */

import * as fc from 'fast-check'
import type { Area } from './areas/area.ts'
import { drawOperation } from './registered-steps.ts'
import { operationsOf } from './registry.ts'
import type { Sequence, Step } from './sequence.ts'

const STEPS_MAX = 24
/** A sequence ends where only one server succeeds, and a deletion leaves less to work with, so legs are short. */
const TOUR_STEPS_MAX = 8

/** An area has its own seed, so that a change of another area leaves its requests as they are. */
function sample<T>(arbitrary: fc.Arbitrary<T>, seed: number, name: string): T {
  const mixed = [...Buffer.from(name)].reduce((hash, byte) => (Math.imul(hash, 31) + byte) | 0, seed)
  return fc.sample(fc.noBias(arbitrary), { seed: mixed, numRuns: 1 })[0] as T
}

export function drawTour(area: Area, seed: number): readonly Sequence[] {
  const isDeletion = ({ request }: Step): number => Number(request.method === 'DELETE')
  const steps = operationsOf(area).map((operation) => sample(drawOperation(operation, area), seed, operation.name))
  return Array.from({ length: Math.ceil(steps.length / TOUR_STEPS_MAX) }, (_, leg) => [
    ...area.opening,
    ...steps.slice(leg * TOUR_STEPS_MAX, (leg + 1) * TOUR_STEPS_MAX).sort((a, b) => isDeletion(a) - isDeletion(b)),
  ])
}

export function* drawSequences(areas: readonly Area[], seed: number): Generator<Sequence> {
  for (const area of areas) yield* drawTour(area, seed)
  const steps = new Map(areas.map((area) => [area, stepsOf(area)]))
  for (let round = 0; ; round++)
    for (const [at, area] of areas.entries()) {
      const other = round % 4 === 3 ? areas[(at + 1 + seed + (round >> 2)) % areas.length] : undefined
      const some = [...new Set([area, other ?? area])]
      const any = fc.oneof(...some.map((one) => steps.get(one) ?? one.steps))
      const parts = fc.tuple(
        openingOf(some.flatMap(({ opening }) => opening)),
        fc.array(any, { minLength: 4, maxLength: STEPS_MAX, size: 'max' }),
      )
      yield sample(parts, seed, `${area.name} ${round} ${seed}`).flat()
    }
}

function stepsOf(area: Area): fc.Arbitrary<Step> {
  const registered = operationsOf(area).map((operation) => drawOperation(operation, area))
  if (registered.length === 0) return area.steps
  return fc.oneof({ weight: 3, arbitrary: area.steps }, { weight: 1, arbitrary: fc.oneof(...registered) })
}

/** Rarely without one of its steps. */
const openingOf = (steps: Sequence): fc.Arbitrary<Sequence> =>
  fc
    .tuple(...steps.map((one) => fc.option(fc.constant(one), { freq: 20 })))
    .map((some) => some.filter((one): one is Step => one !== null))
