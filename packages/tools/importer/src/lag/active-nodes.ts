/**
 * Finds out which node was active at each time. No field of an audit log says so, but only the active node stores a
 * write or executes a forwarded request, and only a standby forwards.
 */

import { countLeading } from '@fourtwelve/protocol'
import { isDeletion, isKv, isUndeletion, isWrite } from '../log/operation.ts'
import { OUTCOME } from '../log/outcome.ts'
import { NO_TOKEN } from '../log/digest.ts'
import type { History, LoggedRequest, RequestLog } from '../log/request-log.ts'

export type NodeRole = 'active' | 'standby' | 'unknown'

/**
 * A period in which one node was active. It lasts from the first to the last request that shows this, in milliseconds
 * since 1970, and `signs` is the number of such requests.
 */
interface Term {
  readonly node: number
  readonly from: number
  to: number
  signs: number
}

/**
 * A file is assumed to mix the entries of several nodes if, for more than this share of its forwarded requests, it
 * contains both the standby's and the active node's entry.
 */
const MIXED_SHARE_MIN = 0.1
/**
 * The limits for recognizing a file that is a random slice of a combined log, and not the log of one node. Such a file
 * appears to become the active node at least `termsMin` times, each time for at most `signsPerTermMax` writes on
 * average.
 */
const INTERLEAVED = { termsMin: 4, signsPerTermMax: 4 }

export class ActiveNodes {
  /** Whether the log shows which node was the active node and which nodes were standbys. */
  readonly areKnown: boolean
  readonly hasWrites: boolean
  readonly #terms: Term[] = []
  readonly #mixed = new Set<number>()
  /** Maps each node to the times at which it forwarded a request. */
  readonly #forwardings = new Map<number, number[]>()

  constructor(log: RequestLog, { all: rows, twins }: History) {
    const outcomeOf = (row: number): number => log.detailsAt(row).outcome
    const withOwnTwin = new Map<number, number>()
    for (const row of rows) {
      const twin = twins.get(row)
      if (twin === undefined && outcomeOf(row) !== OUTCOME.forwarded) continue
      const { node } = log.detailsAt(row)
      const times = this.#forwardings.get(node) ?? []
      this.#forwardings.set(node, times)
      times.push(log.at(row).began)
      if (twin !== undefined && log.detailsAt(twin).node === node) increment(withOwnTwin, node)
    }
    for (const [node, own] of withOwnTwin)
      if (own > MIXED_SHARE_MIN * (this.#forwardings.get(node)?.length ?? 0)) this.#mixed.add(node)
    const succeeded = rows.filter((row) => !twins.has(row) && outcomeOf(row) === OUTCOME.succeeded)
    for (const isSign of [needsActiveNode, mayNeedActiveNode]) {
      if (this.#terms.length > 0) break
      for (const row of succeeded) {
        const request = log.at(row)
        if (isSign(request)) this.#extendTerm(log.detailsAt(row).node, request.began)
      }
    }
    this.#findInterleavedFiles()
    this.hasWrites = this.#terms.length > 0
    const isOfStandby = (row: number): boolean => this.roleOf(log.detailsAt(row).node, log.at(row).began) === 'standby'
    // If no file shows a standby, a file with writes may contain the entries of all nodes, so its node's role is
    // unknown. This does not apply if other inputs show that the standbys have answered nothing.
    if (!log.hasIdleStandbys && !rows.some(isOfStandby)) for (const { node } of this.#terms) this.#mixed.add(node)
    this.areKnown = this.hasWrites && this.#mixed.size === 0
  }

  roleOf(node: number, time: number): NodeRole {
    if (this.#mixed.has(node) || this.#terms.length === 0) return 'unknown'
    const next = countLeading(this.#terms, ({ from }) => from <= time)
    const [before, after] = [this.#terms[next - 1], this.#terms[next]]
    if (before !== undefined && time <= before.to) return before.node === node ? 'active' : 'standby'
    const mayStillLead = before?.node === node && !this.#hasForwarded(node, before.to, time)
    const mayLeadAlready = after?.node === node && !this.#hasForwarded(node, time, after.from)
    if (!mayStillLead && !mayLeadAlready) return 'standby'
    // Between two periods with a known active node, the log does not show when the leadership changed.
    return before === undefined || after === undefined ? 'active' : 'unknown'
  }

  #extendTerm(node: number, time: number): void {
    const last = this.#terms.at(-1)
    if (last?.node === node && !this.#hasForwarded(node, last.to, time)) {
      last.to = time
      last.signs += 1
    } else this.#terms.push({ node, from: time, to: time, signs: 1 })
  }

  #findInterleavedFiles(): void {
    const [terms, signs] = [new Map<number, number>(), new Map<number, number>()]
    for (const term of this.#terms) {
      increment(terms, term.node)
      increment(signs, term.node, term.signs)
    }
    for (const [node, own] of terms)
      if (own >= INTERLEAVED.termsMin && (signs.get(node) ?? 0) <= INTERLEAVED.signsPerTermMax * own)
        this.#mixed.add(node)
  }

  #hasForwarded(node: number, from: number, to: number): boolean {
    const times = this.#forwardings.get(node) ?? []
    return (times[countLeading(times, (time) => time <= from)] ?? Infinity) <= to
  }
}

/**
 * Whether only the active node can have handled a request. Not every write proves this: an unknown engine may only
 * compute a result, and a Vault standby handles logins. A standby also accepts a request to delete or undelete
 * something that it does not have.
 */
function needsActiveNode({ isForwarded, method, operation, refusal, wrapping }: LoggedRequest): boolean {
  if (isForwarded || wrapping !== NO_TOKEN || operation.action === 'child') return true
  if (refusal !== null || method === 'read' || method === 'list') return false
  if (isDeletion(operation) || isUndeletion(operation)) return false
  const isKnownToStore = operation.engine !== '' && isKv(operation)
  const isConfiguration = operation.mount === 'sys' && /^(?:polic|mounts\/|auth\/)/.test(operation.key)
  return operation.action === 'create' || isKnownToStore || isConfiguration
}

/**
 * Whether a request was probably handled by the active node: a deletion, a write to any engine, or a login for a
 * service token. This test is used only if no successful request passes `needsActiveNode`.
 */
const mayNeedActiveNode = ({ operation, refusal, caller }: LoggedRequest): boolean =>
  refusal === null &&
  (isWrite(operation.action) || isDeletion(operation) || (operation.action === 'login' && !caller.isBatch))

function increment(counts: Map<number, number>, key: number, step: number = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + step)
}
