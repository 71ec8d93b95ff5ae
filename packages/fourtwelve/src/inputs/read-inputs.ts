/** Reads arguments that are each a text, the name of a file, or `-` for standard input. */

import type { Explainer } from '@fourtwelve/explain'
import {
  decodeChunks,
  describeExcess,
  explainMistake,
  forEachLine,
  INPUT_BYTES_MAX,
  peek,
  type Chunks,
} from '@fourtwelve/files'
import { UserError } from '@fourtwelve/text'
import type { Io } from '../terminal/io.ts'

/** An argument that matches this must be a readable file, so that a misspelled name is not explained as a text. */
const FILE_NAME = /^\S+\.(?:log|txt|json|ndjson|out|err|hcl|ya?ml|gz|csv)$/i

export async function readInput(input: string, io: Io): Promise<string> {
  if (input === '-') return io.readInput()
  const read = io.readText(input, INPUT_BYTES_MAX, 'replace')
  if ('text' in read) return read.text
  if (read.error === describeExcess(INPUT_BYTES_MAX)) {
    throw new UserError(`${input} ${read.error}: pipe a part of it into explain, for example with tail or grep`)
  }
  if (FILE_NAME.test(input)) throw new UserError(`${input} cannot be read: ${read.error}`)
  return input
}

/** A file's first chunks are kept until they reach this length, to recognize a file meant for another command. */
const HEAD_LENGTH = 1 << 18

export interface StreamedInput {
  readonly name: string
  /** The start of the file. Null if the argument was taken as text. */
  readonly head: string | null
}

/**
 * Feeds the inputs to the explainer. Throws UserError for an unreadable or oversized file. An access log may have any
 * size, because its lines are only counted.
 */
export async function streamInputs(
  inputs: readonly string[],
  explainer: Explainer,
  io: Io,
): Promise<readonly StreamedInput[]> {
  const streamed: StreamedInput[] = []
  const words: string[] = []
  const addWords = (): void => {
    for (const line of words.splice(0).join(' ').split('\n')) explainer.add(line)
  }
  for (const input of inputs) {
    const name = input === '-' ? 'standard input' : input
    const chunks = input === '-' ? io.readInputChunks() : await openFile(input, io)
    if (chunks === null) words.push(input)
    else addWords()
    streamed.push({ name, head: chunks === null ? null : await streamFile(name, chunks, explainer, io) })
  }
  addWords()
  return streamed
}

async function openFile(input: string, io: Io): Promise<Chunks | null> {
  try {
    return (await peek(io.readChunks(input), 1)).all
  } catch (error) {
    if (error instanceof UserError && !FILE_NAME.test(input)) return null
    throw error
  }
}

async function streamFile(name: string, chunks: Chunks, explainer: Explainer, { stderr }: Io): Promise<string> {
  const texts = decodeChunks(name, chunks, (warning) => stderr.write(`${warning}\n`), 'explain')
  const { head, all } = await peek(texts, HEAD_LENGTH)
  await forEachLine(all, (line) => {
    explainer.add(line)
    if (explainer.keptLength <= INPUT_BYTES_MAX + 1) return
    throw new UserError(
      explainMistake(name, head.join('')) ??
        `${name} ${describeExcess(INPUT_BYTES_MAX)}: pipe a part of it into explain, for example with tail or grep`,
    )
  })
  return head.join('')
}
