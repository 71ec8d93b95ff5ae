/**
 * Finds the requests that depend on an earlier write, either by their timing or by a value that they contain, such as a
 * secret ID. Timing links a request to a changed path, transit key or policy. A name links it to a new mount, and a
 * hash links it to a secret ID, a token, a wrapped response or a ciphertext.
 */

import { addTo } from '@fourtwelve/protocol'
import { canGiveSecretId, isLoginAttempt, type Operation } from '../log/operation.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import {
  chooseFollowers,
  choosePolicyUses,
  PAIRS_MAX,
  samplePolicyUses,
  sampleReads,
  type Sample,
} from './followers.ts'
import { findMountUses, findValueUses, type Need, type Prerequisite } from './prerequisites.ts'
import { GAP_MAX } from './timing.ts'
import type { WriteIndex } from './write-index.ts'

/**
 * A recurring dependency in the log: requests of one role need what another role, or the same one, has just written.
 * For example, `deployer` reads the secrets that `rotator` writes in one folder.
 */
export interface Link {
  readonly id: number
  readonly need: Need
  /** The role of the token that sends the writes. */
  readonly writer: string
  /**
   * An example of the writes. `read` is an example of the requests that need them, which for a secret ID is the login.
   */
  readonly write: Operation
  readonly read: Operation
}

export interface Dependency {
  readonly link: Link
  readonly write: LoggedRequest
}

/**
 * The fewest login attempts with new secret IDs that a role needs before its reusable IDs count as dependencies. A new
 * secret ID that is used for only one login needs no such minimum.
 */
const SECRET_IDS_MIN = 3
/**
 * The fewest new mounts that a role must use before its requests count as depending on another token that enables them.
 * A mount that is enabled only once in a log is treated as setup.
 */
const MOUNTS_MIN = 2

export class Links {
  readonly #log: RequestLog
  readonly #links: Link[] = []
  /**
   * For each row, the ID of the request's `Link` plus 1, or 0 if it depends on no write. `#writeOf` has the row of that
   * write, also plus 1.
   */
  readonly #linkOf: Uint32Array
  readonly #writeOf: Uint32Array
  /**
   * Maps the row of a write to the links of the requests that depend on it. Equal lists share one array to save memory.
   */
  readonly #served = new Map<number, readonly Link[]>()
  readonly #lists = new Map<string, readonly Link[]>()

  /** Finds all dependencies among the requests in `rows`, which must be sorted by time. */
  constructor(log: RequestLog, rows: Uint32Array, writes: WriteIndex) {
    this.#log = log
    const size = rows.reduce((max, row) => Math.max(max, row + 1), 0)
    this.#linkOf = new Uint32Array(size)
    this.#writeOf = new Uint32Array(size)
    // A request keeps only the last link that is found for it, so the more reliable searches run later.
    for (const samples of samplePolicyUses(log, rows, writes))
      this.#add('policy', choosePolicyUses(log, samples, writes))
    const named = [...findValueUses(log, rows, writes), ...findMountUses(log, rows)]
    const namedRows = new Set(named.map(({ row }) => row))
    const unnamed = namedRows.size === 0 ? rows : rows.filter((row) => !namedRows.has(row))
    for (const samples of sampleReads(log, unnamed, writes)) this.#add('path', chooseFollowers(samples, writes))
    for (const logins of findNewSecretIds(log, rows)) this.#add('secret-id', logins)
    for (const uses of groupByRoles(log, named)) this.#add(uses[0]?.need ?? 'path', uses)
  }

  #add(need: Need, followers: readonly Pick<Sample, 'row' | 'write'>[]): void {
    // Take the example from the middle of the list, because the first write to a path may be its creation, which is not
    // typical.
    const accepted = followers.filter(({ row }) => this.#log.at(row).refusal === null)
    const example = accepted[accepted.length >> 1] ?? followers[0]
    if (example === undefined) return
    const { operation, caller } = this.#log.at(example.write)
    const logged = this.#log.at(example.row).operation
    const read: Operation = need === 'secret-id' ? { ...logged, action: 'login' } : logged
    const link = { id: this.#links.length, need, writer: caller.role, write: operation, read }
    this.#links.push(link)
    for (const { row, write } of followers) {
      this.#linkOf[row] = link.id + 1
      this.#writeOf[row] = write + 1
      const list = [...new Set([...this.listServed(write), link])]
      const key = list.map(({ id }) => id).join()
      if (!this.#lists.has(key)) this.#lists.set(key, list)
      this.#served.set(write, this.#lists.get(key) ?? list)
    }
  }

  findDependency(row: number): Dependency | null {
    const link = this.#links[(this.#linkOf[row] ?? 0) - 1]
    return link === undefined ? null : { link, write: this.#log.at((this.#writeOf[row] ?? 0) - 1) }
  }

  /** Returns the links of the requests that depend on this write. */
  listServed(row: number): readonly Link[] {
    return this.#served.get(row) ?? NO_LINKS
  }
}

export const NO_LINKS: readonly Link[] = []

/**
 * Groups dependencies by what is needed, the two roles, and the mount of the write. Groups in which other tokens use
 * fewer than MOUNTS_MIN new mounts are dropped.
 */
function groupByRoles(log: RequestLog, uses: readonly Prerequisite[]): readonly (readonly Prerequisite[])[] {
  const pairs = new Map<string, Prerequisite[]>()
  for (const use of uses) {
    const [read, write] = [log.at(use.row), log.at(use.write)]
    // A request that is sent with the wrapping token itself has no role to group by.
    const reader = read.token === write.wrapping ? '' : read.caller.role
    const key = [use.need, reader, write.caller.role, write.operation.mount, read.token === write.token].join()
    if (pairs.size < PAIRS_MAX || pairs.has(key)) addTo(pairs, key, use)
  }
  return [...pairs.values()].filter(
    (pair) =>
      pair.some(({ need, row, write }) => need !== 'mount' || log.at(row).token === log.at(write).token) ||
      new Set(pair.map(({ write }) => write)).size >= MOUNTS_MIN,
  )
}

/**
 * Returns the login attempts with each secret ID, up to the first accepted one and within GAP_MAX milliseconds of the
 * ID's creation, with one list for each role. An ID with several accepted logins counts only if its role has at least
 * SECRET_IDS_MIN such attempts.
 */
function findNewSecretIds(log: RequestLog, rows: Uint32Array): readonly (readonly Pick<Sample, 'row' | 'write'>[])[] {
  const made = new Map<number, { readonly write: number; logins: number }>()
  for (const row of rows) {
    const { operation, path, refusal } = log.at(row)
    if (canGiveSecretId(operation) && refusal === null) made.set(path, { write: row, logins: 0 })
  }
  const roles = new Map<string, { readonly row: number; readonly id: { readonly write: number; logins: number } }[]>()
  for (const row of made.size === 0 ? [] : rows) {
    const { operation, path, began, caller, refusal } = log.at(row)
    const id = isLoginAttempt(operation) ? made.get(path) : undefined
    if (id === undefined) continue
    const isFirst = id.logins === 0
    if (refusal === null) id.logins += 1
    if (isFirst && began - log.at(id.write).ended <= GAP_MAX)
      addTo(roles, `${operation.namespace} ${operation.mount} ${caller.role}`, { row, id })
  }
  return [...roles.values()].map((logins) =>
    logins
      .filter(({ id }) => id.logins <= 1 || logins.length >= SECRET_IDS_MIN)
      .map(({ row, id }) => ({ row, write: id.write })),
  )
}
