/**
 * Defines a snippet that users paste. It has at most 76 columns and 15 lines, so that it fits into the output of
 * `compare`.
 */
export interface Snippet {
  /** Where to paste the snippet: the file or language, and the place in it. */
  readonly where: string
  readonly text: string
  /** What test/real/snippets runs the snippet with, as a phrase that follows the word "tested". */
  readonly tested: string
}
