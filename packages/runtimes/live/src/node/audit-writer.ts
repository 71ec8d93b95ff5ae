/**
 * Writes the audit logs of a node. Every node of the cluster appends to the same file, because they share a machine. A
 * file that cannot be written is reported once, until a write to it succeeds again. In Vault, it blocks all requests.
 */

import { showControlCharacters } from '@fourtwelve/text'
import { resolve } from 'node:path'
import { appendToAuditFile, resolveLogBelow } from './audit-file.ts'

interface AuditLine {
  /** A file path, `stdout` or `discard`. */
  readonly file: string
  /** Permissions of a new file. */
  readonly mode: number
  readonly line: string
}

export interface AuditWriter {
  /**
   * Creates the file if it is missing, and returns null or an error message. A path outside the allowed directory is
   * ignored.
   */
  readonly prepare: (target: Omit<AuditLine, 'line'>) => string | null
  append(line: AuditLine): void
}

/** The paths that mean a stream, or null to discard. Containers often use `/dev/stdout` instead of Vault's `stdout`. */
const STREAMS: ReadonlyMap<string, 'stdout' | 'stderr' | null> = new Map([
  ['discard', null],
  ['/dev/null', null],
  ['stdout', 'stdout'],
  ['/dev/stdout', 'stdout'],
  ['/dev/stderr', 'stderr'],
])

const OUTSIDE = 'a scenario logs only below the working directory, to a visible file such as audit.log'

/** If `directory` is given, the writer refuses log files outside of it. */
export function createAuditWriter(directory?: string): AuditWriter {
  const failed = new Set<string>()

  function write({ file, mode, line }: AuditLine): string | null {
    const stream = STREAMS.get(file.toLowerCase())
    if (stream !== undefined) {
      if (stream !== null) process[stream].write(showControlCharacters(line))
      return null
    }
    try {
      const path = directory === undefined ? resolve(file) : resolveLogBelow(directory, file)
      if (path === null) return OUTSIDE
      appendToAuditFile(path, mode, line)
      return null
    } catch (error) {
      return error instanceof Error ? error.message : String(error)
    }
  }

  return {
    prepare(target) {
      const why = write({ ...target, line: '' })
      // A path outside the directory is no error here. A simulation accepts a real server's path and writes nothing, so
      // a live run does the same.
      return why === null || why === OUTSIDE ? null : describeFailure(target.file, why)
    },
    append(line) {
      const why = write(line)
      if (why === null) return void failed.delete(line.file)
      if (failed.has(line.file)) return
      failed.add(line.file)
      process.stderr.write(showControlCharacters(`fourtwelve: ${describeFailure(line.file, why)}\n`))
    },
  }
}

const describeFailure = (file: string, why: string): string => `cannot write the audit log ${file}: ${why}`
