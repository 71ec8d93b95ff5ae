/**
 * Tracks how one cluster relates to the others in a history: which cluster it replicates from, and how far it has got.
 *
 * A promotion, a demotion or a paths filter can change that. Such a request counts as soon as it is sent, because it
 * may be carried out even if the reply is lost.
 */

import { isSuccessStatus, type CallRecord, type HistoryRecord } from '@fourtwelve/protocol'
import type { IssuedIndex, IssuedIndexes } from '../calls/index-headers.ts'
import { LruMap } from '../memory/lru-map.ts'
import type { TokenOrigin, TokenOrigins } from '../tokens/origins.ts'
import { PrimaryPositions } from './primary-positions.ts'

export const PROMOTE = 'sys/replication/performance/secondary/promote'
export const DEMOTE = 'sys/replication/performance/primary/demote'
export const CHANGES_ROLE: RegExp = /^sys\/replication\/performance\/(?:secondary\/|primary\/demote)/
const FILTERS_PATHS = /^sys\/replication\/performance\/primary\/paths-filter\//
/** The number of recent role-changing requests, such as promotions and demotions, that are remembered. */
const ROLE_CALLS_MAX = 1024

/** The part of another cluster's `RunFacts` that this file needs. */
interface OtherCluster {
  readonly indexes: IssuedIndexes
  readonly tokens: TokenOrigins
}

/** A value of X-Vault-Index or a token, and the cluster that has issued it. */
export interface FromElsewhere<Facts, Issued> {
  readonly issuer: Facts
  readonly issued: Issued
}

export class Replication<Facts extends OtherCluster> {
  /** How far this cluster had copied its primary. */
  readonly positions: PrimaryPositions = new PrimaryPositions()
  #others: readonly Facts[] = []
  #primary: Facts | null = null
  #mayHaveNewRole = false
  #mayBeFiltered = false
  /** The paths of requests that may change a cluster's replication role, by call id. */
  readonly #roleCalls = new LruMap<number, string>(ROLE_CALLS_MAX)
  /** The last entry that a role-changing request wrote to this cluster's log. */
  #roleEntry: { readonly index: number; readonly isPromotion: boolean } | null = null

  /** Sets the other clusters, and the one that this cluster replicates from whenever it is a secondary. */
  connect(others: readonly Facts[], primary: Facts | null): void {
    this.#others = others
    this.#primary = primary
  }

  observe(record: HistoryRecord): void {
    if (this.#others.length === 0) return
    if (record.kind === 'call') this.#observeCall(record)
    else this.positions.observe(record)
    if (this.#mayHaveNewRole) this.#observeRole(record)
  }

  #observeCall(call: CallRecord): void {
    if (!call.path.startsWith('sys/replication/')) return
    this.#mayBeFiltered ||= FILTERS_PATHS.test(call.path)
    if (!CHANGES_ROLE.test(call.path)) return
    this.#mayHaveNewRole = true
    this.#roleCalls.set(call.id, call.path)
  }

  /**
   * Tracks the entries of role changes. Only a successful reply proves a promotion, because a refused request may also
   * write an entry, to count a use of its token.
   */
  #observeRole(record: HistoryRecord): void {
    if (record.kind === 'renumber') this.#roleEntry = null
    if (record.kind === 'entry' && this.#roleCalls.get(Number(record.request)) !== undefined)
      this.#roleEntry = { index: record.index, isPromotion: false }
    if (record.kind !== 'reply' || !isSuccessStatus(record.status) || this.#roleEntry === null) return
    const { index } = this.#roleEntry
    if (record.lastWritten === index && this.#roleCalls.get(record.id) === PROMOTE)
      this.#roleEntry = { index, isPromotion: true }
  }

  /** Whether a node that had applied `applied` certainly belonged to a promoted cluster. */
  isPromotedAt(applied: number | undefined): boolean {
    return this.#roleEntry?.isPromotion === true && applied !== undefined && applied >= this.#roleEntry.index
  }

  get others(): readonly Facts[] {
    return this.#others
  }

  get hasOthers(): boolean {
    return this.#others.length > 0
  }

  /**
   * The cluster whose log this one copies whenever it is a secondary, if that is known. It can also be set for a
   * current primary.
   */
  get primary(): Facts | null {
    return this.#mayHaveNewRole && this.#others.length > 1 ? null : this.#primary
  }

  /** Whether a cluster may have been promoted or demoted. */
  get mayHaveNewRole(): boolean {
    return this.#mayHaveNewRole
  }

  /** Whether the primary may hide paths from its secondaries. */
  get mayBeFiltered(): boolean {
    return this.#mayBeFiltered
  }

  indexOfOther(value: string): FromElsewhere<Facts, IssuedIndex> | undefined {
    return this.#find((facts) => facts.indexes.find(value))
  }

  tokenOfOther(token: CallRecord['token']): FromElsewhere<Facts, TokenOrigin> | undefined {
    return this.#find((facts) => facts.tokens.of(token))
  }

  #find<Issued>(by: (facts: Facts) => Issued | undefined): FromElsewhere<Facts, Issued> | undefined {
    for (const issuer of this.#others) {
      const issued = by(issuer)
      if (issued !== undefined) return { issuer, issued }
    }
    return undefined
  }
}
