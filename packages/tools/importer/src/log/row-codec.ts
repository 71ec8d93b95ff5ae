/** Turns an entry of an audit log into a row of numbers, and a row back into a request. */

import { asObject, asText, type JsonObject } from '@fourtwelve/protocol'
import { readCaller, type Caller } from './caller.ts'
import { digest, digestBody, digestToken, NO_TOKEN } from './digest.ts'
import type { LagBlame, LoggedRequest, RequestDetails } from './logged-request.ts'
import { Numbering } from './numbering.ts'
import {
  findStoredPath,
  hideRejectedName,
  isDeletion,
  listAlsoChanged,
  readOperation,
  readSecretId,
  type Operation,
} from './operation.ts'
import { METHODS, OUTCOME, readMethod, readOutcome, readRefusal, REFUSALS } from './outcome.ts'
import { ReferenceCells } from './references.ts'
import { cleanName, cleanPath, hideIds } from './safe-text.ts'
import { readUserAgent } from './user-agent.ts'
import { readVersion, VersionNames } from './versions.ts'

/**
 * The most distinct operations and callers that are stored in full. After this many operations, each further path is
 * shortened to its first segment and `/other`. After this many callers, each further role is named `other`.
 */
const DISTINCT_MAX = 50_000

export const COLUMN = {
  id: 0,
  began: 1,
  ended: 2,
  isForwarded: 3,
  token: 4,
  tokenIssued: 5,
  issued: 6,
  wrapping: 7,
  path: 8,
  folder: 9,
  upperFolder: 10,
  version: 11,
  versionName: 12,
  call: 13,
  facts: 14,
  named: 15,
  returned: 16,
  policies: 17,
  body: 18,
  name: 19,
  origin: 20,
  traits: 21,
  node: 22,
}
export const WIDTH = 23
/**
 * The base in which the column `traits` packs four values into one number: the client's address and port, whether the
 * token is known, the method, and the refusal.
 */
const TRAIT_BASE = 8
const [ADDRESSES, PORTS] = [2 ** 24, 2 ** 16]
/**
 * The base in which the column `facts` packs three values into one number: the outcome, the index of the operation, and
 * the index of the caller.
 */
const BASE = 2 ** 20

export class RowCodec {
  readonly #cells: Float64Array
  readonly #operations = new Numbering<Operation>(2 * DISTINCT_MAX)
  readonly #callers = new Numbering<Caller>(2 * DISTINCT_MAX)
  readonly #versionNames = new VersionNames()
  readonly #references = new ReferenceCells()
  /**
   * Whether any successful response in the log has data. If none has, the log was probably stripped of its data, so an
   * empty response is not treated as a 404.
   */
  #hasData = false
  #entries = 0
  #entriesWithoutUserAgent = 0

  constructor(cells: Float64Array) {
    this.#cells = cells
  }

  get shareWithoutUserAgent(): number {
    return this.#entriesWithoutUserAgent / Math.max(1, this.#entries)
  }

  /** Encodes an audit entry, and returns the cells of its row from `COLUMN.token` through `COLUMN.traits`. */
  encode(entry: JsonObject): readonly number[] {
    const [auth, request, response] = [asObject(entry['auth']), asObject(entry['request']), asObject(entry['response'])]
    const operation = readOperation(entry)
    const { action, namespace, engine, mount, key, variant, isWrapped } = operation
    const caller = readCaller(entry, operation)
    const shownKey = hideRejectedName(operation)
    const shortKey = this.#operations.size < DISTINCT_MAX ? shownKey : shownKey.replace(/\/.*|^[^/]*$/s, '/other')
    const tokenUses = this.#operations.size < DISTINCT_MAX ? operation.tokenUses : undefined
    const words = `${action} ${variant} ${isWrapped} ${tokenUses} ${namespace} ${engine} ${mount} ${shortKey}`
    const operationAt = this.#operations.number(words, () => ({
      action,
      variant,
      isWrapped,
      tokenUses,
      namespace: cleanPath(namespace),
      engine: cleanName(engine),
      mount: cleanPath(mount) || 'other',
      key: hideIds(cleanPath(shortKey)),
    }))
    const kept = this.#callers.size < DISTINCT_MAX ? caller : { ...caller, role: 'other', ttl: 0 }
    const callerAt = this.#callers.number(`${kept.role} ${kept.isBatch} ${kept.ttl} ${kept.program}`, () => ({
      ...kept,
      role: cleanName(kept.role) || 'token',
    }))
    const isIssuing = action === 'login' || action.endsWith('child')
    const stored = findStoredPath(operation)
    const locate = (path: string): number => digest(`${namespace} ${mount} ${path}`)
    const [folder = 0, upperFolder = 0] = listAlsoChanged(operation).map(locate)
    const version = readVersion(entry, operation)
    const given = asObject(request['data'])
    // A login is recognized by its path here, because a refused login has the action of a write.
    const secretId = key === 'login' ? asText(given['secret_id']) : readSecretId(entry, operation)
    const sender = asText(request['client_token']) || asText(given['role_id']) || asText(given['role'])
    const outcome = readOutcome(entry, operation)
    const refusal = readRefusal(entry, outcome)
    const method = readMethod(entry)
    this.#entries += 1
    const [address, userAgent] = [asText(request['remote_address']), readUserAgent(entry)]
    if (userAgent === '') this.#entriesWithoutUserAgent += 1
    this.#hasData ||= outcome === OUTCOME.succeeded && asObject(entry['response'])['data'] != null
    const isTokenKnown = ['accessor', 'policies', 'display_name'].some((field) => auth[field] != null)
    const traits = [
      (digest(address) % ADDRESSES) * PORTS + (Number(request['remote_port']) & (PORTS - 1)),
      Number(isTokenKnown),
      METHODS.indexOf(method),
      refusal === null ? 0 : REFUSALS.indexOf(refusal) + 1,
    ]
    return [
      // `auth.client_token` is preferred, because `request.client_token` differs from the hash in the login's response.
      digestToken(asText(auth['client_token']) || (refusal === null ? '' : asText(request['client_token']))),
      Date.parse(asText(auth['token_issue_time'])),
      isIssuing ? digestToken(asText(asObject(response['auth'])['client_token'])) : NO_TOKEN,
      digestToken(asText(asObject(response['wrap_info'])['token'])),
      secretId === '' ? locate(stored) : digest(secretId),
      folder,
      upperFolder,
      version,
      this.#versionNames.add(request, operation, version),
      digest(`${sender} ${namespace} ${mount} ${key} ${/^(?:read|list)$/.test(asText(request['operation']))}`),
      (outcome * BASE + operationAt) * BASE + callerAt,
      ...this.#references.encode(entry, operation),
      digestBody(given),
      digestToken(asText(given['token'])) || locate(`name ${key.slice(key.lastIndexOf('/') + 1)}`),
      digest(`${address} ${userAgent}`),
      traits.reduce((packed, trait) => packed * TRAIT_BASE + trait),
    ]
  }

  decode(row: number, lagBlame: LagBlame | undefined, followsOwnWrite: boolean): LoggedRequest {
    const facts = this.#cell(row, COLUMN.facts)
    const traits = this.#cell(row, COLUMN.traits)
    const logged = REFUSALS[(traits % TRAIT_BASE) - 1] ?? null
    const refusal = logged === 'not found' && !this.#hasData ? null : logged
    const operation = this.#operations.at(Math.floor(facts / BASE) % BASE)
    return {
      row,
      began: this.#cell(row, COLUMN.began),
      ended: this.#cell(row, COLUMN.ended),
      token: this.#cell(row, COLUMN.token),
      origin: this.#cell(row, COLUMN.origin),
      tokenIssued: this.#cell(row, COLUMN.tokenIssued),
      issued: this.#cell(row, COLUMN.issued),
      wrapping: this.#cell(row, COLUMN.wrapping),
      path: this.#cell(row, COLUMN.path),
      folders: isDeletion(operation) ? [] : this.#listFolders(row),
      version: this.#cell(row, COLUMN.version),
      wantedVersion: this.#versionNames.resolve(this.#cell(row, COLUMN.versionName)),
      isForwarded: this.#cell(row, COLUMN.isForwarded) === 1,
      operation,
      caller: this.#callers.at(facts % BASE),
      named: this.#cell(row, COLUMN.named),
      returned: this.#cell(row, COLUMN.returned),
      policies: this.#references.decodePolicies(this.#cell(row, COLUMN.policies)),
      method: METHODS[Math.floor(traits / TRAIT_BASE) % TRAIT_BASE] ?? 'read',
      refusal,
      blame: refusal === null ? null : (lagBlame ?? 'other'),
      followsOwnWrite,
    }
  }

  decodeDetails(row: number): RequestDetails {
    const traits = this.#cell(row, COLUMN.traits)
    return {
      node: this.#cell(row, COLUMN.node),
      address: Math.floor(traits / TRAIT_BASE ** 3 / PORTS),
      port: Math.floor(traits / TRAIT_BASE ** 3) % PORTS,
      outcome: this.outcomeOf(row),
      call: this.#cell(row, COLUMN.call),
      body: this.#cell(row, COLUMN.body),
      name: this.#cell(row, COLUMN.name),
      listings: this.#listFolders(row),
      isTokenKnown: Math.floor(traits / TRAIT_BASE ** 2) % TRAIT_BASE === 1,
    }
  }

  outcomeOf(row: number): number {
    return Math.floor(this.#cell(row, COLUMN.facts) / BASE / BASE)
  }

  copyCaller(from: number, to: number): void {
    const facts = this.#cell(to, COLUMN.facts)
    this.#cells[to * WIDTH + COLUMN.facts] = facts - (facts % BASE) + (this.#cell(from, COLUMN.facts) % BASE)
  }

  #listFolders(row: number): readonly number[] {
    return [this.#cell(row, COLUMN.folder), this.#cell(row, COLUMN.upperFolder)].filter((path) => path !== 0)
  }

  #cell(row: number, column: number): number {
    return this.#cells[row * WIDTH + column] ?? 0
  }
}
