/** The context that every command receives. */

import type { Io } from './io.ts'

export interface CommandContext {
  readonly io: Io
  /** Sets the exit code: one of EXIT, except for `exec`, which ends with that of its command. */
  readonly finish: (code: number) => void
}
