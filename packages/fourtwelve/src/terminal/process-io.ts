/** Files, streams and signals of this machine. */

import {
  UserError,
  dirError,
  createDir,
  INPUT_BYTES_MAX,
  decodeText,
  describeExcess,
  readChunks,
  readTextFile,
  systemError,
} from '@fourtwelve/files'
import { closeSync, fstatSync, openSync, rmSync, writeSync } from 'node:fs'
import { dirname } from 'node:path'
import { isatty } from 'node:tty'
import { EXIT } from './exit-codes.ts'
import type { Output, Io, TextSink } from './io.ts'

export function nodeIo(): Io {
  // `fourtwelve run ... | head` closes the pipe early, which is not an error.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
    process.exit()
  })
  // A closed terminal must not end a command that still has to clean up, such as `probe --write`.
  process.stderr.on('error', () => undefined)
  return {
    stdout: outputOf(process.stdout),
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
      return decodeText(Buffer.concat(chunks))
    },
    readInputChunks: () => process.stdin,
    untilSignal,
    ...(isatty(0) ? { ask } : {}),
    env: process.env,
    now: () => performance.now(),
  }
}

/** Read at the start, because it is another process after the parent has ended. */
const PARENT = process.ppid
const PARENT_CHECK_MS = 200

/** Whether npx or npm has started this command. They end at a signal, and do not wait until the command has. */
const isStartedByNpm = (): boolean => process.env['npm_lifecycle_script']?.includes('fourtwelve') === true

/** A terminal and its shell may both forward one Ctrl-C. Signals within this time count as one. */
const SAME_SIGNAL_MS = 1_000

function untilSignal(mayExit: () => boolean = () => true): Promise<NodeJS.Signals> {
  return new Promise((resolve) => {
    let first: number | null = null
    const onSignal = (signal: NodeJS.Signals): void => {
      const now = performance.now()
      first ??= now
      if (now - first > SAME_SIGNAL_MS) {
        if (mayExit()) process.exit(EXIT.interrupted)
        first = now
      }
      resolve(signal)
    }
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, onSignal)
    if (!isStartedByNpm()) return
    const timer = setInterval(() => {
      if (process.ppid === PARENT) return
      clearInterval(timer)
      resolve('SIGTERM')
    }, PARENT_CHECK_MS).unref()
  })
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

/** People read files and pipes in pagers, tickets and the logs of CI. */
const DEFAULT_COLUMNS = 80
/** Some terminals report 0 columns. */
const COLUMNS_MIN = 20
const isWidth = (columns: number): boolean => Number.isInteger(columns) && columns >= COLUMNS_MIN

/** Writes are buffered, because a history has millions of short lines. In UTF-16 units or bytes. */
const BUFFER_LENGTH = 65_536

function createFile(path: string, ifExists: 'replace' | 'refuse'): TextSink {
  const directory = dirname(path)
  const problem = createDir(directory, 0o777)
  if (problem !== null) throw new UserError(`${path} cannot be written: ${directory} ${problem}`)
  let file: number
  try {
    file = openSync(path, ifExists === 'replace' ? 'w' : 'wx')
  } catch (error) {
    throw new UserError(`${path} cannot be written: ${systemError(error)}`)
  }
  let buffer = ''
  let parts: Uint8Array[] = []
  let partsLength = 0
  const put = (bytes: Uint8Array): void => {
    try {
      for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at)
    } catch (error) {
      throw new UserError(`${path} cannot be written: ${systemError(error)}`)
    }
  }
  const flush = (): void => {
    const [text, bytes] = [Buffer.from(buffer, 'utf8'), Buffer.concat(parts)]
    buffer = ''
    parts = []
    partsLength = 0
    put(text)
    put(bytes)
  }
  return {
    write(part) {
      if (typeof part === 'string') {
        // Keep the order of text and bytes.
        if (parts.length > 0) flush()
        buffer += part
      } else {
        if (buffer !== '') flush()
        parts.push(part)
        partsLength += part.length
      }
      if (buffer.length + partsLength >= BUFFER_LENGTH) flush()
    },
    close() {
      flush()
      closeSync(file)
    },
    discard() {
      // Do not delete a device or a pipe.
      const isFile = fstatSync(file).isFile()
      closeSync(file)
      if (isFile) rmSync(path, { force: true })
    },
  }
}
