/**
 * Controls a live cluster: injects faults, resets it, reports its state.
 * Invariants:
 * - It runs one command at a time.
 * - Faults on links and on forwarding survive a restart of their node. Those of its process do not.
 */

import {
  ActiveFaults,
  activeNode,
  connectedNodes,
  describeParameters,
  endOfFault,
  explainMissingFault,
  faultSpec,
  faultTarget,
  handleFault,
  nodesAt,
  type ClusterControl,
  type ClusterState,
  type ControlCommand,
  type ControlResult,
  type Fault,
  type FaultHandlers,
  type FaultOf,
  type LagModel,
  type NodeControlState,
  type ReplicatedClusterState,
} from '@fourtwelve/runtime-contract'
import {
  CLUSTER_FAULTS,
  NotReplacedError,
  type ClusterFaultName,
  type LiveCluster,
  type LiveStatus,
  type NodeCommand,
  type NodeFault,
  type Replacement,
} from '@fourtwelve/live'
import { linkEnds, type Dialect, type LinkId, type NodeId } from '@fourtwelve/protocol'
import { describeNode, listLinks } from './control-state.ts'
import type { LiveHistory } from './live-history.ts'

export interface LiveControlOptions {
  readonly cluster: LiveCluster
  readonly dialect: Dialect
  readonly addressOf: (node: NodeId) => string
  /** The lag of each link at the start. */
  readonly lagOf: (link: LinkId) => LagModel
  readonly history: LiveHistory
  /** Whether the log of a killed node is on its disk. */
  readonly keepsLogs: boolean
  /** The root token that the user gave, for a cluster that has only the hash. */
  readonly rootToken: () => string | null
  /**
   * Restoring another cluster's snapshot waits for `started`, because it would seal nodes that are still being set up.
   */
  readonly started: Promise<void>
  readonly onReset: () => void
  readonly onAdoption: () => void
}

const isClusterFault = (fault: Fault): fault is FaultOf<ClusterFaultName> =>
  CLUSTER_FAULTS.some((name) => name === fault.kind)

export function createLiveControl(options: LiveControlOptions): ClusterControl {
  const { cluster, dialect, history } = options
  let active = new ActiveFaults(cluster.nodes)
  let backup: Uint8Array | null = null

  /** Returns the nodes whose threads inject the fault. For a link, these are the nodes at its receiving end. */
  const nodesOf = (fault: NodeFault): readonly NodeId[] =>
    'link' in fault ? nodesAt(linkEnds(fault.link)[1], cluster.nodes) : [fault.node]

  const isRunning = async (node: NodeId): Promise<boolean> => (await cluster.status(node)) !== null

  /**
   * Sends a fault to its nodes. A stopped node gets a link or forwarding fault when it restarts, but a fault of its
   * process is rejected.
   */
  const injectIntoNode = async (fault: NodeFault): Promise<void> => {
    const canWait = 'link' in fault || faultSpec(fault.kind).target === 'node'
    for (const node of nodesOf(fault))
      if (!canWait || (await isRunning(node))) await cluster.command(node, { kind: 'fault', fault })
  }

  /** The faults that a node keeps when it restarts. */
  const afterRestart = (node: NodeId): readonly NodeCommand[] =>
    active.all().flatMap((fault): readonly NodeCommand[] => {
      if (fault.kind === 'cut')
        return connectedNodes(fault.link, cluster.nodes).flatMap(([from, to]): readonly NodeCommand[] => {
          if (fault.one_way) return node === from ? [{ kind: 'mute', to }] : []
          return node === from ? [{ kind: 'cut', to }] : node === to ? [{ kind: 'cut', to: from }] : []
        })
      if (isClusterFault(fault) || faultSpec(fault.kind).target === 'process') return []
      return nodesOf(fault).includes(node) ? [{ kind: 'fault', fault }] : []
    })

  /** Tries again to start the nodes that could not start with the new log. Returns whether there were any. */
  const startStoppedNodes = async (): Promise<boolean> => {
    const failed: string[] = []
    let isAnyStopped = false
    for (const node of cluster.nodes) {
      if (await isRunning(node)) continue
      isAnyStopped = true
      await cluster.restart(node).catch((error: unknown) => failed.push(`${node} (${messageOf(error)})`))
    }
    if (failed.length > 0) throw new StartError(`done, but these nodes did not start: ${failed.join(', ')}`)
    return isAnyStopped
  }

  /** Ends the faults that would outlast a restart of all nodes. */
  const endFaults = async (): Promise<void> => {
    for (const fault of active.all()) {
      const end = endOfFault(fault, options.lagOf)
      const { target } = faultSpec(fault.kind)
      if (end !== null && target !== 'process' && end.kind !== 'restart') await inject(end)
    }
    active = new ActiveFaults(cluster.nodes)
  }

  const replaceCluster = async (): Promise<void> => {
    await cluster.reset()
    history.begin(cluster)
    options.onReset()
  }

  const reset = async (): Promise<void> => {
    await endFaults()
    backup = null
    await replaceCluster()
    // The cluster is replaced again, because n0 becomes active only if it starts together with the other nodes.
    if (await startStoppedNodes()) await replaceCluster()
  }

  /** Ends all faults, and runs a restore or promotion. The faults return if that fails without changing the data. */
  const replaceData = async (
    pairs: Uint8Array | null,
    why: Replacement,
    replace: () => Promise<void>,
  ): Promise<void> => {
    await cluster.requireRoomFor(pairs, why)
    const faults = active.all()
    await endFaults()
    try {
      await replace()
    } catch (error) {
      if (error instanceof NotReplacedError) for (const fault of faults) await reinstate(fault)
      throw error
    }
  }

  /**
   * Injects a fault again after a failed restore. A fault of a process is still in effect unless it is a pause, so it
   * is only recorded again.
   */
  const reinstate = async (fault: Fault): Promise<void> =>
    faultSpec(fault.kind).target === 'process' && fault.kind !== 'pause' ? active.add(fault) : inject(fault)

  const renumber = async (copy: Uint8Array | null, why: Replacement): Promise<void> => {
    await replaceData(copy, why, () => cluster.renumber(copy, why))
    await startStoppedNodes()
  }

  const handlers: FaultHandlers<Promise<void>, ClusterFaultName> = {
    cut: ({ link, one_way }) => cluster.cut(link, one_way),
    heal: ({ link }) => cluster.heal(link),
    async kill({ node }) {
      if (await isRunning(node)) await cluster.kill(node)
    },
    async restart({ node }) {
      if (!options.keepsLogs) throw new Error(`${node} has no log on disk: use another --storage, or reset the cluster`)
      if (await isRunning(node)) await cluster.kill(node)
      await cluster.restart(node, afterRestart(node))
    },
    promote: () => renumber(null, 'promote'),
    async backup() {
      backup = await cluster.snapshot()
    },
    async restore() {
      if (backup === null) throw new Error('there is no backup: run `backup` first')
      await renumber(backup, 'restore')
    },
  }

  const inject = async (fault: Fault): Promise<void> => {
    await (isClusterFault(fault) ? handleFault(handlers, fault) : injectIntoNode(fault))
    active.add(fault)
  }

  cluster.watchReleases((link) => {
    const fault = { kind: 'release', link } as const
    active.add(fault)
    // All nodes of a secondary know of a hold on its link, because any of them may become active.
    if (nodesOf(fault).length > 1) injectIntoNode(fault).catch(() => undefined)
  })

  const stateNow = async (): Promise<ClusterState> => {
    const roles = new Map<NodeId, LiveStatus['replication']>()
    const states = await Promise.all(
      cluster.nodes.map(async (node): Promise<NodeControlState> => {
        const status = await cluster.status(node)
        roles.set(node, status?.replication ?? null)
        return describeNode(node, options.addressOf(node), status, active)
      }),
    )
    const rootToken = cluster.rootToken ?? options.rootToken()
    const clusters = cluster.clusters.map((each): ReplicatedClusterState => {
      const leader = activeNode(states, each.name)
      const role = leader === null ? null : (roles.get(leader) ?? null)
      return { ...each, mode: role?.mode ?? null, primary: role?.mode === 'secondary' ? role.primary : null }
    })
    return {
      cluster: cluster.id,
      ...(dialect.name === 'vault' ? {} : { dialect: dialect.name }),
      ...(clusters.length === 1 ? {} : { clusters }),
      rootToken,
      nodes: states,
      links: listLinks(states, clusters, active, options.lagOf),
      faults: active.all(),
    }
  }

  /** Runs a command. The promise never rejects, because the next command is chained to it. */
  const execute = async (command: ControlCommand): Promise<ControlResult> => {
    const missing = command.kind === 'reset' ? null : explainMissingFault(command, dialect)
    if (missing !== null) return { kind: 'rejected', reason: missing }
    const t = cluster.clock()
    const recordFault = (): void => {
      if (command.kind === 'reset') return
      const [target, note] = [faultTarget(command), describeParameters(command)]
      history.add([{ kind: 'fault', t, fault: command.kind, target, note }], false)
    }
    try {
      await (command.kind === 'reset' ? reset() : inject(command))
      recordFault()
      return { kind: 'done', state: await stateNow() }
    } catch (error) {
      if (error instanceof StartError) recordFault()
      return { kind: 'rejected', reason: messageOf(error) }
    }
  }

  let queue: Promise<unknown> = Promise.resolve()
  cluster.watchAdoptions(async (adoption) => {
    await options.started
    const adopted = queue.then(async () => {
      await replaceData(adoption.pairs, 'restore', () => cluster.adopt(adoption))
      // The new keys cannot open the tokens and logins of the backup.
      backup = null
      history.begin(cluster)
      options.onAdoption()
    })
    queue = adopted.catch(() => undefined)
    return adopted
  })
  return {
    nodes: cluster.nodes,
    clock: cluster.clock,
    state: (done) => void stateNow().then(done),
    execute(command, done) {
      const result = queue.then(() => execute(command))
      queue = result
      void result.then(done)
    },
    history: (done) => void cluster.collectRecords().then(() => done(history.records())),
    recordsAfter: (position, done) => void cluster.collectRecords().then(() => done(history.after(position))),
  }
}

/** The command succeeded, but a node did not start afterwards. */
class StartError extends Error {}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
