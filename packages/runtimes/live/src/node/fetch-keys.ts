/**
 * Fetches a JSON Web Key Set, either directly or through OpenID discovery.
 *
 * Invariant: unless `allowsRemote` is set, only loopback addresses are resolved and contacted, wherever a redirect or a
 * discovery document points.
 */

import {
  isJsonObject,
  parseJson,
  type FetchedKeys,
  type JsonObject,
  type JsonValue,
  type KeySource,
} from '@fourtwelve/protocol'
import { createPublicKey, type JsonWebKey } from 'node:crypto'
import { get as getPlain, type IncomingMessage } from 'node:http'
import { get as getTls } from 'node:https'

/** The time limit for fetching one key set, including discovery and all redirects. */
const FETCH_SECONDS_MAX = 5
const DOCUMENT_BYTES_MAX = 1024 * 1024
const REDIRECTS_MAX = 10
/**
 * The maximum number of keys in a set. There is a limit because a login may try every key, and blocks the node's thread
 * meanwhile.
 */
const KEYS_MAX = 100

/**
 * Matches the host name of a loopback address. These forms are enough, because `URL` normalizes other spellings, such
 * as `0x7f.1`.
 */
const LOOPBACK = /^(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])$/

class RemoteAddress extends Error {}

export async function fetchKeys({ kind, url, caPem }: KeySource, allowsRemote: boolean): Promise<FetchedKeys> {
  const signal = AbortSignal.timeout(FETCH_SECONDS_MAX * 1000)
  const read = (address: string): Promise<JsonObject> => readDocument(address, caPem, allowsRemote, signal)
  let stage: KeySource['kind'] = kind
  try {
    const keysUrl =
      kind === 'jwks' ? url : findKeysUrl(url, await read(`${url.replace(/\/$/, '')}/.well-known/openid-configuration`))
    stage = 'jwks'
    const { keys } = await read(keysUrl)
    const listed: readonly JsonValue[] = Array.isArray(keys) ? keys : []
    if (listed.length > KEYS_MAX) throw new Error(`it has more than ${KEYS_MAX} keys`)
    return { keys: listed.flatMap(readKey), failure: null }
  } catch (error) {
    const said = error instanceof Error ? error.message || String(error) : String(error)
    const reason = signal.aborted ? `no complete response within ${FETCH_SECONDS_MAX} s` : said
    return { keys: [], failure: { stage, reason, isRemote: error instanceof RemoteAddress } }
  }
}

function findKeysUrl(url: string, { issuer, jwks_uri: keysUrl }: JsonObject): string {
  if (issuer !== url)
    throw new Error(
      `issuer did not match the returned issuer, expected ${JSON.stringify(url)} got ${JSON.stringify(issuer ?? '')}`,
    )
  return typeof keysUrl === 'string' ? keysUrl : ''
}

/**
 * Converts a JSON Web Key to PEM, and returns it as a list of one. Returns an empty list for an entry that is not a
 * supported public key, because a set may also contain keys that are not used to sign tokens.
 */
function readKey(key: JsonValue): FetchedKeys['keys'] {
  if (!isJsonObject(key)) return []
  try {
    const pem = createPublicKey({ key: key as JsonWebKey, format: 'jwk' }).export({ type: 'spki', format: 'pem' })
    return [{ id: typeof key['kid'] === 'string' ? key['kid'] : '', pem: String(pem) }]
  } catch {
    return []
  }
}

async function readDocument(
  address: string,
  caPem: string,
  allowsRemote: boolean,
  signal: AbortSignal,
): Promise<JsonObject> {
  let url = new URL(address)
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    if (!['http:', 'https:'].includes(url.protocol)) throw new Error('the URL must begin with http:// or https://')
    if (!allowsRemote && !LOOPBACK.test(url.hostname))
      throw new RemoteAddress(`${url.hostname} is not this machine: start the cluster with --allow-remote-keys`)
    const response = await open(url, caPem, signal)
    const { statusCode = 0, statusMessage, headers } = response
    if (statusCode === 200) return readObject(response)
    response.destroy()
    if (statusCode < 300 || statusCode >= 400 || headers.location === undefined)
      throw new Error(`${statusCode} ${statusMessage}`)
    url = new URL(headers.location, url)
  }
  throw new Error(`stopped after ${REDIRECTS_MAX} redirects`)
}

const open = (url: URL, caPem: string, signal: AbortSignal): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const get = url.protocol === 'https:' ? getTls : getPlain
    get(url, { signal, agent: false, ...(caPem === '' ? {} : { ca: caPem }) }, resolve).on('error', reject)
  })

async function readObject(response: AsyncIterable<Buffer>): Promise<JsonObject> {
  const parts: Buffer[] = []
  let bytes = 0
  for await (const part of response) {
    bytes += part.length
    if (bytes > DOCUMENT_BYTES_MAX) throw new Error(`the response has more than ${DOCUMENT_BYTES_MAX} bytes`)
    parts.push(part)
  }
  const value = parseJson(Buffer.concat(parts).toString()) ?? null
  if (!isJsonObject(value)) throw new Error('the response is not a JSON object')
  return value
}
