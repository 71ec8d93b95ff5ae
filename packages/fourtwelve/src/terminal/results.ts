/**
 * Opens, completes and gives up the result files of one command.
 *
 * Invariants:
 * - A file that cannot be written never stops the command, so its output and its other files have the real result.
 *   `end` returns the errors, and the command then exits with 4.
 * - A file that the command has not closed is given up, so an earlier file at its path remains.
 */

import { UserError } from '@fourtwelve/text'
import type { IfExists, Machine, Results, TextSink } from './io.ts'

type OpenFile = ReturnType<Results['open']>

export function trackResults({ createFile }: Machine): Results & { end(): readonly string[] } {
  const problems = new Map<string, string>()
  const unfinished = new Set<TextSink>()
  const attempt = (path: string, write: () => void): string | null => {
    try {
      write()
      problems.delete(path)
      return null
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      problems.set(path, error.message)
      return error.message
    }
  }
  const create = (path: string, ifExists: IfExists): OpenFile => {
    const sink = createFile(path, ifExists)
    unfinished.add(sink)
    return {
      write: (part) => sink.write(part),
      close() {
        sink.close()
        unfinished.delete(sink)
      },
    }
  }
  return {
    attempt,
    write: (path, text, ifExists = 'replace') =>
      attempt(path, () => {
        const sink = create(path, ifExists)
        sink.write(text)
        sink.close()
      }),
    open(path) {
      let sink: OpenFile | undefined
      let problem = attempt(path, () => void (sink = create(path, 'replace')))
      return {
        write: (part) => void (problem ??= attempt(path, () => sink?.write(part))),
        close: () => void (problem ??= attempt(path, () => sink?.close())),
      }
    },
    end() {
      for (const sink of unfinished) sink.discard()
      return [...problems.values()]
    },
  }
}
