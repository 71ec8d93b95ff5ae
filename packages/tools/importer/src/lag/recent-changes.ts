/**
 * Finds the recent changes that a request may depend on. Which paths a change affects is known only to its engine, so a
 * request may depend on any change to its mount. Only secrets, transit keys and tokens are known to be independent of
 * each other.
 */

import { findChangedPolicies } from '../log/changed-policies.ts'
import { NO_TOKEN } from '../log/digest.ts'
import {
  findChangedPolicy,
  findStoredPath,
  isDeletion,
  isKv,
  listChangedFolders,
  readTransitRequest,
  type Action,
  type Operation,
} from '../log/operation.ts'
import { NO_VALUE } from '../log/references.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { listAccessRules, nameChangedRule } from './access-rules.ts'
import { RecentWrites } from './recent-writes.ts'
import { haveSameSender, nameSender } from './senders.ts'

const ON_OWN_TOKEN: ReadonlySet<Action> = new Set(['lookup', 'renew', 'revoke'])

export const storesSecrets = (operation: Operation): boolean => isKv(operation) || operation.engine === 'cubbyhole'

const revokesToken = ({ engine, key }: Operation): boolean => engine === 'token' && key.startsWith('revoke')

/** Returns a text that is equal for changes which differ only in the name of what they change. */
export function classifyChange(operation: Operation): string {
  const parts = operation.key.split('/')
  return `${isDeletion(operation)} ${storesSecrets(operation) ? '' : `${parts[0]} ${parts.length}`}`
}

/** Whether two changes look like the same step in two runs of one job. */
const isSameStep = (a: LoggedRequest, b: LoggedRequest): boolean =>
  a.caller.role === b.caller.role && classifyChange(a.operation) === classifyChange(b.operation)

/** Names the mount of a request. Each token's cubbyhole counts as a mount of its own. */
export const nameMount = ({ token, operation: { engine, namespace, mount } }: LoggedRequest): string =>
  `${engine === 'cubbyhole' ? token : ''} ${namespace} ${mount}`

/** Names the secret, the listing or the transit key that a request concerns, or returns null for any other request. */
export function nameOwnData(request: LoggedRequest): string | null {
  const { operation, path } = request
  if (storesSecrets(operation)) return `${nameMount(request)} ${path}`
  const key = readTransitRequest(operation)?.name ?? /^(?:keys|restore)\/([^/]+)/.exec(operation.key)?.[1]
  return operation.engine === 'transit' && key !== undefined ? `${nameMount(request)} key ${key}` : null
}

/** Maps each accessor that a request names to its token, if the log shows the creation of that token. */
function resolveAccessors(log: RequestLog, rows: Uint32Array): ReadonlyMap<number, number> {
  const accessors = new Set<number>()
  const tokens = new Map<number, number>()
  for (const row of rows.toReversed()) {
    const { operation, named, issued, returned } = log.at(row)
    if (operation.key.endsWith('-accessor') && named !== NO_VALUE) accessors.add(named)
    else if (issued !== NO_VALUE && accessors.delete(returned)) tokens.set(returned, issued)
  }
  return tokens
}

export class RecentChanges {
  readonly #log: RequestLog
  readonly #window: number
  readonly #changes: RecentWrites
  readonly #tokensByAccessor: ReadonlyMap<number, number>
  readonly #changedPolicies: ReadonlySet<string>
  #accessChangedAt = -Infinity

  /** A change counts for `window` milliseconds after its response. */
  constructor(log: RequestLog, rows: Uint32Array, window: number) {
    this.#log = log
    this.#window = window
    this.#changes = new RecentWrites(window)
    this.#tokensByAccessor = resolveAccessors(log, rows)
    this.#changedPolicies = new Set(findChangedPolicies(log, rows).keys())
  }

  /** Changes must be added in the order of time. */
  add(change: LoggedRequest): void {
    const mount = nameMount(change)
    const listings = storesSecrets(change.operation) ? this.#log.detailsAt(change.row).listings : []
    // The log keeps the hashes of two folders. Those above them are known only by their names, which hide IDs.
    const above = listings.length === 0 ? [] : listChangedFolders(change.operation).slice(listings.length)
    const revoked = revokesToken(change.operation) ? [`revoked ${this.#nameRevoked(change)}`] : []
    this.#changes.add(
      [`${mount} ${change.path}`, ...above.map((name) => `${mount} folder ${name}`), ...revoked],
      change,
    )
    const policy = findChangedPolicy(change.operation)
    const rule = nameChangedRule(change.operation)
    if (rule !== null && (policy === null || this.#changedPolicies.has(policy))) {
      this.#changes.add([rule], change)
      this.#accessChangedAt = Math.max(this.#accessChangedAt, change.ended)
    }
    for (const subject of new Set([this.#nameSubject(change), mount, ...listings.map((path) => `${mount} ${path}`)])) {
      const { latest, otherStep, ofSender, ofToken, ofName } = this.#listKeys(subject, change)
      const replaced = this.#changes.find([latest], (earlier) => !isSameStep(earlier, change))
      this.#changes.add([latest, ofSender, ofToken, ofName], change)
      if (replaced !== undefined) this.#changes.add([otherStep], replaced)
    }
  }

  /** Remembers the token that a request has issued, if any, for the requests that name it in their body. */
  addIssuedToken(request: LoggedRequest): void {
    if (request.issued !== NO_TOKEN) this.#changes.add([`issued ${request.issued}`], request)
  }

  /** Returns the latest changes to exactly the token, the path or the name that a request refers to. */
  findExact(request: LoggedRequest): readonly LoggedRequest[] {
    const mount = nameMount(request)
    // Outside KV, the same name is enough: `issue/web` may need `roles/web`.
    const byName = storesSecrets(request.operation) ? [] : [this.#listKeys(mount, request).ofName]
    return this.#lookUp([this.#nameIssued(request), `${mount} ${request.path}`, ...byName], request)
  }

  /**
   * Returns the latest change of the request's own sender, and the latest change of anybody else, as far as they exist.
   * `related` adds writes that the caller has found in other ways.
   */
  find(request: LoggedRequest, related: readonly LoggedRequest[] = []): readonly LoggedRequest[] {
    const { ofSender, ofToken } = this.#listKeys(nameMount(request), request)
    // A listing may also need a change deep below its folder, so it counts every change of its own token in the mount.
    const ofFolder = `${nameMount(request)} folder ${findStoredPath(request.operation)}`
    const ofListing = request.operation.action === 'list' ? [ofSender, ofToken, ofFolder] : []
    const keys = [...Object.values(this.#listKeys(this.#nameSubject(request), request)), this.#nameIssued(request)]
    // A standby that lacks a revocation or a stricter access rule accepts what the active node refuses.
    const rules = request.began - this.#accessChangedAt <= this.#window ? listAccessRules(request) : []
    const ofAccess = [`revoked ${request.token}`, ...rules]
    const changes = this.#lookUp([...keys, ...ofListing, ...ofAccess], request)
      .concat(related.filter((change) => this.#isRecent(change, request)))
      .toSorted((a, b) => b.ended - a.ended)
    const own = changes.find((change) => haveSameSender(change, request))
    if (own === undefined) return changes.slice(0, 1)
    // A standby applies changes in order, so if it has the sender's own change, it also has all earlier changes.
    const other = changes.find(
      (change) =>
        !haveSameSender(change, request) && change.ended > own.began && !this.#isParallelRun(change, own, request),
    )
    return other === undefined ? [own] : [own, other]
  }

  #isRecent(change: LoggedRequest, request: LoggedRequest): boolean {
    return request.began - change.ended <= this.#window
  }

  #lookUp(keys: readonly string[], request: LoggedRequest): readonly LoggedRequest[] {
    return keys.flatMap((key) => this.#changes.find([key], (change) => this.#isRecent(change, request)) ?? [])
  }

  /**
   * Whether a change belongs to another run of the request's job, as when several jobs each issue a certificate and
   * then read the CA. Each run is assumed to need its own change, unless its request names only the other one.
   */
  #isParallelRun(change: LoggedRequest, own: LoggedRequest, request: LoggedRequest): boolean {
    const isNamed = ({ row }: LoggedRequest): boolean =>
      this.#log.detailsAt(row).name === this.#log.detailsAt(request.row).name
    return change.token !== own.token && isSameStep(change, own) && (isNamed(own) || !isNamed(change))
  }

  /** A subject has several keys, so that the changes of parallel runs hide no change that a request may need. */
  #listKeys(
    subject: string,
    request: LoggedRequest,
  ): Record<'latest' | 'otherStep' | 'ofSender' | 'ofToken' | 'ofName', string> {
    return {
      latest: subject,
      otherStep: `${subject} other step`,
      ofSender: `${subject} sender ${nameSender(request)}`,
      ofToken: `${subject} token ${request.token}`,
      ofName: `${subject} name ${this.#log.detailsAt(request.row).name}`,
    }
  }

  #resolveNamed({ named }: LoggedRequest): number {
    return this.#tokensByAccessor.get(named) ?? named
  }

  #nameRevoked(revocation: LoggedRequest): number {
    return revocation.named === NO_VALUE ? revocation.token : this.#resolveNamed(revocation)
  }

  #nameIssued(request: LoggedRequest): string {
    return `issued ${this.#resolveNamed(request)}`
  }

  /** Names the data that a request concerns: one token, secret, listing or transit key, or else the whole mount. */
  #nameSubject(request: LoggedRequest): string {
    const { token, operation, named } = request
    if (ON_OWN_TOKEN.has(operation.action)) return `${token}`
    if (operation.engine === 'token' && named !== NO_VALUE) return `${this.#resolveNamed(request)}`
    return nameOwnData(request) ?? nameMount(request)
  }
}
