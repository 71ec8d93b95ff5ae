/** Writes the requests of a job to transit, with made-up keys. */

import type { JsonObject } from '@fourtwelve/protocol'
import { createCipheriv } from 'node:crypto'
import type { Kind, TypicalStep } from '../jobs/kinds.ts'
import { isWrite, readTransitRequest, type Operation } from '../log/operation.ts'
import { cleanName, ID } from '../log/safe-text.ts'
import type { Setup } from './setup.ts'

export interface TransitState {
  readonly setup: Setup
  readonly signingKeys: ReadonlySet<string>
  /** By the key in the log, what the job has done with it. */
  readonly transitKeys: Map<string, UsedKey>
}

interface UsedKey {
  readonly name: string
  /** Whether each job creates a key of its own. */
  readonly isOwn: boolean
  /** By the field of a response, the name under which the job has saved it. */
  readonly saved: Map<string, string>
}

interface TransitLine {
  readonly request: JsonObject
  readonly comment?: string
}

const TEXT = Buffer.from('example')
const INPUT = TEXT.toString('base64')
const KEY = Buffer.alloc(32)
const NONCE = Buffer.alloc(12)

/** `given` cannot save a ciphertext, so a key is restored from this backup, for which one is known. */
function writeBackup(): string {
  const version = { key: KEY.toString('base64'), hmac_key: KEY.toString('base64'), time: '2000-01-01T00:00:00Z' }
  const policy = { name: 'a', type: 0, latest_version: 1, min_decryption_version: 1 }
  return Buffer.from(JSON.stringify({ policy, archived_keys: { keys: [{}, version] } })).toString('base64')
}

function writeOldCiphertext(): string {
  const cipher = createCipheriv('aes-256-gcm', KEY, NONCE)
  return `vault:v1:${Buffer.concat([NONCE, cipher.update(TEXT), cipher.final(), cipher.getAuthTag()]).toString('base64')}`
}

const ENCRYPTING = new Set(['encrypt', 'decrypt', 'rewrap', 'datakey'])

const nameKey = (name: string): string => cleanName(name) || 'example'

/** The log hides the type of a key. One that signs gets a type that can, unless a key of its name also encrypts. */
export function findSigningKeys(kinds: readonly Kind[]): ReadonlySet<string> {
  const requests = kinds.flatMap(({ steps }) => steps).flatMap(({ operation }) => readTransitRequest(operation) ?? [])
  const keys = new Set(requests.flatMap(({ verb, name }) => (verb === 'sign' ? nameKey(name) : [])))
  for (const { verb, name } of requests) if (ENCRYPTING.has(verb)) keys.delete(nameKey(name))
  return keys
}

/** Returns null for a request that needs a stand-in. */
export function writeTransitStep(
  operation: Operation,
  { varies }: TypicalStep,
  state: TransitState,
): TransitLine | null {
  const { action, namespace } = operation
  const transit = readTransitRequest(operation)
  if (transit === null || action === 'delete' || action === 'list') return null
  const { setup, signingKeys, transitKeys } = state
  const [verb, logged] = [transit.verb, nameKey(transit.name)]
  const mount = setup.addMount(namespace, operation.mount, 'transit')
  const canSign = signingKeys.has(logged)
  const type = canSign ? { type: 'ed25519' } : {}
  const known = transitKeys.get(`${mount} ${logged}`)
  // Vault logs a write to `keys/:name` as an update, whether or not the key exists.
  const creates =
    known === undefined &&
    (verb === 'encrypt' ? action === 'create' : verb === 'keys' && isWrite(action) && (varies || logged.includes(ID)))
  const key = known ?? { name: creates ? `${logged}-\${session}` : logged, isOwn: creates, saved: new Map() }
  transitKeys.set(`${mount} ${logged}`, key)
  if (!key.isOwn)
    setup.addTransitKey(
      `${mount}/${canSign ? 'keys' : 'restore'}/${logged}`,
      canSign ? type : { backup: writeBackup() },
    )

  const post = (path: string, body: JsonObject): JsonObject => ({ post: `${mount}/${path}/${key.name}`, body })
  const produce = (path: string, body: JsonObject, field: string): JsonObject => {
    const name = key.saved.get(field) ?? `${field}${[...transitKeys.values()].indexOf(key) + 1}`
    key.saved.set(field, name)
    return { ...post(path, body), save: { [name]: `data.${field}` } }
  }
  const recall = (field: string): JsonObject | null =>
    key.saved.has(field) ? { [field]: `\${${key.saved.get(field)}}` } : null
  const comment = creates ? 'a new key for each job' : ''
  const assumed = "assumed to be the job's own"
  const hmac = (): JsonObject => produce('hmac', { input: INPUT }, 'hmac')
  switch (verb) {
    case 'keys': {
      const path = `${mount}/keys/${key.name}`
      return { request: isWrite(action) ? { post: path, ...(canSign ? { body: type } : {}) } : { get: path }, comment }
    }
    case 'rotate':
      return { request: { post: `${mount}/keys/${key.name}/rotate` } }
    case 'encrypt':
      return { request: produce(verb, { plaintext: INPUT }, 'ciphertext'), comment }
    case 'datakey':
      return { request: produce('datakey/plaintext', {}, 'ciphertext') }
    case 'decrypt':
    case 'rewrap': {
      const own = recall('ciphertext')
      if (own === null && key.isOwn) return { request: hmac(), comment: `stands for ${verb}` }
      const body = own ?? { ciphertext: writeOldCiphertext() }
      const request = verb === 'rewrap' ? produce(verb, body, 'ciphertext') : post(verb, body)
      return { request, comment: own === null ? 'an old ciphertext' : assumed }
    }
    case 'verify': {
      const own = recall('signature') ?? recall('hmac')
      // A standby needs the same version of the key, whether or not the result is valid.
      const request = post(verb, { input: INPUT, ...(own ?? { hmac: `vault:v1:${INPUT}` }) })
      return { request, comment: own === null ? 'stands for an old signature' : assumed }
    }
    default:
      if (verb === 'sign' && canSign) return { request: produce(verb, { input: INPUT }, 'signature') }
      return { request: hmac(), comment: verb === 'sign' ? 'stands for a signature' : '' }
  }
}
