/** Files, streams and signals of this machine. */

import { decodeLossily, describeExcess, dirError, INPUT_BYTES_MAX, readChunks, readTextFile } from '@fourtwelve/files'
import { UserError } from '@fourtwelve/text'
import { isatty } from 'node:tty'
import type { Machine, Output } from './io.ts'
import { createFile } from './result-file.ts'
import { InterruptedError, listenForSignals } from './signals.ts'
import { openStandardOutput } from './standard-output.ts'

export function nodeIo(): Machine {
  const { write, flush } = openStandardOutput()
  const interruption = new AbortController()
  let stopWatching: (() => void) | undefined
  // A closed terminal must not end a command that still has to clean up, such as `probe --write`.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined)
  return {
    stdout: { ...outputOf(process.stdout), write },
    flush,
    stderr: outputOf(process.stderr),
    readText: readTextFile,
    createFile,
    dirError,
    readChunks,
    async readInput() {
      const chunks: Buffer[] = []
      let length = 0
      for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
        length += chunk.length
        if (length > INPUT_BYTES_MAX) throw new UserError(`standard input ${describeExcess(INPUT_BYTES_MAX)}`)
        chunks.push(chunk)
      }
      return decodeLossily(Buffer.concat(chunks))
    },
    readInputChunks: () => process.stdin,
    untilSignal: (mayExit) => new Promise((resolve) => void listenForSignals(resolve, mayExit)),
    watchSignals() {
      stopWatching ??= listenForSignals(() => interruption.abort(new InterruptedError()))
      return interruption.signal
    },
    close: () => stopWatching?.(),
    ...(isatty(0) ? { ask } : {}),
    env: process.env,
    now: () => performance.now(),
  }
}

async function ask(question: string): Promise<string> {
  const lines = (await import('node:readline')).createInterface({ input: process.stdin })
  process.stderr.write(question)
  try {
    for await (const line of lines) return line
    return ''
  } finally {
    lines.close()
  }
}

const outputOf = (stream: NodeJS.WriteStream): Output => ({
  write: (text) => {
    stream.write(text)
  },
  isTerminal: stream.isTTY === true,
  columns: [Number(process.env['COLUMNS']), stream.columns].find(isWidth) ?? DEFAULT_COLUMNS,
})

/** The width without a terminal. It fits the pagers, tickets and CI logs in which such output is read. */
const DEFAULT_COLUMNS = 80
/** Some terminals report 0 columns. */
const COLUMNS_MIN = 20
const isWidth = (columns: number): boolean => Number.isInteger(columns) && columns >= COLUMNS_MIN
