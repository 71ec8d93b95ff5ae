/**
 * Provides `anyConditions`, a fast-check arbitrary that generates options for `simulate`. This is the only file that
 * loads fast-check, and it uses the copy that the user has installed.
 */

import type * as FastCheck from 'fast-check'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { Bounds, Conditions } from './conditions.ts'
import { draw, writeConditions } from './draw.ts'
import { readBounds } from './read-bounds.ts'
import { shrink, type Shrunk } from './shrink.ts'

/**
 * Returns a fast-check arbitrary that generates options for `simulate`: the lag of each standby, the node for each
 * request, faults, the delay of the health check, and the seed. A counterexample shrinks toward no lag and no faults.
 *
 * Throws an Error with one line for each invalid bound.
 */
export function anyConditions(bounds: Bounds = {}): FastCheck.Arbitrary<Conditions> {
  const space = readBounds(bounds)
  const fc = loadFastCheck()
  const toValue = (shrunk: Shrunk): FastCheck.Value<Conditions> =>
    new fc.Value(writeConditions(space, shrunk.drawn), shrunk)

  function* listSimpler(context: unknown): Generator<FastCheck.Value<Conditions>> {
    if (context !== undefined) for (const shrunk of shrink(space, context as Shrunk)) yield toValue(shrunk)
  }

  class AnyConditions extends fc.Arbitrary<Conditions> {
    /** A marker by which `simulate` detects that it was given the arbitrary itself instead of a generated value. */
    readonly drawsConditions = true

    generate(random: FastCheck.Random): FastCheck.Value<Conditions> {
      return toValue({ drawn: draw(space, (min, max) => random.nextInt(min, max)), step: 0 })
    }

    canShrinkWithoutContext(_value: unknown): _value is Conditions {
      return false
    }

    shrink(_: Conditions, context: unknown): FastCheck.Stream<FastCheck.Value<Conditions>> {
      const simpler = listSimpler(context)
      // fast-check 5 has no `Stream` class, and expects a plain iterator.
      return fc.Stream === undefined ? (simpler as never) : new fc.Stream(simpler)
    }
  }
  return new AnyConditions()
}

/**
 * Loads the user's fast-check. It is resolved from this package first and then from the working directory, because a
 * package installed with `npm link` cannot see the project's modules.
 */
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
