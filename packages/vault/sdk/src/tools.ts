/** Generates random bytes and hashes for `sys/tools` and the transit engine (Vault 1.14.8, random_api.go). */

import { base64, hex, type CryptoPort, type JsonObject } from '@fourtwelve/protocol'
import { decodeGoBase64 } from './formats/go/base64.ts'
import { HASHES } from './formats/hashes.ts'
import { fieldsOf, readInt, readString } from './fields.ts'
import { errorOutcome, type Content } from './outcome.ts'
import type { PathSpec } from './path-spec.ts'

const RANDOM_FIELDS = { source: readString, urlbytes: readString, bytes: readInt, format: readString } as const
const HASH_FIELDS = { urlalgorithm: readString, algorithm: readString, input: readString, format: readString } as const

/**
 * Defines the paths `random` and `hash`. Below `sys/tools/`, a missing input counts as empty, whereas transit rejects
 * it.
 */
export const defineToolPaths = <Context extends { readonly data: JsonObject }>(
  directory: '' | 'tools/',
  cryptoOf: (context: Context) => CryptoPort,
): readonly PathSpec<Context, Content>[] => [
  {
    path: `${directory}random/:source?/:urlbytes?`,
    fields: RANDOM_FIELDS,
    operations: { write: { on: 'any', handle: (context) => createRandom(context.data, cryptoOf(context)) } },
  },
  {
    path: `${directory}hash/:urlalgorithm?`,
    fields: HASH_FIELDS,
    operations: { write: { on: 'any', handle: ({ data }) => hash(directory === '' ? data : { input: '', ...data }) } },
  },
]

const RANDOM_BYTES_MAX = 128 * 1024
const SOURCES: ReadonlySet<string> = new Set(['', 'platform', 'seal', 'all'])

/** The path may have a source, a number of bytes, or both. All sources are the same here. */
function createRandom(data: JsonObject, crypto: CryptoPort): Content {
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
  if (urlbytes !== undefined && !SOURCES.has(source))
    return errorOutcome(400, `unsupported entropy source "${source}"; must be "platform" or "seal", or "all"`)
  const warnings = ['no seal/entropy augmentation available, using platform entropy source']
  return { kind: 'data', data: { random_bytes: encode(crypto.random(length)) }, ...(source === 'seal' && { warnings }) }
}

const ENCODINGS: ReadonlyMap<string, (bytes: Uint8Array) => string> = new Map([
  ['hex', hex],
  ['base64', base64],
])

function hash(data: JsonObject): Content {
  const { urlalgorithm, algorithm = 'sha2-256', input, format = 'hex' } = fieldsOf(data, HASH_FIELDS)
  if (input === undefined) return errorOutcome(400, 'input missing')
  const bytes = decodeGoBase64(input)
  if ('error' in bytes) return errorOutcome(400, `unable to decode input as base64: ${bytes.error}`)
  const encode = ENCODINGS.get(format)
  if (encode === undefined) return errorOutcome(400, `unsupported encoding format ${format}; must be "hex" or "base64"`)
  const name = urlalgorithm ?? algorithm
  const digest = name === 'sha1' ? undefined : HASHES.get(name)
  return digest === undefined
    ? errorOutcome(400, `unsupported algorithm ${name}`)
    : { kind: 'data', data: { sum: encode(digest(bytes.value)) } }
}
