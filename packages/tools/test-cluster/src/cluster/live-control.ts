/**
 * Controls a live cluster: injects faults, resets it, reports its state.
 * Invariants:
 * - It runs one command at a time.
 * - Faults on links and on forwarding survive a restart of their node. Those of its process do not.
 * - A restore or promotion restarts the nodes of the primary, and heals the cuts between them.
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
  type ClusterCopy,
  type ClusterFaultName,
  type LiveCluster,
  type LiveStatus,
  type NodeCommand,
  type NodeFault,
  type Replacement,
} from '@fourtwelve/live'
import { clusterOf, linkEnds, type Dialect, type LinkId, type NodeId } from '@fourtwelve/protocol'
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
  let backup: ClusterCopy | null = null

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
      // As in a simulation, a hold lets `after` entries pass only once.
      const kept = fault.kind === 'hold' ? { ...fault, after: null } : fault
      return nodesOf(fault).includes(node) ? [{ kind: 'fault', fault: kept }] : []
    })

  /** Tries again to start the nodes that could not start with the new log. Returns whether there were any. */
  const startStoppedNodes = async (nodes: readonly NodeId[]): Promise<boolean> => {
    const failed: string[] = []
    let isAnyStopped = false
    for (const node of nodes) {
      if (await isRunning(node)) continue
      isAnyStopped = true
      await cluster
        .restart(node, afterRestart(node))
        .catch((error: unknown) => failed.push(`${node} (${messageOf(error)})`))
    }
    if (failed.length > 0) throw new StartError(`done, but these nodes did not start: ${failed.join(', ')}`)
    return isAnyStopped
  }

  /** Ends those of the faults that would outlast a restart of all nodes. */
  const endFaults = async (faults: readonly Fault[]): Promise<void> => {
    for (const fault of faults) {
      const end = endOfFault(fault, options.lagOf)
      if (end === null || faultSpec(fault.kind).target === 'process' || end.kind === 'restart') continue
      await inject(end)
      active.remove(fault)
    }
  }

  const replaceCluster = async (): Promise<void> => {
    await cluster.reset()
    history.begin(cluster)
    options.onReset()
  }

  const reset = async (): Promise<void> => {
    await endFaults(active.all())
    active = new ActiveFaults(cluster.nodes)
    backup = null
    await replaceCluster()
    // The cluster is replaced again, because n0 becomes active only if it starts together with the other nodes.
    if (await startStoppedNodes(cluster.nodes)) await replaceCluster()
  }

  /** Ends some faults, and runs a restore or promotion. The faults return if that fails without changing the data. */
  const replaceData = async (
    pairs: Uint8Array | null,
    why: Replacement,
    ending: readonly Fault[],
    replace: () => Promise<void>,
  ): Promise<void> => {
    await cluster.requireRoomFor(pairs, why)
    const faults = active.all()
    await endFaults(ending)
    try {
      await replace()
    } catch (error) {
      // The failed operation has resumed the nodes, so the pauses are injected again, too.
      const ended = faults.filter((fault) => fault.kind === 'pause' || !active.has(fault))
      if (error instanceof NotReplacedError) for (const fault of ended) await inject(fault)
      throw error
    }
  }

  const renumber = async (copy: ClusterCopy | null, why: Replacement): Promise<void> => {
    const primary = cluster.nodes.filter((node) => clusterOf(node) === cluster.clusters[0]?.name)
    const isInPrimary = (link: LinkId): boolean =>
      connectedNodes(link, cluster.nodes).every((pair) => pair.every((node) => primary.includes(node)))
    const cuts = active.all().filter((fault) => fault.kind === 'cut' && isInPrimary(fault.link))
    await replaceData(copy?.pairs ?? null, why, cuts, () => cluster.renumber(copy, why, afterRestart))
    // A restore or promotion ends some faults. Remove them from the list now, because starting a node can throw.
    active.add({ kind: why })
    await startStoppedNodes(primary)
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
      await replaceData(adoption.pairs, 'restore', active.all(), () => cluster.adopt(adoption))
      active = new ActiveFaults(cluster.nodes)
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
