/** The settings of V8 for threads that simulate. */

import { setFlagsFromString } from 'node:v8'

const NODE_MAJOR = Number.parseInt(process.versions.node)

/** A run creates much garbage. With V8's default of 48 MB, garbage collection takes a sixth of the time. */
export const YOUNG_MB = 192

/**
 * Limits inlining, which saves a sixth of the time of a short comparison or search on Node.js 20. A sweep of several
 * minutes is no slower with the limit. On Node.js 26, it saves a little CPU time, but only in a comparison.
 */
export function limitInlining(work: 'comparison' | 'search'): void {
  if (work === 'comparison' || NODE_MAJOR < 26) setFlagsFromString('--max-inlined-bytecode-size-cumulative=60')
}

/**
 * Wraps `onProgress`, and limits V8's inlining at the second report of progress. V8 hardly optimizes work that ends
 * before that report, and changing a flag would invalidate the cached code of the files loaded later.
 */
export function tuneIfLong<Progress>(onProgress: (progress: Progress) => void): (progress: Progress) => void {
  let reports = 0
  return (progress) => {
    if (++reports === 2) limitInlining('search')
    onProgress(progress)
  }
}

/** Optimizes functions sooner, on an idle core, which saves a tenth of the time. Only Node.js 20 has this flag. */
export function compileEagerly(): void {
  if (NODE_MAJOR === 20) setFlagsFromString('--interrupt-budget=5000')
}
