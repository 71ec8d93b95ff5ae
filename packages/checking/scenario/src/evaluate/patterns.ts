/** Applies the regular expressions of `matches`. */

/** Returns whether the text matches the pattern, or null if finding that out takes too long. */
export type TestPattern = (pattern: string, text: string) => boolean | null

let test: TestPattern = (pattern, text) => new RegExp(pattern).test(text)

export const testPattern: TestPattern = (pattern, text) => test(pattern, text)

/** Replaces the test in this thread. Only a runtime can interrupt a pattern that backtracks, so it supplies its own. */
export function setPatternTest(own: TestPattern): void {
  test = own
}
