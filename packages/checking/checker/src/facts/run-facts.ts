/**
 * Collects the facts that all invariants share about the history so far: the servers' configuration, open calls,
 * tokens, the log, and the leaders. Facts that were not used for a long time are forgotten and then count as unknown,
 * as do calls that were open when the log was renumbered.
 */

import {
  DEFAULT_SERVER_CONFIG,
  dialectOf,
  DIALECTS,
  isSuccessStatus,
  ONLY_CLUSTER,
  type CallRecord,
  type ClusterName,
  type Dialect,
  type EntryRecord,
  type FaultRecord,
  type ForwardingAllowed,
  type HistoryRecord,
  type ListenerStanza,
  type ReplyRecord,
  type Switches,
  type TokenRecord,
} from '@fourtwelve/protocol'
import { CallMemory } from '../calls/call-memory.ts'
import { IssuedIndexes } from '../calls/index-headers.ts'
import { RequestWrites, type RequestWrite } from '../calls/request-writes.ts'
import { AcknowledgedWrites } from '../clusters/acknowledged-writes.ts'
import { Replication } from '../clusters/replication.ts'
import { ClusterLog } from '../log/cluster-log.ts'
import { TokenLedger } from '../tokens/ledger.ts'
import { TokenOrigins } from '../tokens/origins.ts'
import type { Unchecked } from '../skips/reasons.ts'

const SNAPSHOT_PATH = 'sys/storage/raft/snapshot'

export class RunFacts {
  /** The cluster that these facts describe. */
  readonly cluster: ClusterName
  readonly replication: Replication<RunFacts> = new Replication()
  readonly calls: CallMemory = new CallMemory()
  readonly log: ClusterLog = new ClusterLog()
  readonly ledger: TokenLedger = new TokenLedger()
  readonly tokens: TokenOrigins = new TokenOrigins(this.ledger, this.calls.ofSession())
  readonly indexes: IssuedIndexes = new IssuedIndexes(this.calls.ofSession())
  /** Acknowledged writes are tracked only if the history has several clusters. */
  readonly acknowledged: AcknowledgedWrites = new AcknowledgedWrites()
  readonly #writes = new RequestWrites()
  readonly #killed = new Map<string, FaultRecord>()
  #nodes: ReadonlySet<string> = new Set()
  #switches: Switches = DEFAULT_SERVER_CONFIG.switches
  #forwarding: ForwardingAllowed | null = null
  #dialect: Dialect = DIALECTS.vault
  #listener: ListenerStanza | null = null
  #renumberings = 0
  #wasRestored = false
  #clocksAgree = true

  constructor(cluster: ClusterName = ONLY_CLUSTER) {
    this.cluster = cluster
  }

  /** Takes the next record. Returns the call of a reply, if that is known. */
  observe(record: HistoryRecord): CallRecord | undefined {
    this.replication.observe(record)
    switch (record.kind) {
      case 'call':
        this.calls.open(record)
        return undefined
      case 'reply':
        return this.#observeReply(record)
      case 'run':
        this.#nodes = new Set(record.nodes)
        this.#switches = record.switches
        this.#forwarding = record.forwarding ?? null
        this.#dialect = dialectOf(record)
        this.#listener = record.listener ?? null
        this.indexes.of(record.cluster, this.#dialect)
        return undefined
      case 'fault':
        if (record.fault === 'clock-skew') this.#clocksAgree = false
        if (record.fault === 'kill' && this.#nodes.has(record.target) && !this.#killed.has(record.target))
          this.#killed.set(record.target, record)
        if (record.fault === 'restart') this.#killed.delete(record.target)
        return undefined
      case 'renumber':
        this.calls.forgetOpen()
        this.indexes.renumber()
        this.acknowledged.clear()
        this.#killed.clear()
        this.#renumberings++
        this.#wasRestored ||= record.reason === 'restore'
        break
      case 'entry':
        if (this.callOf(record)?.path.startsWith(SNAPSHOT_PATH) === true) this.ledger.markRestore(record)
        break
      case 'commit':
      case 'apply':
      case 'lead':
      case 'resign':
      case 'recover':
      case 'final-state':
        break
    }
    this.#writes.observe(record)
    this.ledger.observe(record)
    this.log.observe(record)
    return undefined
  }

  #observeReply(reply: ReplyRecord): CallRecord | undefined {
    const call = this.calls.close(reply.id)
    if (call === undefined) return undefined
    const { index, token, grant } = reply
    if (index !== null && index !== '') this.indexes.add(index, call, reply)
    if (this.replication.hasOthers) this.#acknowledge(call, reply)
    if (token !== null) {
      const isBatch = token.type === 'batch'
      const salted = isBatch ? null : (this.writeOf(call, reply)?.token ?? null)
      const parent = isBatch && grant?.orphan === false ? (this.tokens.of(call.token)?.salted ?? null) : null
      this.tokens.add(token, call, reply, salted, parent)
    }
    return call
  }

  #acknowledge(call: CallRecord, reply: ReplyRecord): void {
    if (!isSuccessStatus(reply.status) || reply.version === undefined) return
    const write = this.writeOf(call, reply)
    if (write?.secret == null || write.secret.local === true) return
    const { key, version } = write.secret
    this.acknowledged.add({ key, version, index: write.last.index, call, reply })
  }

  get switches(): Switches {
    return this.#switches
  }

  get dialect(): Dialect {
    return this.#dialect
  }

  /** The consistency options of OpenBao's listener, or null if the history does not have them. */
  get listener(): ListenerStanza | null {
    return this.#listener
  }

  /** Whether the request asks for the active node. OpenBao ignores X-Vault-Forward. */
  asksForActive({ forward }: CallRecord): boolean {
    return forward === 'forward' && this.#dialect.name === 'vault'
  }

  /** What the servers allow a standby to forward; null if unknown. */
  get forwarding(): ForwardingAllowed | null {
    return this.#forwarding
  }

  /** The nodes of this cluster that were killed and not restarted, with the fault that killed each. */
  get killed(): ReadonlyMap<string, FaultRecord> {
    return this.#killed
  }

  get renumberings(): number {
    return this.#renumberings
  }

  /** Whether no clock was skewed so far. Otherwise nodes disagree about when a lease ends. */
  get clocksAgree(): boolean {
    return this.#clocksAgree
  }

  /** What a request wrote, as far as that is known. */
  writeOf(call: CallRecord, { lastWritten, status, forwarded }: ReplyRecord): RequestWrite | undefined {
    // Trust `lastWritten === 0` only if the replying node has seen the request finish.
    const isFinal = status > 0 && (status < 300 || (status < 500 && (status >= 400 || forwarded === null)))
    return lastWritten === 0 && isFinal ? undefined : this.#writes.find(lastWritten ?? 0, call.id)
  }

  /**
   * Returns the writes of the request that wrote an entry. Returns undefined if no request did, or if the entry was
   * lost or is no longer kept.
   */
  writeAt({ index, request }: EntryRecord): RequestWrite | undefined {
    const write = this.#writes.at(index)
    return write?.request === request ? write : undefined
  }

  /** The open call that an entry belongs to. */
  callOf({ request }: EntryRecord): CallRecord | undefined {
    return this.calls.find(Number(request))
  }

  /**
   * Returns whether every server would check this request's token. A server that accepts a token with a wrong MAC does
   * not check that token's index.
   */
  checksToken(call: CallRecord): boolean {
    const acceptsAnyMac = this.#switches.invalid_token === 'accepted'
    if (acceptsAnyMac && (call.tampered === true || this.tokens.modifiedFrom(call.token) !== undefined)) return false
    return this.calls.checksOf(call).token === 'checked'
  }

  /** Says why `checksToken` is false for a request. */
  whyTokenIsUnchecked(call: CallRecord): Unchecked {
    const { token } = this.calls.checksOf(call)
    if (token === 'unchecked' || call.token.type === 'none') return 'not-applicable'
    return token === 'unsure' ? 'path-unclear' : 'switched-off'
  }

  /** Says why the log of this cluster has nothing about a token. */
  whyTokenIsUnknown(token: TokenRecord): Unchecked {
    if (token.type !== 'service' && token.type !== 'short') return 'not-applicable'
    return this.#renumberings > 0 ? 'log-renumbered' : 'token-unknown'
  }

  /**
   * Whether servers check indexes at all. The Community edition does not (docs/vault/replication.md#community-edition).
   */
  get checksIndexes(): boolean {
    return this.#switches.edition !== 'community'
  }

  /**
   * Whether standbys check the index in a token. With Consul storage, a switch decides that
   * (docs/vault/replication.md#consul-storage).
   */
  get standbysCheckTokens(): boolean {
    return this.#switches.storage === 'raft' || this.#switches.consul_index_check === 'on'
  }

  /** Whether one of several values of X-Vault-Index is enough (docs/vault/requests.md#several-index-headers). */
  get anyIndexSuffices(): boolean {
    return this.#switches.multiple_indexes === 'any'
  }

  /**
   * Whether malformed, forged and foreign values of X-Vault-Index are ignored, not rejected
   * (docs/vault/requests.md#bad-index-header).
   */
  get ignoresBadIndexes(): boolean {
    return this.#switches.invalid_index === 'ignore'
  }

  /**
   * Whether the index in a token of an older epoch is checked, although it means nothing
   * (docs/vault/requests.md#old-epoch).
   */
  get checksOldEpochs(): boolean {
    return this.#switches.old_epoch === 'checked'
  }

  /**
   * Whether the active node has every index that was issued in its epoch. This is false after a restore that kept the
   * epoch.
   */
  get activeHasItsEpoch(): boolean {
    return !this.#wasRestored || this.#switches.epoch_on_restore === 'incremented'
  }

  /**
   * Returns whether a reply's data is known to be from exactly the index in its `applied` field. With Consul storage,
   * reads can be newer. A standby that does not know its index after an election reports 0 (`index_after_election`).
   */
  appliedMatchesReads({ applied }: ReplyRecord): boolean {
    return this.#switches.storage === 'raft' && applied !== undefined && applied > 0
  }

  /**
   * Returns whether the serving node is known to have been the active node during the whole request. A deposed node may
   * still believe that it is active.
   */
  isServedByActive(call: CallRecord, reply: ReplyRecord): boolean {
    const { servedBy, node = call.node, forwarded } = reply
    if (servedBy === undefined) return false
    const { newest } = this.log.leaderships
    if (newest === null) return forwarded != null && servedBy !== node
    // A re-elected node can stay a standby until it takes the lock (docs/vault/failover.md#second-step-down).
    const { failover, storage } = this.#switches
    const maySleep = failover === 'real' && storage === 'raft' && newest.hasLedBefore
    const activeSince = maySleep ? (newest.lockedAt ?? Infinity) : newest.since
    return newest.node === servedBy && newest.ended === null && activeSince <= call.t
  }
}
