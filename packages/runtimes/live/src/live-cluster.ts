/**
 * Starts and links the worker threads of a live cluster, and performs the operations that involve several nodes. With
 * performance replication, this covers several clusters.
 *
 * Invariants:
 * - A command resolves when every node that it concerns has executed it.
 * - `cluster.json` is written when every node has the cluster on its disk, and no node serves a cluster that is not in
 *   that file.
 * - After `stop`, no thread is started.
 */

import { connectedNodes, nodesOfTopology } from '@fourtwelve/runtime-contract'
import { createPauseTimes } from './node/snapshot-pause.ts'
import {
  clusterOf,
  dialectOf,
  epoch,
  micros,
  term,
  type HistoryRecord,
  type LinkId,
  type NodeId,
} from '@fourtwelve/protocol'
import {
  databaseFile,
  clearClusterDir,
  markFinished,
  markUnfinished,
  nodeDir,
  writeClusterDir,
} from './setup/cluster-dir.ts'
import { checkDiskForRestart } from './setup/disk-check.ts'
import { snapshotEpoch, renumber, NOT_STORED } from './create-cluster.ts'
import type { LiveCluster } from './live-operations.ts'
import type { LiveOptions } from './live-options.ts'
import type { Adoption } from './node/adoptions.ts'
import type { NodeCommand } from './node/node-commands.ts'
import type { NodeSetup } from './setup/node-setup.ts'
import { openClusterDir, requireRoom } from './setup/open-cluster-dir.ts'
import { adoptGroup, createGroups, groupSetup, openGroups, type RaftGroup } from './raft-group.ts'
import { discardStagedDisks, stageDisks } from './setup/staged-disks.ts'
import { startNodeThread } from './threads/node-thread.ts'
import { createNodeThreads } from './threads/node-threads.ts'
import { writeDisks } from './threads/write-disks.ts'
import { createRunningTime, readRunningTime } from './machine/running-time.ts'
import { clockFrom, createSharedClock } from './machine/wall-clock.ts'

export async function startLiveCluster(options: LiveOptions): Promise<LiveCluster> {
  const { folder } = options
  const nodes = nodesOfTopology(options.topology)
  const sharedClock = createSharedClock()
  const clock = clockFrom(sharedClock)
  const runningTime = createRunningTime(nodes.length)
  const pauseTimes = new Map(nodes.map((node) => [clusterOf(node), createPauseTimes()]))
  const startedAt = clock()
  const lagNotes = options.onLagNote && { channel: `fourtwelve-${crypto.randomUUID()}`, rootToken: options.rootToken }
  const threads = createNodeThreads(nodes, options.onNodeExit)
  const stored =
    folder === null ? null : await openClusterDir(folder, nodes, startedAt, options.onNotice, dialectOf(options.config))
  let groups = stored === null ? createGroups(options, clock) : openGroups(options, stored)
  const primary = (): RaftGroup => {
    const [first] = groups
    if (first === undefined) throw new Error('there must be a cluster')
    return first
  }
  const { created } = primary()
  if (created !== null) options.onGivenReplies?.(created.given)
  if (folder !== null && stored === null) {
    markUnfinished(folder)
    clearClusterDir(folder, nodes)
    requireRoom(folder, nodes.length, created?.row.length)
  }
  /**
   * Whether new clusters are being created. Their nodes wait until `cluster.json` is written, and then start together.
   */
  let isCreating = stored === null
  /** Whether the cluster's initial start is complete, so that any node that starts now is restarting. */
  let isLinked = false

  const setupOf = (id: NodeId, among = groups): NodeSetup => {
    const group = among.find((each) => each.nodes.includes(id))
    if (group === undefined) throw new Error(`unknown node ${id}: the nodes are ${nodes.join(', ')}`)
    return {
      ...groupSetup(id, group, options),
      startedAt,
      awaitsStart: isCreating,
      isClusterStart: !isLinked,
      sharedClock,
      lagNotes,
      runningTime: { numbers: runningTime, thread: nodes.indexOf(id) },
      pauseTimes: pauseTimes.get(clusterOf(id)) ?? createPauseTimes(),
    }
  }
  const saveClusters = (): void => {
    if (folder === null) return
    writeClusterDir(
      folder,
      nodes,
      groups.map(({ identity }) => identity),
    )
    markFinished(folder)
    discardStagedDisks(folder)
  }

  /**
   * Writes the group's new disks to a staging directory before the nodes clear their own. If the process crashes in
   * between, the next start finds the data in these copies.
   */
  const stageGroup = async (group: RaftGroup): Promise<void> => {
    if (folder === null || options.isTemporary === true) return
    const identities = groups.map((each) => (each.name === group.name ? group : each).identity)
    await stageDisks(folder, nodes, identities, (staging) =>
      writeDisks(
        options.entry,
        group.nodes.map((id) => ({ ...setupOf(id, [group]), folder: nodeDir(staging, id) })),
      ),
    )
  }

  let stopped: Promise<void> | null = null
  const requireRunning = (): void => {
    if (stopped !== null) throw new Error('the cluster is stopped')
  }
  /** The operations in progress. `stop` waits for them, so that no thread and no file is left behind. */
  const operations = new Set<Promise<void>>()
  const runOperation = async (work: () => Promise<void>): Promise<void> => {
    requireRunning()
    const operation = work()
    operations.add(operation)
    await operation.finally(() => operations.delete(operation))
    requireRunning()
  }

  let onRelease: ((link: LinkId) => void) | null = null
  let watchAdoptions: LiveCluster['watchAdoptions'] = () => undefined
  const adoptionListener = new Promise<(adoption: Adoption) => Promise<void>>((resolve) => (watchAdoptions = resolve))
  const start = async (id: NodeId): Promise<void> => {
    requireRunning()
    await threads.start(id, (onExit) =>
      startNodeThread(
        options.entry,
        { setup: setupOf(id), extra: options.extra(id) },
        options.observe,
        (link) => onRelease?.(link),
        async (adoption) => (await adoptionListener)(adoption),
        onExit,
        options.onLagNote,
      ),
    )
  }

  const sendToBoth = async (link: LinkId, kind: 'cut' | 'heal' | 'connect'): Promise<void> => {
    const pairs = connectedNodes(link, nodes)
    await Promise.all(pairs.flatMap(([a, b]) => [threads.send(a, { kind, to: b }), threads.send(b, { kind, to: a })]))
  }

  const restart = async (id: NodeId, faults: readonly NodeCommand[]): Promise<void> => {
    if (folder !== null && !isCreating) await checkDiskForRestart(databaseFile(folder, id))
    await start(id)
    for (const fault of faults) await threads.of(id).send(fault)
    await threads.join([id])
  }

  const killNode = async (id: NodeId): Promise<void> => {
    if (threads.isRunning(id)) await threads.kill(id)
  }

  /** Replaces these clusters on all their nodes, and starts those that do not run. */
  const replaceGroups = async (fresh: readonly RaftGroup[]): Promise<void> => {
    const own = fresh.flatMap((group) => group.nodes)
    const notRunning = (): readonly NodeId[] => own.filter((id) => !threads.isRunning(id))
    // Pause first, or a standby could append entries of the old active node to the new log.
    await threads.broadcast(own, { kind: 'pause' })
    try {
      if (folder !== null) markUnfinished(folder)
    } catch (error) {
      if (folder !== null) discardStagedDisks(folder)
      await threads.broadcast(own, { kind: 'resume' })
      throw error
    }
    groups = groups.map((group) => fresh.find(({ name }) => name === group.name) ?? group)
    isCreating = true
    try {
      // Start the stopped nodes with the new cluster on empty disks. A node that cannot start stays stopped.
      if (folder !== null) clearClusterDir(folder, notRunning())
      await Promise.allSettled(notRunning().map(start))
      // Reset even the nodes that have just started, so that all nodes wait for `start`.
      await Promise.all(
        own.map((id) => threads.send(id, { kind: 'reset', setup: setupOf(id) }).catch(() => killNode(id))),
      )
      if (folder !== null) {
        // Write new disks for the nodes that could not start or be reset, so that they have the new log after a
        // restart.
        clearClusterDir(folder, notRunning())
        await writeDisks(
          options.entry,
          notRunning().map((id) => setupOf(id)),
        )
        saveClusters()
      }
    } finally {
      isCreating = false
    }
    await threads.join(own)
    await threads.broadcast(own, { kind: 'start', at: readRunningTime(runningTime) })
  }

  /**
   * Pauses all nodes, so that a new cluster's records are later than the last record of the old cluster. The nodes
   * resume if `prepare` fails.
   */
  const pauseFor = async <Result>(prepare: () => Promise<Result>): Promise<Result> => {
    await threads.broadcast(nodes, { kind: 'pause' })
    return prepare().catch(async (error: unknown) => {
      await threads.broadcast(nodes, { kind: 'resume' })
      throw error
    })
  }

  const snapshot = async (): Promise<Uint8Array> => {
    const { node } = await threads.mostCommitted(primary().nodes)
    const { copy: pairs } = await threads.of(node).send({ kind: 'copy' })
    if (pairs === undefined) throw new Error(`${node} did not return a snapshot`)
    return pairs
  }

  const leaders = (): Promise<readonly NodeId[]> => Promise.all(groups.map((group) => threads.leader(group.nodes)))

  const end = async (): Promise<void> => {
    await Promise.allSettled(operations)
    await threads.end()
  }
  const stop = (): Promise<void> => (stopped ??= end())

  const started = await Promise.allSettled(nodes.map(start))
  const failed = started.find((result) => result.status === 'rejected')
  try {
    if (failed !== undefined) throw failed.reason
    // If the process crashes before `cluster.json` is written, the next start creates the cluster again.
    if (isCreating) saveClusters()
    await threads.join(nodes)
    if (isCreating) await threads.broadcast(nodes, { kind: 'start', at: readRunningTime(runningTime) })
    isCreating = false
    isLinked = true
    if (stored !== null) {
      await leaders()
      await threads.broadcast(nodes, { kind: 'listen' })
    }
  } catch (error) {
    // Stop all threads, because a remaining thread would keep the process alive.
    await stop()
    throw error
  }

  return {
    leaders,
    get id() {
      return primary().identity.cluster
    },
    get clusters() {
      return groups.map(({ name, identity }) => ({ name, cluster: identity.cluster }))
    },
    nodes,
    get rootToken() {
      return primary().created?.rootToken ?? null
    },
    get unsealKey() {
      return primary().created?.unsealKey ?? null
    },
    get bootstrapRecords() {
      return groups.flatMap((group) => group.created?.records ?? [])
    },
    clock,
    detailsOf: (id) => threads.of(id).details,
    status: (id) => threads.status(id),
    command: (id, command) => threads.of(id).send(command),
    watchReleases: (listener) => void (onRelease = listener),
    watchAdoptions,
    collectRecords: () => threads.broadcast(nodes, { kind: 'history' }),
    async cut(link, oneWay) {
      if (!oneWay) return sendToBoth(link, 'cut')
      await Promise.all(connectedNodes(link, nodes).map(([from, to]) => threads.send(from, { kind: 'mute', to })))
    },
    async heal(link) {
      // Heal both ends before connecting them, so that neither sends a request while the other still drops messages.
      await sendToBoth(link, 'heal')
      await sendToBoth(link, 'connect')
    },
    kill: (id) =>
      runOperation(async () => {
        // Collect the node's history while it still serves requests, because sending many records takes a while.
        await threads.send(id, { kind: 'history' })
        await threads.kill(id)
      }),
    restart: (id, faults = []) => runOperation(() => restart(id, faults)),
    reset: () => runOperation(async () => replaceGroups(await pauseFor(async () => createGroups(options, clock)))),
    snapshot: () => threads.untilCommitted(primary().nodes).then(snapshot),
    renumber: (backup, reason) =>
      runOperation(async () => {
        const group = primary()
        if (backup === null) await threads.untilCommitted(group.nodes)
        // Pausing the nodes ensures that the old log gets no more history records.
        await threads.broadcast(group.nodes, { kind: 'pause' })
        const { epoch: oldEpoch, term: lastTerm } = await threads.mostCommitted(group.nodes)
        const isIncremented = reason === 'promote' || options.config.switches.epoch_on_restore === 'incremented'
        const firstTerm = term(lastTerm + 1)
        const state = backup ?? (await snapshot())
        const previous = { ...(group.created ?? NOT_STORED), identity: group.identity }
        const newEpoch = isIncremented ? epoch(oldEpoch + 1) : null
        const fresh = renumber(group, options, previous, firstTerm, state, newEpoch, clock)
        const next = { ...group, created: fresh, firstTerm, startsSealed: false }
        await stageGroup(next).catch(async (error: unknown) => {
          await threads.broadcast(group.nodes, { kind: 'resume' })
          throw error
        })
        const [{ t } = { t: clock() }] = fresh.records
        const renumbered: HistoryRecord = { kind: 'renumber', t, reason, epoch: newEpoch ?? snapshotEpoch(state) }
        options.observe([renumbered, ...fresh.records], false)
        await replaceGroups([next])
      }),
    adopt: (adoption) =>
      runOperation(async () => {
        const next = await pauseFor(async () => {
          // This record is earlier than the new log, so the history of the new cluster does not have it.
          const renumbered = { kind: 'renumber', t: micros(clock() - 1), reason: 'restore' } as const
          const group = adoptGroup(primary(), adoption, options, clock)
          await stageGroup(group)
          // The observers of the records must forget the indexes of the old log.
          options.observe([{ ...renumbered, epoch: snapshotEpoch(adoption.pairs) }], false)
          return group
        })
        await replaceGroups([next])
      }),
    stop,
  }
}
