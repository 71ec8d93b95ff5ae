/** Reads the trace files that a scenario or a configuration names. Either may come from a stranger. */

import type { ReadText, Trace, TraceSource } from '@fourtwelve/scenario'
import { realpathSync, statSync } from 'node:fs'
import { isAbsolute, relative, resolve, sep } from 'node:path'
import { describeFileKind, recognizeText } from './file-kind.ts'
import { INPUT_BYTES_MAX } from './read-file.ts'
import { parseTrace } from './trace-csv.ts'

/** Paths are relative to `directory`. A column is read once, however many links use it. */
export function createTraceSource(directory: string, readText: ReadText): TraceSource {
  const traces = new Map<string, Trace>()
  const readTrace = (path: string, column: string): Trace => {
    const kind = classifyFile(directory, path)
    if (kind === 'special') return { error: 'is a directory, a pipe or a device: name a CSV file' }
    const read = readText(path, INPUT_BYTES_MAX)
    if ('error' in read) return read
    const trace = parseTrace(read.text, column, kind === 'quotable')
    const mistaken = 'error' in trace ? recognizeText(read.text) : null
    return mistaken === null ? trace : { error: describeFileKind(mistaken, path) }
  }
  return (file, column) => {
    const path = resolve(directory, file)
    const key = JSON.stringify([path, column])
    const trace = traces.get(key) ?? readTrace(path, column)
    traces.set(key, trace)
    return trace
  }
}

/** Being below the directory is not enough to be quoted, because a scenario may be saved next to `.vault-token`. */
function classifyFile(directory: string, path: string): 'quotable' | 'private' | 'special' {
  try {
    if (!statSync(path).isFile()) return 'special'
    const below = relative(realpathSync(directory), realpathSync(path))
    const isVisible = !isAbsolute(below) && !below.split(sep).some((name) => name.startsWith('.'))
    return isVisible && /\.[ct]sv$/i.test(below) ? 'quotable' : 'private'
  } catch {
    // The attempt to read the file reports the reason.
    return 'private'
  }
}
