/**
 * Reads the lag trace files that a scenario or a configuration names. The scenario or configuration is not trusted,
 * because it may come from someone else.
 */

import { getOrCreate } from '@fourtwelve/protocol'
import type { ReadText, Trace, TraceSource } from '@fourtwelve/scenario'
import { realpathSync, statSync } from 'node:fs'
import { isAbsolute, relative, resolve, sep } from 'node:path'
import { describeFileKind } from './file-advice.ts'
import { recognizeText } from './file-kind.ts'
import { INPUT_BYTES_MAX, STAT_OPTIONS } from './read-file.ts'
import { parseTrace } from './trace-csv.ts'

/**
 * Caches what was read from each pipe. A pipe can be read only once, but a command may parse its input several times.
 */
const PIPES = new WeakMap<ReadText, Map<string, ReturnType<ReadText>>>()

function readOnce(path: string, readText: ReadText): ReturnType<ReadText> {
  const known = PIPES.get(readText) ?? new Map<string, ReturnType<ReadText>>()
  const read = known.get(path) ?? readText(path, INPUT_BYTES_MAX)
  PIPES.set(readText, known.set(path, read))
  return read
}

/**
 * Whether `text` contains the file name as a whole value, as in `/dev/stdin` or `{ dist: trace, file: /dev/stdin }`.
 */
const mentions = (text: string, file: string): boolean =>
  text.split(file).some((before, at, parts) => {
    const after = parts[at + 1]
    return after !== undefined && /(?:^|[\s:'"])$/.test(before) && /^(?:$|[\s,}'"])/.test(after)
  })

const NOT_NAMED = 'is a directory, a pipe or a device: name a CSV file, or name the pipe in --lag or --set'

/**
 * Returns a function that reads one column of a trace file, and caches the result. Paths are relative to `directory`.
 * Reading a pipe or a device may never end, so it is allowed only if its name is in `typed`: the text that the user
 * wrote on the command line, such as the values of `--set`.
 */
export function createTraceSource(directory: string, readText: ReadText, typed: readonly string[]): TraceSource {
  const traces = new Map<string, Trace>()
  const readTrace = (file: string, path: string, column: string): Trace => {
    const kind = classifyFile(directory, path)
    if (kind === 'special' && !typed.some((text) => mentions(text, file))) return { error: NOT_NAMED }
    const read = kind === 'special' ? readOnce(path, readText) : readText(path, INPUT_BYTES_MAX)
    if ('error' in read) return read
    const trace = parseTrace(read.text, column, kind === 'quotable')
    const mistaken = 'error' in trace ? recognizeText(read.text) : null
    return mistaken === null ? trace : { error: describeFileKind(mistaken, path) }
  }
  return (file, column) => {
    const path = resolve(directory, file)
    const key = JSON.stringify([path, column])
    return getOrCreate(traces, key, () => readTrace(file, path, column))
  }
}

/**
 * Classifies a trace file. It is `special` if it is not a regular file. It is `quotable`, which lets errors show its
 * content, only if it is a CSV or TSV file below `directory` and not hidden. Any other file is `private`, because a
 * scenario may be saved next to a secret such as `.vault-token`.
 */
function classifyFile(directory: string, path: string): 'quotable' | 'private' | 'special' {
  try {
    if (!statSync(path, STAT_OPTIONS).isFile()) return 'special'
    const below = relative(realpathSync(directory), realpathSync(path))
    const isVisible = !isAbsolute(below) && !below.split(sep).some((name) => name.startsWith('.'))
    return isVisible && /\.[ct]sv$/i.test(below) ? 'quotable' : 'private'
  } catch {
    // Ignore the error here, because reading the file will report it.
    return 'private'
  }
}
