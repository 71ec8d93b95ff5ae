/** Writes the requests of a job to transit, with made-up keys. */

import { getOrCreate, type JsonObject } from '@fourtwelve/protocol'
import { createCipheriv } from 'node:crypto'
import type { Kind, TypicalStep } from '../jobs/kinds.ts'
import { isWrite, readTransitRequest, type Action } from '../log/operation.ts'
import { cleanName, ID } from '../log/safe-text.ts'
import type { Place, SimulatedKey, Written } from './flow-line.ts'
import type { Setup } from './setup.ts'

export interface TransitState {
  readonly setup: Setup
  readonly signingKeys: ReadonlySet<string>
  /** The transit keys that the job has used, by their mount and their name in the log. */
  readonly transitKeys: Map<string, UsedKey>
}

interface UsedKey extends SimulatedKey {
  /** Maps each field of a response that the job has saved to the name of the saved value. */
  readonly saved: Map<string, string>
}

const TEXT = Buffer.from('example')
const INPUT = TEXT.toString('base64')
const KEY = Buffer.alloc(32)
const NONCE = Buffer.alloc(12)
const SIGNING_TYPE = { type: 'ed25519' }

/**
 * Returns the backup of a fixed key. `given` cannot save a ciphertext, but for this key one can be computed in advance.
 */
function writeBackup(): string {
  const version = { key: KEY.toString('base64'), hmac_key: KEY.toString('base64'), time: '2000-01-01T00:00:00Z' }
  const versions = { latest_version: 1, archive_version: 1, min_decryption_version: 1 }
  const policy = { name: 'a', type: 0, keys: { 1: version }, ...versions }
  return Buffer.from(JSON.stringify({ policy, archived_keys: { keys: [{}, version] } })).toString('base64')
}

function writeOldCiphertext(): string {
  const cipher = createCipheriv('aes-256-gcm', KEY, NONCE)
  return `vault:v1:${Buffer.concat([NONCE, cipher.update(TEXT), cipher.final(), cipher.getAuthTag()]).toString('base64')}`
}

const ENCRYPTING = new Set(['encrypt', 'decrypt', 'rewrap', 'datakey'])

const nameKey = (name: string): string => cleanName(name) || 'example'

/** Returns the names of the keys that sign and never encrypt. The log hides a key's type, so its use must decide. */
export function findSigningKeys(kinds: readonly Kind[]): ReadonlySet<string> {
  const requests = kinds.flatMap(({ steps }) => steps).flatMap(({ operation }) => readTransitRequest(operation) ?? [])
  const keys = new Set(requests.flatMap(({ verb, name }) => (verb === 'sign' ? nameKey(name) : [])))
  for (const { verb, name } of requests) if (ENCRYPTING.has(verb)) keys.delete(nameKey(name))
  return keys
}

/** Writes a request to transit, or returns null if it needs a stand-in. `given` is what another job has handed over. */
export function writeTransitStep(step: TypicalStep, given: Place | null, state: TransitState): Written | null {
  const { action, namespace, mount: loggedMount } = step.operation
  const transit = readTransitRequest(step.operation)
  if (transit === null || action === 'delete' || action === 'list') return null
  const { setup, signingKeys, transitKeys } = state
  const [verb, logged] = [transit.verb, nameKey(transit.name)]
  const mount = setup.addMount(namespace, loggedMount, 'transit')
  const handed = given?.key === undefined ? undefined : { ...given.key, saved: new Map<string, string>() }
  const known = transitKeys.get(`${mount} ${logged}`) ?? handed
  const handedText = known?.name === handed?.name ? given?.ciphertext : undefined
  if (handedText !== undefined) known?.saved.set('ciphertext', handedText)
  // Vault logs a write to `keys/:name` as an update, whether or not the key exists.
  const creates =
    known === undefined &&
    (verb === 'encrypt'
      ? action === 'create'
      : verb === 'keys' && isWrite(action) && (step.varies || logged.includes(ID)))
  const name = creates ? `${logged}-\${session}` : logged
  const key = known ?? { name, isOwn: creates, canSign: signingKeys.has(logged), saved: new Map() }
  transitKeys.set(`${mount} ${logged}`, key)
  if (!key.isOwn)
    setup.addTransitKey(
      `${mount}/${key.canSign ? 'keys' : 'restore'}/${key.name}`,
      key.canSign ? SIGNING_TYPE : { backup: writeBackup() },
    )
  const path = `${mount}/keys/${key.name}`
  const written = writeRequest({ verb, action, mount, key, number: [...transitKeys.values()].indexOf(key) + 1 })
  const ciphertext = 'save' in written.request && ENCRYPTING.has(verb) ? key.saved.get('ciphertext') : undefined
  const wrote = { path, folder: null, key, ...(ciphertext === undefined ? {} : { ciphertext }) }
  return {
    ...written,
    ...(handedText === undefined ? {} : { comment: 'needs the hand-over' }),
    ...(creates ? { comment: 'a new key for each job' } : {}),
    ...(isWrite(action) || step.serves.some(({ need }) => need === 'ciphertext') ? { wrote } : {}),
    ...(isWrite(action) || key.isOwn || handedText !== undefined
      ? {}
      : { shared: { path, write: { post: `${path}/rotate` } } }),
  }
}

interface KeyUse {
  readonly verb: string
  readonly action: Action
  readonly mount: string
  readonly key: UsedKey
  /** The key's number among the job's keys, from 1. */
  readonly number: number
}

function writeRequest({ verb, action, mount, key, number }: KeyUse): Written {
  const { canSign } = key
  const post = (path: string, body: JsonObject): JsonObject => ({ post: `${mount}/${path}/${key.name}`, body })
  const produce = (path: string, body: JsonObject, field: string): JsonObject => {
    const name = getOrCreate(key.saved, field, () => `${field}${number}`)
    return { ...post(path, body), save: { [name]: `data.${field}` } }
  }
  const recall = (field: string): JsonObject | null =>
    key.saved.has(field) ? { [field]: `\${${key.saved.get(field)}}` } : null
  const assumed = "assumed to be the job's own"
  const hmac = (): JsonObject => produce('hmac', { input: INPUT }, 'hmac')
  if (canSign && ENCRYPTING.has(verb)) return { request: hmac(), comment: `stands for ${verb}`, isSimilar: true }
  switch (verb) {
    case 'keys': {
      const path = `${mount}/keys/${key.name}`
      return { request: isWrite(action) ? { post: path, ...(canSign ? { body: SIGNING_TYPE } : {}) } : { get: path } }
    }
    case 'rotate':
      return { request: { post: `${mount}/keys/${key.name}/rotate` } }
    case 'encrypt':
      return { request: produce(verb, { plaintext: INPUT }, 'ciphertext') }
    case 'datakey':
      return { request: produce('datakey/plaintext', {}, 'ciphertext') }
    case 'decrypt':
    case 'rewrap': {
      const own = recall('ciphertext')
      if (own === null && key.isOwn) return { request: hmac(), comment: `stands for ${verb}`, isSimilar: true }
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
      return { request: hmac(), comment: verb === 'sign' ? 'stands for a signature' : '', isSimilar: verb === 'sign' }
  }
}
