/** The input and output of commands: files, streams, environment, clock and signals. */

import type { ReadText } from '@fourtwelve/scenario'

export interface Output {
  write(text: string): void
  /** What must begin a control sequence for `write` to let it through. Default: ESC and `[`. */
  readonly controlPrefix?: string
  readonly isTerminal: boolean
  /** The variable COLUMNS, or the width of the terminal, or 80. */
  readonly columns: number
}

export interface TextSink {
  /** Text is written as UTF-8. */
  write(part: string | Uint8Array): void
  /** Finishes the file. A regular file appears at its path only now, and not at all if a write has failed. */
  close(): void
  /**
   * Abandons the file unless it is already closed, so that any earlier file at its path remains. A device or a pipe is
   * only closed.
   */
  discard(): void
}

export type IfExists = 'replace' | 'refuse'

/**
 * Writes the result files of a command. No method throws UserError. After an error, the command goes on, and finally
 * exits with 4.
 */
export interface Results {
  /** Writes a whole file. Returns null, or why the file could not be written. */
  write(path: string, text: string, ifExists?: IfExists): string | null
  /** Opens a file that is too large to keep in memory. The path stays as it was until the file is closed. */
  open(path: string): Omit<TextSink, 'discard'>
  /**
   * Calls a function that writes the path and may throw UserError. Returns null, or why the file could not be written.
   * Only the last attempt for a path counts.
   */
  attempt(path: string, write: () => void): string | null
}

/** The input and output of a command. `createFile` is left out, so that commands write files only through `results`. */
export interface Io extends Omit<Machine, 'createFile'> {
  readonly results: Results
}

export interface Machine {
  readonly stdout: Output
  readonly stderr: Output
  /**
   * Waits until standard output is written, and says whether it still has a reader. Rejects with UserError, once, if it
   * has failed for another reason.
   */
  readonly flush?: () => Promise<'open' | 'closed'>
  /** The path is relative to the working directory. */
  readonly readText: ReadText
  /** Creates a file and its parent directories. Throws UserError if that fails, or if it exists with `refuse`. */
  readonly createFile: (path: string, ifExists: IfExists) => TextSink
  /**
   * Returns null if files can be written in a directory, which need not exist yet, or else an error to follow its path.
   */
  dirError(path: string): string | null
  /** Reads a file of any size. Throws UserError if it cannot be read. */
  readChunks(path: string): Iterable<Uint8Array>
  /** Reads standard input to its end. Throws UserError if it is too large. */
  readonly readInput: () => Promise<string>
  /** Reads standard input of any size. */
  readInputChunks(): AsyncIterable<Uint8Array>
  readonly env: Readonly<Record<string, string | undefined>>
  /**
   * Resolves at SIGINT, SIGTERM, SIGHUP or SIGQUIT, and with SIGTERM when the npx or npm that started this command has
   * ended. Another signal at least a second later exits at once, unless `mayExit` returns false.
   */
  readonly untilSignal: (mayExit?: () => boolean) => Promise<NodeJS.Signals>
  /**
   * Returns a signal that aborts with InterruptedError when `untilSignal` would resolve. Use it in commands that have
   * no partial result.
   */
  readonly watchSignals?: () => AbortSignal
  /** Ends `watchSignals`, so that a signal can end a command that only waits for the reader of its output. */
  readonly close?: () => void
  /** Prints a question to standard error, and reads a line. Absent unless standard input is a terminal. */
  readonly ask?: (question: string) => Promise<string>
  /** Returns the time of a monotonic clock, in milliseconds. */
  now(): number
}
