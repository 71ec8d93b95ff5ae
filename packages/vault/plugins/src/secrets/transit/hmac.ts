/** Creates and verifies HMACs. Each version of every transit key includes an HMAC key. */

import { base64, constantTimeEqual, type JsonValue } from '@fourtwelve/protocol'
import { HASHES, type Hash } from '@fourtwelve/vault-sdk/formats'
import { fieldsOf, readInt, readString, type Outcome, type PathSpec, type PluginContext } from '@fourtwelve/vault-sdk'
import { hmac } from '@noble/hashes/hmac.js'
import { readBatch, readLooseItems, runItems, showOnlyResult, showResults, type LooseItem } from './batch.ts'
import { decodeBase64, reject } from './failure.ts'
import { bytesOf, findVersion, splitVersion, withVersion, type Key } from './key.ts'
import { onAnyNode, rsaBitsIfDue } from './rotation.ts'

export const DEFAULT_HASH = 'sha2-256'

const FIELDS = {
  name: readString,
  urlalgorithm: readString,
  algorithm: readString,
  input: readString,
  key_version: readInt,
  batch_input: readBatch,
} as const

export const HMAC_PATH: PathSpec = {
  path: 'hmac/:name/:urlalgorithm?',
  fields: FIELDS,
  newRsaBits: rsaBitsIfDue,
  operations: { write: onAnyNode(generate) },
}

const NO_KEY = 'encryption key not found'
const TOO_OLD = 'HMAC: version is too old (disallowed by policy)'
const describeBadInput = (error: string): string => `unable to decode input as base64: ${error}`

/** Vault's message has the number of the algorithm that it did not find, in place of the name. */
const findHash = (name: string): Hash => HASHES.get(name) ?? reject("unsupported algorithm '\\x00'")

function findHmacKey(key: Key, number: number): Uint8Array {
  if (number < 0) reject('key version does not exist (cannot be negative)')
  if (number > key.latest) reject(`key version does not exist; latest key version is ${key.latest}`)
  return bytesOf(findVersion(key, number).hmacKey)
}

function generate({ data }: PluginContext, key: Key | undefined): Outcome {
  const {
    urlalgorithm,
    algorithm = DEFAULT_HASH,
    input,
    key_version: requested = 0,
    batch_input: batch,
  } = fieldsOf(data, FIELDS)
  if (key === undefined) reject(NO_KEY)
  const number = requested === 0 ? key.latest : requested
  if (key.minEncryption > 0 && number < key.minEncryption) reject(`cannot generate ${TOO_OLD}`)
  const secret = findHmacKey(key, number)
  const hash = findHash(urlalgorithm ?? algorithm)
  const items: readonly LooseItem[] = batch === undefined ? [{ input }] : readLooseItems(batch)
  const results = runItems(items, (item) => {
    const message = decodeBase64(item['input'] ?? reject('missing input for HMAC'), describeBadInput)
    return { hmac: withVersion(number, base64(hmac(hash, secret, message))) }
  })
  return batch === undefined ? showOnlyResult(results) : { kind: 'data', data: showResults(items, results) }
}

export function verifyHmacs(
  key: Key | undefined,
  algorithm: string,
  single: LooseItem,
  batch: JsonValue | undefined,
): Outcome {
  if (key === undefined) reject(NO_KEY)
  const hash = findHash(algorithm)
  const isBatch = batch !== undefined
  const items = isBatch ? readLooseItems(batch) : [single]
  const results = runItems(items, (item) => {
    const message = decodeBase64(item['input'] ?? reject('missing input'), describeBadInput)
    const [number, encoded] = splitVersion(item['hmac'] ?? '', 'HMAC')
    const given = decodeBase64(encoded, (error) => `unable to decode verification HMAC as base64: ${error}`)
    if (number > key.latest) reject('invalid HMAC: version is too new')
    if (number < key.minDecryption) reject(`cannot verify ${TOO_OLD}`)
    const valid = constantTimeEqual(hmac(hash, findHmacKey(key, number), message), given)
    // A batch leaves out `valid: false`.
    return valid || !isBatch ? { valid } : {}
  })
  return isBatch ? { kind: 'data', data: showResults(items, results) } : showOnlyResult(results)
}
