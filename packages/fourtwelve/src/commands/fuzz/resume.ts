/** Decides whether `fuzz --save` keeps the seeds that an earlier release has run. */

import type { Part } from '../../shards/part.ts'

/**
 * Returns the result from which a search continues. `earlier` is the saved result, and `start` an empty one. The
 * `version` alone decides, so a release that changes the run of any seed must raise it.
 */
export function resume<P extends Part>(earlier: P | null, start: P, warn: (warning: string) => void): P {
  if (earlier === null || earlier.version === start.version) return earlier ?? start
  const consequence = earlier.finished ? ': name a new file to search again' : ', so its seeds are run again'
  warn(`is from an earlier release, whose results can differ from today's${consequence}`)
  return earlier.finished ? earlier : start
}
