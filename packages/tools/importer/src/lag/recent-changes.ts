/**
 * Finds the recent changes that a request may depend on. Which paths a change affects is known only to its engine, so a
 * request may depend on any change to its mount. Only secrets and tokens are known to be independent of each other.
 */

import { isDeletion, isKv, type Action, type Operation } from '../log/operation.ts'
import { NO_VALUE } from '../log/references.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { RecentWrites } from './recent-writes.ts'
import { haveSameSender, nameSender } from './senders.ts'

const ON_OWN_TOKEN: ReadonlySet<Action> = new Set(['lookup', 'renew', 'revoke'])

export const storesSecrets = (operation: Operation): boolean => isKv(operation) || operation.engine === 'cubbyhole'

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

  /** A change counts for `window` milliseconds after its response. */
  constructor(log: RequestLog, rows: Uint32Array, window: number) {
    this.#log = log
    this.#window = window
    this.#changes = new RecentWrites(window)
    this.#tokensByAccessor = resolveAccessors(log, rows)
  }

  /** Changes must be added in the order of time. */
  add(change: LoggedRequest): void {
    for (const subject of new Set([this.#nameSubject(change), nameMount(change)])) {
      const { latest, otherStep, ofSender, ofToken, ofName } = this.#listKeys(subject, change)
      const replaced = this.#changes.find([latest], (earlier) => !isSameStep(earlier, change))
      this.#changes.add([latest, ofSender, ofToken, ofName], change)
      if (replaced !== undefined) this.#changes.add([otherStep], replaced)
    }
  }

  /**
   * Returns the latest change of the request's own sender, and the latest change of anybody else, as far as they exist.
   * `related` adds writes that the caller has found in other ways.
   */
  find(request: LoggedRequest, related: readonly LoggedRequest[] = []): readonly LoggedRequest[] {
    const isRecent = ({ ended }: LoggedRequest): boolean => request.began - ended <= this.#window
    const changes = Object.values(this.#listKeys(this.#nameSubject(request), request))
      .flatMap((key) => this.#changes.find([key], isRecent) ?? [])
      .concat(related.filter(isRecent))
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

  /** Names the data that a request concerns: one token, one secret, or else the whole mount, as for a listing. */
  #nameSubject(request: LoggedRequest): string {
    const { token, operation, path, named } = request
    if (ON_OWN_TOKEN.has(operation.action)) return `${token}`
    if (operation.engine === 'token' && named !== NO_VALUE) return `${this.#tokensByAccessor.get(named) ?? named}`
    const mount = nameMount(request)
    return storesSecrets(operation) && operation.action !== 'list' ? `${mount} ${path}` : mount
  }
}
