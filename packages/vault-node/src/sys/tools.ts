/** `sys/tools`: random bytes and hashes (docs/vault/system.md#tools). */

import { base64, fromBase64, hex } from '@fourtwelve/protocol'
import { errorOutcome, fieldsOf, readInt, readString } from '@fourtwelve/vault-sdk'
import { sha224, sha256, sha384, sha512 } from '@noble/hashes/sha2.js'
import { sha3_224, sha3_256, sha3_384, sha3_512 } from '@noble/hashes/sha3.js'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'

const RANDOM_FIELDS = { source: readString, urlbytes: readString, bytes: readInt, format: readString } as const
const HASH_FIELDS = { urlalgorithm: readString, algorithm: readString, input: readString, format: readString } as const

export const TOOLS_PATHS: readonly PathSpec[] = [
  {
    path: 'tools/random/:source?/:urlbytes?',
    fields: RANDOM_FIELDS,
    operations: { write: { on: 'any', handle: createRandom } },
  },
  { path: 'tools/hash/:urlalgorithm?', fields: HASH_FIELDS, operations: { write: { on: 'any', handle: hash } } },
]

const RANDOM_BYTES_MAX = 128 * 1024
const SOURCES: ReadonlySet<string> = new Set(['', 'platform', 'seal', 'all'])

/** The path has a source, a number of bytes, or both. There is only one source here. */
function createRandom({ turn, data }: RequestContext): Outcome {
  const { source = '', urlbytes, bytes, format = 'base64' } = fieldsOf(data, RANDOM_FIELDS)
  const inPath = urlbytes ?? (SOURCES.has(source) ? undefined : source)
  if (inPath !== undefined && !/^\d+$/.test(inPath)) {
    const why = `strconv.Atoi: parsing "${inPath}": invalid syntax`
    return errorOutcome(400, `error parsing url-set byte count: ${why}`)
  }
  const length = inPath === undefined ? (bytes ?? 32) : Number(inPath)
  if (length < 1) return errorOutcome(400, '"bytes" cannot be less than 1')
  if (length > RANDOM_BYTES_MAX) return errorOutcome(400, `"bytes" should be less than ${RANDOM_BYTES_MAX}`)
  const encode = ENCODINGS.get(format)
  if (encode === undefined)
    return errorOutcome(400, `unsupported encoding format "${format}"; must be "hex" or "base64"`)
  return { kind: 'data', data: { random_bytes: encode(turn.crypto.random(length)) } }
}

const ENCODINGS: ReadonlyMap<string, (bytes: Uint8Array) => string> = new Map([
  ['hex', hex],
  ['base64', base64],
])

const ALGORITHMS: ReadonlyMap<string, (bytes: Uint8Array) => Uint8Array> = new Map([
  ['sha2-224', sha224],
  ['sha2-256', sha256],
  ['sha2-384', sha384],
  ['sha2-512', sha512],
  ['sha3-224', sha3_224],
  ['sha3-256', sha3_256],
  ['sha3-384', sha3_384],
  ['sha3-512', sha3_512],
])

function hash({ data }: RequestContext): Outcome {
  const { urlalgorithm, algorithm = 'sha2-256', input = '', format = 'hex' } = fieldsOf(data, HASH_FIELDS)
  const bytes = fromBase64(input)
  if (bytes === null) return errorOutcome(400, 'unable to decode input as base64: illegal base64 data')
  const encode = ENCODINGS.get(format)
  if (encode === undefined) return errorOutcome(400, `unsupported encoding format ${format}; must be "hex" or "base64"`)
  const digest = ALGORITHMS.get(urlalgorithm ?? algorithm)
  return digest === undefined
    ? errorOutcome(400, `unsupported algorithm ${urlalgorithm ?? algorithm}`)
    : { kind: 'data', data: { sum: encode(digest(bytes)) } }
}
