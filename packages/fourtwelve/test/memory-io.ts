/** A fake Io: files and streams in memory. */

import { UserError } from '@fourtwelve/text'
import { main, type Machine } from 'fourtwelve/commands'

export interface MemoryIo extends Machine {
  readonly files: Map<string, string>
  out(): string
  err(): string
}

interface MemoryOptions {
  readonly files?: Readonly<Record<string, string>>
  readonly input?: string
  readonly env?: Machine['env']
  readonly isTerminal?: boolean
}

export function memoryIo({ files = {}, input = '', env = {}, isTerminal = false }: MemoryOptions = {}): MemoryIo {
  const stored = new Map(Object.entries(files))
  let [out, err] = ['', '']
  // Wider than a real pipe, so that tests find whole sentences. See terminal-width.slow.test.ts.
  const columns = Number(env['COLUMNS'] ?? (isTerminal ? 80 : 100))
  return {
    files: stored,
    out: () => out,
    err: () => err,
    stdout: { write: (text) => void (out += text), isTerminal, columns },
    stderr: { write: (text) => void (err += text), isTerminal, columns },
    readText(path) {
      const text = stored.get(path)
      return text === undefined ? { error: 'no such file or directory' } : { text }
    },
    createFile(path) {
      let text = ''
      return {
        // Bytes are stored as Latin-1 characters.
        write: (part) => void (text += typeof part === 'string' ? part : Buffer.from(part).toString('latin1')),
        close: () => void stored.set(path, text),
        discard: () => undefined,
      }
    },
    dirError: () => null,
    *readChunks(path) {
      const text = stored.get(path)
      if (text === undefined) throw new UserError(`${path} cannot be read: no such file or directory`)
      const bytes = Buffer.from(text, path.endsWith('.msgpack') ? 'latin1' : 'utf8')
      // Small chunks, so that records are split between them.
      for (let at = 0; at < bytes.length; at += 1000) yield bytes.subarray(at, at + 1000)
    },
    readInput: () => Promise.resolve(input),
    async *readInputChunks() {
      yield await Promise.resolve(Buffer.from(input))
    },
    untilSignal: () => Promise.resolve('SIGINT'),
    env,
    now: () => 0,
  }
}

export interface Ended {
  readonly code: number
  readonly out: string
  readonly err: string
  readonly files: ReadonlyMap<string, string>
}

/** Runs one command with files and streams in memory. */
export async function command(argv: readonly string[], options: MemoryOptions = {}): Promise<Ended> {
  const io = memoryIo(options)
  const code = await main(argv, io)
  return { code, out: io.out(), err: io.err(), files: io.files }
}
