/** The settings of V8 for threads that simulate. */

/** A run creates much garbage. With V8's default of 48 MB, garbage collection takes a sixth of the time. */
export const YOUNG_MB = 192

/**
 * This V8 flag limits inlining, on which V8 otherwise spends a third of a short comparison. A sweep of several minutes
 * is no slower with it.
 */
export const COMPILE_SOONER = '--max-inlined-bytecode-size-cumulative=60'
