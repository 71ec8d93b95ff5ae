/**
 * Secrets of KV version 2: which paths name them, which requests may delete them, and their versions in the committed
 * log.
 */

import { micros, type CallRecord, type EntryFact, type EntryRecord, type Micros } from '@fourtwelve/protocol'

/** Whether a path has the form `MOUNT/data/...`, like the data of a KV version 2 secret. */
export const isSecretPath = ({ path }: Pick<CallRecord, 'path'>): boolean =>
  path.startsWith('/data/', path.indexOf('/'))

/**
 * The maximum number of deleted secrets that are tracked individually. Beyond that, every secret counts as possibly
 * replaced.
 */
const REMOVED_MAX = 65_536

const METADATA = /^([^/]+)\/metadata\/(.+)$/
/** Matches the paths at which a request can move or remove a whole mount, or restore a backup. */
const REPLACES_SECRETS = /^sys\/(?:mounts|remount|storage\/raft\/snapshot)/
/**
 * Matches requests after which secrets may be missing: a promoted secondary lacks its primary's last writes, and a
 * paths filter hides secrets.
 */
const LOSES_SECRETS = /^sys\/replication\/performance\//
const CREATES_MOUNT = /^(?:POST|PUT) sys\/mounts\//

/**
 * Secrets that may have been deleted, so that their versions start again. A request counts when it is sent, because it
 * may be carried out even if its reply is lost.
 */
export class RemovedSecrets {
  readonly #paths = new Set<string>()
  #mayHaveMoved = false
  #mayBeLost = false

  /** Returns the path of the secret that a call deletes, if any. */
  observe({ method, path }: CallRecord): string | null {
    if (method === 'DELETE') {
      const [, mount, secret] = METADATA.exec(path) ?? []
      if (mount !== undefined && secret !== undefined) return this.#remove(`${mount}/data/${secret}`)
    }
    // `isReadMethod` would also skip HEAD, which could change the verdicts on a saved history.
    if (method === 'GET' || method === 'LIST' || !path.startsWith('sys/')) return null
    if (LOSES_SECRETS.test(path)) this.#mayBeLost = true
    if (REPLACES_SECRETS.test(path) && !CREATES_MOUNT.test(`${method} ${path}`)) this.#mayHaveMoved = true
    return null
  }

  has(path: string): boolean {
    return this.#paths.has(path)
  }

  /** Whether a path may now lead to a different secret, for example because a mount was moved or removed. */
  get mayHaveMoved(): boolean {
    return this.#mayHaveMoved
  }

  /**
   * Notes that any secret in this secondary may go back to an older version, because the primary's log was renumbered.
   */
  loseAny(): void {
    this.#mayBeLost = true
  }

  /** Whether any secret may have an older version than before. */
  get mayBeLost(): boolean {
    return this.#mayBeLost
  }

  #remove(path: string): string {
    this.#paths.add(path)
    if (this.#paths.size > REMOVED_MAX) this.#mayHaveMoved = true
    return path
  }
}

/** At least this many recent changes of each secret are kept, which is more than a standby usually lags behind. */
const VERSIONS_KEPT = 256

export type SecretFact = Extract<EntryFact, { readonly what: 'secret' | 'secret-deleted' }>

export interface SecretState {
  /** The version is 0 if the secret does not exist. */
  readonly version: number
  readonly entry: EntryRecord
  /**
   * The time at which this version becomes deleted, by the writing node's clock. It is 0 if already deleted, and null
   * for never.
   */
  readonly deletedAt: Micros | null
  readonly isDestroyed: boolean
}

export class SecretVersions {
  #states: SecretState[] = []
  #isComplete = true

  change(fact: SecretFact, entry: EntryRecord): void {
    if (this.#states.length === 2 * VERSIONS_KEPT) {
      this.#states = this.#states.slice(VERSIONS_KEPT)
      this.#isComplete = false
    }
    const version = fact.what === 'secret' ? fact.version : 0
    const isDestroyed = fact.what === 'secret' && fact.destroyed === true
    this.#states.push({ version, entry, deletedAt: isDestroyed ? micros(0) : deletedAt(fact, entry), isDestroyed })
  }

  /**
   * Returns the secret's state after entry `index`: `none` if it did not exist yet, or null if that is no longer known.
   */
  at(index: number): SecretState | 'none' | null {
    let at = this.#states.length - 1
    while (at >= 0 && (this.#states[at]?.entry.index ?? 0) > index) at--
    return this.#states[at] ?? (this.#isComplete ? 'none' : null)
  }
}

function deletedAt(fact: SecretFact, { t }: EntryRecord): Micros | null {
  if (fact.what === 'secret-deleted' || fact.until === undefined) return null
  return micros(fact.until <= 0 ? 0 : t + fact.until)
}
