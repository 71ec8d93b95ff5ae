/** Defines the errors of a restore or promotion, which say whether the old data is still in use. */

const NOUNS = { promote: 'promotion', restore: 'restore' } as const
export type Replacement = keyof typeof NOUNS

const messageOf = (cause: unknown): string => (cause instanceof Error ? cause.message : String(cause))

/** The operation has failed before it changed any data, and the nodes keep running. */
export class NotReplacedError extends Error {
  constructor(replacement: Replacement, cause: unknown) {
    super(`the ${NOUNS[replacement]} failed, and the data is unchanged: ${messageOf(cause)}`, { cause })
  }
}

/** The operation has failed after the old data was given up. `isStaged` means that the new data is safe on the disk. */
export class UnfinishedError extends Error {
  constructor(replacement: Replacement, cause: unknown, isStaged: boolean) {
    const noun = NOUNS[replacement]
    const advice = isStaged ? `The next start completes the ${noun}` : 'Its temporary data is lost'
    super(
      `the ${noun} is unfinished, and the cluster serves no requests. ${advice}, so stop the cluster, fix this error, and start it again: ${messageOf(cause)}`,
      { cause },
    )
  }
}
