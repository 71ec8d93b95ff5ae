/**
 * Creates a cluster. A temporary single node writes mounts, policies, the root token, and what the user's first
 * requests write. Every node of the cluster starts with these entries.
 */

import type {
  ClusterId,
  ClusterName,
  CryptoPort,
  Epoch,
  Micros,
  NodeId,
  ServedReply,
  SetupRequest,
  StoredValue,
  WalEntry,
} from '@fourtwelve/protocol'
import { bootstrap, startTimeouts } from '@fourtwelve/raft'
import { NO_REQUEST } from './messages/resolved-request.ts'
import { defaultMounts } from './mounts/default-mounts.ts'
import { openHaConnection } from './peers/ha-connection.ts'
import { performAlone } from './perform-alone.ts'
import { BUILT_IN_POLICIES } from './policy/built-in-policies.ts'
import type { GenerationCounter } from './records/consistent-token.ts'
import type { PrimaryPosition, ReplicationRole } from './records/replication-role.ts'
import { expectPrimary, KEYS_PER_ENTRY } from './replication/follow-primary.ts'
import { logName, replicatedState } from './replication/ship-log.ts'
import { rebuildDerived } from './state/apply-change.ts'
import { firstCondition } from './state/node-condition.ts'
import { NodeState, type NodeOptions } from './state/node-state.ts'
import { write, writeBatch, writeCopy, type Effect } from './state/turn.ts'
import { beginTurn, endTurn, step } from './step.ts'
import {
  GENERATION_KEY,
  KEYRING_KEY,
  LOG_START_KEY,
  mountKey,
  policyKey,
  PRIMARY_POSITION_KEY,
  REPLICATION_ROLE_KEY,
} from './storage/keys.ts'
import { firstUnsealKey } from './sys/seal/key-shares.ts'
import { newKeyring } from './records/keyring.ts'
import { mintRootToken } from './tokens/mint-token.ts'
import { startRevocation } from './tokens/revoke-tree.ts'

const TEMPORARY = 'founder' as NodeId

export interface Bootstrap {
  /** If the cluster waits for `sys/init`, this token is already revoked. */
  readonly rootToken: string
  /** The cluster's only key share, as `vault server -dev` prints it. */
  readonly unsealKey: string
  readonly entries: readonly WalEntry[]
  /** The replies to the `requests` of `bootstrapCluster`, in the same order. */
  readonly replies: readonly ServedReply[]
}

/** Writes the first entries of a cluster. `rootToken` fixes the text of the root token, and null generates one. */
export function bootstrapCluster(
  options: Omit<NodeOptions, 'id' | 'nodes' | 'active'>,
  rootToken: string | null,
  requests: readonly SetupRequest[],
  now: Micros,
  crypto: CryptoPort,
): Bootstrap {
  const id = TEMPORARY
  // The write limit is off, because these requests all come at once and are not from clients.
  const config = { ...options.config, max_writes_per_second: null }
  const node = new NodeState({ ...options, config, id, nodes: [id], active: id })
  const isUninitialized = options.config.starts_uninitialized
  const entries: WalEntry[] = []
  const turn = beginTurn(node, now, crypto)
  const [first, ...mounts] = defaultMounts(crypto, '', !isUninitialized).map((mount) => ({
    key: mountKey(mount.path),
    value: mount,
  }))
  if (first === undefined) throw new Error('a cluster must have a mount')
  const isPrimary = (options.others ?? []).length > 0
  writeBatch(turn, NO_REQUEST, [first, { key: KEYRING_KEY, value: newKeyring(now) }])
  for (const { key, value } of mounts) write(turn, NO_REQUEST, key, value)
  if (isPrimary) write(turn, NO_REQUEST, REPLICATION_ROLE_KEY, PRIMARY)
  for (const policy of BUILT_IN_POLICIES) write(turn, NO_REQUEST, policyKey('', policy.name), policy)
  const root = mintRootToken(turn, NO_REQUEST, rootToken)
  const replies: ServedReply[] = []
  perform(endTurn(turn))
  for (const given of requests) {
    const request = 'complete' in given ? given.complete(replies, root) : { ...given, token: given.token ?? root }
    if (request === null) break
    perform(step(node, { kind: 'request', id: NO_REQUEST, request }, now, crypto))
  }
  if (isUninitialized) {
    const revoking = beginTurn(node, now, crypto)
    startRevocation(revoking, { saltedId: crypto.saltedId(root), orphanChildren: true, request: null })
    perform(endTurn(revoking))
  }
  raiseEpoch()
  return { rootToken: root, unsealKey: firstUnsealKey(crypto), entries, replies }

  /**
   * Writes the configured epoch. This comes last, so that the tokens created so far have an older epoch, as after a
   * promotion.
   */
  function raiseEpoch(): void {
    const { epoch } = options.config
    if (epoch === 0) return
    const counter: GenerationCounter = { counter: epoch }
    const raising = beginTurn(node, now, crypto)
    write(raising, NO_REQUEST, GENERATION_KEY, counter)
    perform(endTurn(raising))
  }

  function perform(effects: readonly Effect[]): void {
    performAlone(node, effects, now, crypto, { entries, replies })
  }
}

const PRIMARY: ReplicationRole = { mode: 'primary' }

/** The primary from which a new secondary copies its first state. */
export interface PrimarySource {
  readonly primary: ClusterName
  readonly cluster: ClusterId
  /** The first entries of the primary. */
  readonly entries: readonly WalEntry[]
  readonly secondary: ClusterName
}

/**
 * Writes the first entries of a performance secondary: what its primary replicates to it, and a root token with the
 * same text, as if an operator had created one there.
 */
export function bootstrapSecondary(
  options: Omit<NodeOptions, 'id' | 'nodes' | 'active'>,
  { primary, cluster, entries, secondary }: PrimarySource,
  rootToken: string,
  now: Micros,
  crypto: CryptoPort,
): Bootstrap {
  const id = TEMPORARY
  const alone = { ...options, id, nodes: [id], active: id }
  const source = bootstrapNode({ ...alone, cluster }, entries, now, crypto)
  const { index, values } = replicatedState(source, secondary)
  const turn = beginTurn(new NodeState(alone), now, crypto)
  const role: ReplicationRole = { mode: 'secondary', primary }
  const position: PrimaryPosition = { cluster, log: logName(source, secondary), index }
  const mounts = defaultMounts(crypto, '', false).filter(({ local }) => local)
  writeCopy(turn, [
    ...mounts.map((mount) => ({ key: mountKey(mount.path), value: mount })),
    { key: REPLICATION_ROLE_KEY, value: role },
  ])
  const copied = [...values.map(([key, value]) => ({ key, value })), { key: PRIMARY_POSITION_KEY, value: position }]
  for (let at = 0; at < copied.length; at += KEYS_PER_ENTRY) writeCopy(turn, copied.slice(at, at + KEYS_PER_ENTRY))
  const root = mintRootToken(turn, NO_REQUEST, rootToken)
  return { rootToken: root, unsealKey: firstUnsealKey(crypto), entries: [...turn.written], replies: [] }
}

/** Creates a node that has persisted, committed and applied the first entries of its cluster. */
export function bootstrapNode(
  options: NodeOptions,
  entries: readonly WalEntry[],
  now: Micros,
  crypto: CryptoPort,
): NodeState {
  const node = new NodeState(options)
  const turn = beginTurn(node, now, crypto)
  bootstrap(turn, entries)
  openHaConnection(turn)
  node.upgradingMounts.clear()
  node.condition = firstCondition(node)
  if (node.role === 'active') {
    node.activeSince = now
    rebuildDerived(node)
    expectPrimary(node, now)
  }
  return node
}

/**
 * Restarts a node's Raft timeouts at `startedAt`, so that nodes that were created one after another count from the same
 * time. Call this before the node's first event.
 */
export function startTogether(node: NodeState, startedAt: Micros, crypto: CryptoPort): void {
  const turn = beginTurn(node, startedAt, crypto)
  startTimeouts(turn)
  openHaConnection(turn)
}

/**
 * Returns the entries of a new log that holds the given state, after a DR promotion or a restore. Pass them to
 * `bootstrapNode` with a new term. `epoch` is the epoch of future tokens, or null to keep the stored one.
 */
export function renumberLog(
  options: Omit<NodeOptions, 'id' | 'nodes' | 'active'>,
  values: Iterable<readonly [string, StoredValue]>,
  epoch: Epoch | null,
  now: Micros,
  crypto: CryptoPort,
): readonly WalEntry[] {
  const id = TEMPORARY
  const turn = beginTurn(new NodeState({ ...options, id, nodes: [id], active: id }), now, crypto)
  const all = Array.from(values, ([key, value]) => ({ key, value }))
  // The cluster may be a secondary, which can write replicated keys only through `writeCopy`.
  for (let at = 0; at < all.length; at += KEYS_PER_ENTRY) writeCopy(turn, all.slice(at, at + KEYS_PER_ENTRY))
  // Mark the start of the new log, so that secondaries do not mistake it for the log that they have copied.
  if ((options.others ?? []).length > 0) write(turn, NO_REQUEST, LOG_START_KEY, { term: options.term })
  if (epoch !== null) {
    const counter: GenerationCounter = { counter: epoch }
    write(turn, NO_REQUEST, GENERATION_KEY, counter)
  }
  return [...turn.written]
}
