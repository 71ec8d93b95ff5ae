/**
 * Reads requests from the bytes of a connection, by RFC 9112. Unlike the parser of Node.js, it accepts the method LIST.
 *
 * Invariants:
 * - The requests do not depend on how their bytes are split, and reading them takes linear time.
 * - What could be read in two ways is invalid: two lengths, a length and chunks, folded headers, bare newlines.
 */

import { ByteQueue } from './byte-queue.ts'
import { readTarget } from './request-target.ts'
import { ARCHIVE_BYTES_MAX, SNAPSHOT_PATHS } from './snapshot-archive.ts'

export interface HttpRequest {
  readonly method: string
  /** The path and query as the client sent them, with one character for each byte. */
  readonly target: string
  /** The headers, as alternating lowercase names and values. */
  readonly headers: readonly string[]
  readonly body: Buffer
  readonly version: '1.0' | '1.1'
  /** Whether the client wants the connection closed after the response. */
  readonly isLast: boolean
}

export type ReadResult =
  | { readonly kind: 'request'; readonly request: HttpRequest }
  | { readonly kind: 'incomplete' }
  /** The client waits for `100 Continue` before it sends the body. */
  | { readonly kind: 'expects-continue' }
  | ReadError

/** An error after which no further request can be read from the connection. */
interface ReadError {
  readonly kind:
    | 'invalid'
    | 'no-host'
    | 'headers-too-large'
    | 'body-too-large'
    | 'snapshot-too-large'
    | 'snapshot-needs-node'
}

export interface SizeLimits {
  /** The maximum size of the headers in bytes. */
  readonly headers: number
  readonly body: number
}

/** Decides from the path and headers of a restore request whether the node would read the snapshot in its body. */
export type AdmitSnapshot = (path: string, headers: readonly string[]) => boolean

/** A body that is dropped is read to its end, and its request is handled without it. */
type BodyUse = 'keep' | 'drop'

interface Head extends Omit<HttpRequest, 'body'> {
  readonly kind: 'head'
  /** The length of the body in bytes. */
  readonly length: number | 'chunked'
  readonly expectsContinue: boolean
}

const INCOMPLETE = { kind: 'incomplete' } as const
const INVALID: ReadError = { kind: 'invalid' }
const NO_BYTES = Buffer.alloc(0)
const LINE_END = Buffer.from('\r\n')
const HEAD_END = Buffer.from('\r\n\r\n')
/** The maximum length in bytes of a line in a chunked body, such as a chunk's size with its extensions. */
const CHUNK_LINE_MAX = 4096
/**
 * Go treats a connection as idle until this many bytes of the next request have arrived. After a POST, it skips leading
 * CR and LF among them, which old clients send after a body. Anywhere else, an empty line is an invalid request.
 */
const PEEKED_BYTES = 4

export class RequestReader {
  readonly #limits: SizeLimits
  readonly #received = new ByteQueue()
  /** How many bytes of an incomplete request head have already been searched for the empty line that ends it. */
  #searched = 0
  /** The head of the current request, while its body is incomplete. */
  #head: Head | null = null
  #chunks: ChunkReader | null = null
  readonly #admitSnapshot: AdmitSnapshot | undefined
  /**
   * Whether the current request's body is kept or dropped. This is decided once, when the body exceeds the usual limit.
   */
  #use: BodyUse | null = null
  #dropped = 0
  /** The method of the previous request. It is reset to null when the next request begins. */
  #lastMethod: string | null = null

  constructor(limits: SizeLimits, admitSnapshot?: AdmitSnapshot) {
    this.#admitSnapshot = admitSnapshot
    this.#limits = limits
  }

  /** The number of bytes that were received but not yet parsed. */
  get length(): number {
    return this.#received.length
  }

  /** The part of the next request that is still incomplete, or null if that request has not begun. */
  get incompletePart(): 'head' | 'body' | null {
    if (this.#head !== null) return 'body'
    return this.length > 0 && this.#lastMethod === null ? 'head' : null
  }

  add(bytes: Buffer): void {
    this.#received.add(bytes)
  }

  next(): ReadResult {
    const known = this.#head
    const head = known ?? this.#readHead()
    if (head.kind !== 'head') return head
    const body = this.#readBody(head)
    if ('length' in body) {
      this.#head = null
      this.#chunks = null
      this.#use = null
      this.#dropped = 0
      const { method, target, headers, version, isLast } = head
      this.#lastMethod = method
      return { kind: 'request', request: { method, target, headers, body, version, isLast } }
    }
    this.#head = head
    return body.kind === 'incomplete' && known === null && head.expectsContinue ? { kind: 'expects-continue' } : body
  }

  #readHead(): Head | typeof INCOMPLETE | ReadError {
    if (this.#lastMethod !== null) {
      if (this.length < PEEKED_BYTES) return INCOMPLETE
      if (this.#lastMethod === 'POST') this.#received.take(this.#received.text(0, PEEKED_BYTES).search(/[^\r\n]|$/))
      this.#lastMethod = null
    }
    const { length } = this
    const end = this.#received.find(HEAD_END, Math.max(0, this.#searched - HEAD_END.length))
    if ((end === -1 ? length : end) > this.#limits.headers) return { kind: 'headers-too-large' }
    if (end === -1) {
      const isInvalid = NEVER_IN_HEAD.test(this.#received.text(Math.max(0, this.#searched - 1), length))
      this.#searched = length
      return isInvalid ? INVALID : INCOMPLETE
    }
    this.#searched = 0
    return parseHead(this.#received.take(end + HEAD_END.length).toString('latin1'))
  }

  #readBody(head: Head): Buffer | typeof INCOMPLETE | ReadError {
    const { length } = head
    if (length === 0) return NO_BYTES
    if (length === 'chunked') {
      this.#chunks ??= new ChunkReader(this.#received, this.#limits, (size) => this.#checkSize(head, size))
      return this.#chunks.read()
    }
    const use = this.#checkSize(head, length)
    if (typeof use !== 'string') return use
    if (use === 'keep') return this.length < length ? INCOMPLETE : this.#received.take(length)
    this.#dropped += this.#received.take(length - this.#dropped).length
    return this.#dropped < length ? INCOMPLETE : NO_BYTES
  }

  /**
   * Checks a body's length against the limit. A client that may restore a snapshot can exceed the usual limit, because
   * a snapshot contains all data of a cluster.
   */
  #checkSize({ target, headers }: Head, length: number): BodyUse | ReadError {
    if (length <= this.#limits.body) return 'keep'
    if (this.#use === null) {
      const read = readTarget(target)
      if (read.kind !== 'vault' || !SNAPSHOT_PATHS.has(read.path)) return { kind: 'body-too-large' }
      if (this.#admitSnapshot === undefined) return { kind: 'snapshot-needs-node' }
      this.#use = this.#admitSnapshot(read.path, headers) ? 'keep' : 'drop'
    }
    return length <= ARCHIVE_BYTES_MAX ? this.#use : { kind: 'snapshot-too-large' }
  }
}

/** Go accepts bytes above ASCII in the target. */
const REQUEST_LINE = /^([\w!#$%&'*+.^`|~-]+) ([!-~\x80-\xff]+) HTTP\/(1\.[01])\r\n/
const HEADER = /([\w!#$%&'*+.^`|~-]+):[\t ]*([\t -~\x80-\xff]*)\r\n/y
const LENGTH = /^\d{1,15}$/
/** Matches bytes that no request head may contain, so that a request can be rejected before its head is complete. */
const NEVER_IN_HEAD = /[^\t\r\n -~\x80-\xff]|[^\r]\n/
const CHUNK_SIZE = /^([\da-f]{1,12})[\t ]*(?:;[\t -~\x80-\xff]*)?$/i

function parseHead(text: string): Head | ReadError {
  const line = REQUEST_LINE.exec(text)
  if (line === null) return INVALID
  const [start, method = '', target = ''] = line
  const version = line[3] === '1.0' ? '1.0' : '1.1'
  const headers: string[] = []
  let length: number | 'chunked' | null = null
  let expectsContinue = false
  let connection = ''
  let hasHost = version === '1.0'
  for (let at = start.length; at < text.length - LINE_END.length; at = HEADER.lastIndex) {
    HEADER.lastIndex = at
    const header = HEADER.exec(text)
    if (header === null) return INVALID
    const name = (header[1] ?? '').toLowerCase()
    const value = withoutSpaceAfter(header[2] ?? '')
    headers.push(name, value)
    switch (name) {
      case 'host':
        hasHost = true
        break
      case 'content-length':
        if (length !== null || !LENGTH.test(value)) return INVALID
        length = Number(value)
        break
      case 'transfer-encoding':
        if (length !== null || value.toLowerCase() !== 'chunked') return INVALID
        length = 'chunked'
        break
      case 'expect':
        expectsContinue = value.toLowerCase() === '100-continue'
        break
      case 'connection':
        connection += `${value.toLowerCase()},`
    }
  }
  if (!hasHost) return { kind: 'no-host' }
  const isLast = version === '1.0' ? !hasWord(connection, 'keep-alive') : hasWord(connection, 'close')
  return { kind: 'head', method, target, headers, version, isLast, length: length ?? 0, expectsContinue }
}

function withoutSpaceAfter(value: string): string {
  let end = value.length
  while (value[end - 1] === ' ' || value[end - 1] === '\t') end -= 1
  return value.slice(0, end)
}

const hasWord = (list: string, word: string): boolean =>
  list !== '' && list.split(',').some((one) => one.trim() === word)

/** Reads a chunked body, and ignores its trailers. */
class ChunkReader {
  readonly #received: ByteQueue
  readonly #limits: SizeLimits
  readonly #checkSize: (length: number) => BodyUse | ReadError
  #use: BodyUse = 'keep'
  #length = 0
  readonly #body = new ByteQueue()
  /** The number of bytes of the current chunk that have yet to be read. */
  #missing = 0
  #nextLine: 'size' | 'end of chunk' | 'trailer' = 'size'
  #trailerBytes = 0

  constructor(received: ByteQueue, limits: SizeLimits, checkSize: (length: number) => BodyUse | ReadError) {
    this.#checkSize = checkSize
    this.#received = received
    this.#limits = limits
  }

  read(): Buffer | typeof INCOMPLETE | ReadError {
    for (;;) {
      if (this.#missing > 0) {
        const piece = this.#received.take(this.#missing)
        if (this.#use === 'keep') this.#body.add(piece)
        this.#missing -= piece.length
        if (this.#missing > 0) return INCOMPLETE
      }
      const line = this.#readLine()
      if (typeof line !== 'string') return line
      switch (this.#nextLine) {
        case 'size': {
          const digits = CHUNK_SIZE.exec(line)?.[1]
          if (digits === undefined) return INVALID
          this.#missing = Number.parseInt(digits, 16)
          this.#length += this.#missing
          const use = this.#checkSize(this.#length)
          if (typeof use !== 'string') return use
          this.#use = use
          this.#nextLine = this.#missing === 0 ? 'trailer' : 'end of chunk'
          break
        }
        case 'end of chunk':
          if (line !== '') return INVALID
          this.#nextLine = 'size'
          break
        case 'trailer':
          if (line === '') return this.#use === 'keep' ? this.#body.take(this.#body.length) : NO_BYTES
          this.#trailerBytes += line.length
          if (this.#trailerBytes > this.#limits.headers) return { kind: 'headers-too-large' }
      }
    }
  }

  #readLine(): string | typeof INCOMPLETE | ReadError {
    const end = this.#received.find(LINE_END, 0)
    const length = end === -1 ? this.#received.length : end
    if (length > CHUNK_LINE_MAX) return INVALID
    if (end === -1) return NEVER_IN_HEAD.test(this.#received.text(0, length)) ? INVALID : INCOMPLETE
    return this.#received.take(end + LINE_END.length).toString('latin1', 0, end)
  }
}
