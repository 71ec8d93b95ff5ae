/**
 * Defines a snippet that users paste. It has at most 76 columns and 15 lines, so that it fits into the output of
 * `compare`.
 */
export interface Snippet {
  /** Where to paste the snippet: the file or language, and the place in it. */
  readonly where: string
  readonly text: string
  /** What test/snippets runs the snippet with, as a phrase that follows the word "tested". */
  readonly tested: string
}

/** The comment in all code that keeps an index. Separate programs still miss each other's writes with such code. */
export const ONE_PROCESS = 'This code keeps the index only within one process, not between programs.'

/** The comment in each configuration that makes an Agent or a Proxy keep the index. */
export const ONE_SIDECAR = 'The index is kept only within one process, not between Agents or Proxies.'
