/** Conditions as an arbitrary of the user's own fast-check, which is loaded only here. */

import type * as FastCheck from 'fast-check'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { Bounds, Conditions } from './conditions.ts'
import { draw, writeConditions } from './draw.ts'
import { REACHES, type Reach } from './reach.ts'
import { readBounds } from './read-bounds.ts'
import { shrink, type Shrunk } from './shrink.ts'

/**
 * A fast-check arbitrary of options for `simulate`: the lag of each standby, the node for each request, faults,
 * the delay of the health check, and the seed.
 * It shrinks toward no lag and no fault. Throws an Error with one line for each invalid bound.
 */
export function anyConditions(bounds: Bounds = {}): FastCheck.Arbitrary<Conditions> {
  const space = readBounds(bounds)
  const fc = loadFastCheck()
  const reach: Reach = { requests: space.requests, hasWarned: false }
  const toValue = (shrunk: Shrunk): FastCheck.Value<Conditions> => {
    const conditions = writeConditions(space, shrunk.drawn)
    if (space.faults.length > 0) REACHES.set(conditions.faults, reach)
    return new fc.Value(conditions, shrunk)
  }

  function* listSimpler(context: unknown): Generator<FastCheck.Value<Conditions>> {
    if (context !== undefined) for (const shrunk of shrink(space, context as Shrunk)) yield toValue(shrunk)
  }

  class AnyConditions extends fc.Arbitrary<Conditions> {
    /** By this, `simulate` notices an arbitrary that was spread into its options. */
    readonly drawsConditions = true

    generate(random: FastCheck.Random): FastCheck.Value<Conditions> {
      return toValue({ drawn: draw(space, (min, max) => random.nextInt(min, max)), step: 0 })
    }

    canShrinkWithoutContext(_value: unknown): _value is Conditions {
      return false
    }

    shrink(_: Conditions, context: unknown): FastCheck.Stream<FastCheck.Value<Conditions>> {
      const simpler = listSimpler(context)
      // Version 5 takes the iterator itself.
      return fc.Stream === undefined ? (simpler as never) : new fc.Stream(simpler)
    }
  }
  return new AnyConditions()
}

/** A linked package does not see the modules of the project, so the working directory comes second. */
function loadFastCheck(): typeof FastCheck {
  for (const from of [import.meta.url, join(process.cwd(), 'package.json')]) {
    try {
      return createRequire(from)('fast-check') as typeof FastCheck
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw error
    }
  }
  throw new Error('anyConditions: fast-check is not installed: run npm install --save-dev fast-check')
}
