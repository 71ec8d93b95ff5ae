/** Applies the regular expressions of `matches`. */

/** Returns whether the text matches the pattern, or null if finding that out takes too long. */
export type TestPattern = (pattern: string, text: string) => boolean | null

let test: TestPattern = (pattern, text) => new RegExp(pattern).test(text)

export const testPattern: TestPattern = (pattern, text) => test(pattern, text)

/**
 * Replaces the function that applies patterns in this thread. This package cannot interrupt a pattern that backtracks,
 * so a runtime supplies a function with a time limit.
 */
export function setPatternTest(own: TestPattern): void {
  test = own
}
