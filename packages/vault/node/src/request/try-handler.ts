/** Runs a handler on a node that may not be allowed to write what the handler wants to write. */

import { ReadOnlyStorage, WriteOnStandby } from '../state/turn.ts'

/** Returns the result of `run`, or null if `run` tried to write on a standby. */
export function unlessWriting<Result>(run: () => Result): Result | null {
  try {
    return run()
  } catch (error) {
    if (error instanceof WriteOnStandby) return null
    throw error
  }
}

/** Returns the result of `run`, or null if `run` tried to write data that only the primary cluster may write. */
export function unlessReadOnly<Result>(run: () => Result): Result | null {
  try {
    return run()
  } catch (error) {
    if (error instanceof ReadOnlyStorage) return null
    throw error
  }
}
