/**
 * Runs a node in real time, inside a worker thread: passes events to it and performs its effects. It decides nothing
 * itself.
 *
 * The entries that the node writes in one turn of the event loop are batched, for the disk and for each link.
 */

import { ActiveFaults, isOwnRejection, releaseRecord, type SendResult } from '@fourtwelve/runtime-contract'
import { clusterOf, micros, type CryptoPort, type Micros } from '@fourtwelve/protocol'
import {
  findKeySource,
  findNewRsaBits,
  isPermitted,
  postponeTimeouts,
  startTogether,
  step,
  type Effect,
  type NodeEvent,
} from '@fourtwelve/vault-node'
import { holdUntilAdopted } from './adoptions.ts'
import { createAuditWriter } from './audit-writer.ts'
import { createKeyFetcher } from './key-fetcher.ts'
import { openLagNotes } from './lag-notes.ts'
import { createLinkLag } from './link-lag.ts'
import { createLogWriter } from '../storage/log-writer.ts'
import { createNativeRsa } from './native-rsa.ts'
import type { LiveNodeDeps } from './node-deps.ts'
import type { LiveNode } from './node-operations.ts'
import { createSnapshotPause } from './snapshot-pause.ts'
import { createSubscribers } from './subscribers.ts'
import { timerMs } from '../machine/wall-clock.ts'

/**
 * Once this many events wait for a paused node, further requests are lost, and links go down until the node resumes.
 */
const PAUSED_EVENTS_MAX = 100_000
const SNAPSHOT_PATH = /^sys\/storage\/raft\/snapshot(?:-force)?$/
/**
 * The maximum number of requests that wait for keys to be generated or fetched. Further requests are lost or declined.
 */
const KEY_REQUESTS_MAX = 1_000

export function createLiveNode(deps: LiveNodeDeps): LiveNode {
  const { state, storage, links, clock, readMoment, record } = deps
  const nodeClock = (): Micros => micros(clock() + skew)
  let keyRequests: NodeEvent[] = []
  const onKeys = (): void => keyRequests.splice(0).forEach(handle)
  const rsa = createNativeRsa((request) => findNewRsaBits(state, request, nodeClock()), onKeys)
  const fetcher = createKeyFetcher(
    (request, isAuthorized) => findKeySource(state, request, nodeClock(), crypto, isAuthorized),
    deps.allowsRemoteKeys === true,
    onKeys,
  )
  const crypto: CryptoPort = { ...deps.crypto, rsa, findFetchedKeys: fetcher.find }
  const faults = new ActiveFaults([state.id])
  const lag = createLinkLag({
    ...deps,
    to: state.id,
    faults,
    due(through) {
      if (through > state.raft.log.released) handle({ kind: 'release', through })
    },
  })
  lag.follow(state.active ?? state.id, state.raft.log.released)
  /** The lag of the link from the primary cluster. Only the active node of a secondary uses it. */
  const primaryLag = createLinkLag({
    ...deps,
    to: clusterOf(state.id),
    faults,
    due: (through) => handle({ kind: 'release-primary', through }),
  })
  const log = createLogWriter(state, storage, deps.checkpointEvery, (through) => handle({ kind: 'persisted', through }))
  const auditLog = createAuditWriter(deps.auditDirectory)
  const snapshotPause = createSnapshotPause(deps.pauseTimes, readMoment)
  const subscribers = createSubscribers(handle)
  const lagNotes = deps.lagNotes === undefined ? null : openLagNotes(deps.lagNotes, state, crypto, deps.onLagNote)
  const pending = new Map<number, { onResult: ((result: SendResult) => void) | null }>()
  let nextRequest = deps.firstRequest
  let isTurnEnding = false
  let isContinuing = false
  /** The reason for `stop`; null while the node runs. */
  let stopReason: string | null = null
  let paused: NodeEvent[] | null = deps.awaitsStart ? [] : null
  let skew = 0
  /** The history gets the time that the node saw in its last step, because the checker counts TTLs from there. */
  let lastStep = deps.loadedAt
  let timer: NodeJS.Timeout | null = null

  function handle(event: NodeEvent): void {
    if (stopReason !== null) return
    // When a link goes down, drop the forwarded requests from that peer that wait for keys, like those still in flight.
    if (event.kind === 'disconnected')
      keyRequests = keyRequests.filter((held) => held.kind !== 'message' || held.from !== event.peer)
    if (paused !== null) return enqueue(paused, event)
    if ((state.role === 'active' && rsa.mustWait(event)) || fetcher.mustWait(event)) return awaitKeys(event)
    if (event.kind === 'request' && SNAPSHOT_PATH.test(event.request.path) && state.role === 'active')
      snapshotPause.runPaused(() => takeStep(event))
    else takeStep(event)
  }

  function takeStep(event: NodeEvent): void {
    lagNotes?.judgePosted()
    const moment = readMoment()
    const lostTime = moment.stalled - lastStep.stalled + snapshotPause.takePausedTime(moment)
    lastStep = moment
    if (lostTime > 0) postponeTimeouts(state.raft, micros(lostTime))
    const effects = step(state, event, micros(moment.now + skew), crypto, auditLog.prepare)
    deps.onStep?.()
    for (const effect of effects) perform(effect)
  }

  function awaitKeys(event: NodeEvent): void {
    if (keyRequests.length < KEY_REQUESTS_MAX) keyRequests.push(event)
    else if (event.kind === 'request') finish(event.id, { kind: 'lost', reason: 'too many requests wait for keys' })
    else if (event.kind === 'message' && 'call' in event.message)
      perform({ kind: 'send', to: event.from, message: { kind: 'decline', call: event.message.call } })
  }

  /**
   * Queues an event for a paused node. The limit applies only to requests and messages, because other events are few.
   */
  function enqueue(waiting: NodeEvent[], event: NodeEvent): void {
    if (waiting.length >= PAUSED_EVENTS_MAX) {
      if (event.kind === 'message') return links.dropIncoming(event.from)
      if (event.kind === 'request')
        return finish(event.id, { kind: 'lost', reason: `${state.id} is paused, and ${PAUSED_EVENTS_MAX} events wait` })
    }
    waiting.push(event)
  }

  function finish(id: number, result: SendResult): void {
    const request = pending.get(id)
    if (request === undefined) return
    pending.delete(id)
    request.onResult?.(result)
    // Releases the callback, because old tables of the Map keep this object until a full garbage collection.
    request.onResult = null
  }

  function perform(effect: Effect): void {
    switch (effect.kind) {
      case 'reply':
        finish(effect.id, { kind: 'reply', value: effect.response })
        if (isOwnRejection(effect.response)) countRejection()
        return
      case 'append':
        if (effect.origin === 'written') deps.recordEntries(lastStep.now, state.id, effect.entries)
        log.append(effect.entries)
        return endTurnSoon()
      case 'truncate':
        return log.truncate(effect.after)
      case 'install':
        return log.install(effect.snapshot)
      case 'hard-state':
        return storage.saveHardState(effect.hardState)
      case 'lead':
        return record?.({ kind: 'lead', t: lastStep.now, node: state.id, term: effect.term, index: effect.index })
      case 'resign': {
        const { term, index, chain } = effect
        log.checkpoints.abort()
        primaryLag.stop()
        return record?.({ kind: 'resign', t: lastStep.now, node: state.id, term, index, chain })
      }
      case 'follow':
        return lag.follow(effect.leader, state.raft.log.released)
      case 'primary-log':
        if (effect.startsAt !== null) {
          // The primary's log may have been replaced, so the indexes that wait have lost their meaning.
          primaryLag.stop()
          primaryLag.follow(effect.from, effect.startsAt)
        }
        for (const { through, at } of effect.commits) primaryLag.learn(through, at)
        return
      case 'send':
        links.send(effect.to, effect.message)
        return endTurnSoon()
      case 'committed':
        record?.({ kind: 'commit', t: lastStep.now, node: state.id, index: effect.through })
        return log.checkpoints.committed()
      case 'commit-known':
        lag.learn(effect.through, effect.commitTime)
        return log.checkpoints.committed()
      case 'applied': {
        const { from, through: index, chain } = effect
        return record?.({ kind: 'apply', t: lastStep.now, node: state.id, from, index, chain })
      }
      case 'adopt': {
        const request = pending.get(effect.id)
        if (request?.onResult != null)
          request.onResult = holdUntilAdopted(deps.adoptions, effect.foreign, request.onResult)
        return
      }
      case 'audit':
        return auditLog.append(effect)
      case 'notify':
        return subscribers.notify(effect)
      case 'wake':
        return wake(effect.at)
      case 'continue':
        if (isContinuing) return
        isContinuing = true
        setImmediate(() => {
          isContinuing = false
          handle({ kind: 'continue' })
        })
    }
  }

  /**
   * Counts a 412 toward the holds with a `rejections` limit. If a hold ends, the node catches up in this iteration of
   * the event loop, so that even an immediate retry finds the entries applied.
   */
  function countRejection(): void {
    for (const link of faults.countRejection((held) => lag.follows(held) || primaryLag.follows(held))) {
      record?.(releaseRecord(clock(), link))
      deps.onRelease(link)
      for (const each of [lag, primaryLag]) each.changeGate(link, (gate) => gate.catchUp())
    }
  }

  /** Schedules the group commit, which writes and sends the entries of this turn of the event loop together. */
  function endTurnSoon(): void {
    if (isTurnEnding) return
    isTurnEnding = true
    setImmediate(() => {
      isTurnEnding = false
      if (stopReason !== null) return
      log.endTurn()
      links.flush(log.rows)
    })
  }

  function wake(at: Micros): void {
    if (timer !== null) clearTimeout(timer)
    timer = setTimeout(() => handle({ kind: 'timer' }), timerMs(micros(at - nodeClock())))
  }

  function resume(): void {
    const waiting = paused ?? []
    paused = null
    for (const event of waiting) handle(event)
    for (const peer of links.restoreIncoming()) {
      handle({ kind: 'disconnected', peer })
      handle({ kind: 'connected', peer })
    }
    lag.poll()
    primaryLag.poll()
  }

  return {
    state,
    serve(id, request, onResult, subscriber) {
      if (stopReason !== null) return onResult({ kind: 'lost', reason: stopReason })
      const number = id === 0 ? nextRequest++ : id
      const noteAndRespond = (result: SendResult): void => {
        if (result.kind === 'reply') lagNotes?.noteResponse(number, request, result.value, lastStep.now)
        onResult(result)
      }
      pending.set(number, { onResult: lagNotes === null ? onResult : noteAndRespond })
      if (subscriber !== undefined) subscribers.add(number, subscriber)
      handle({ kind: 'request', id: number, request })
    },
    isPermitted: (request) => isPermitted(state, request, nodeClock(), crypto),
    judgeDenials: () => (stopReason === null ? lagNotes?.judgePosted() : undefined),
    receive(from, message) {
      if (message.kind === 'append') log.rows.remember(message.entries)
      handle({ kind: 'message', from, message })
      if (message.kind === 'append') lag.appended()
    },
    loseCall: (call) => handle({ kind: 'call-lost', call }),
    connected: (peer) => handle({ kind: 'connected', peer }),
    disconnected: (peer) => handle({ kind: 'disconnected', peer }),
    flushed: (through) => log.flushed(through),
    faults,
    changeGate(link, change) {
      lag.changeGate(link, change)
      primaryLag.changeGate(link, change)
    },
    slowDisk: (by) => log.slow(by),
    slowApply: (by) => lag.slow(by),
    findLag: () => lag.findLag(),
    setSkew(by) {
      skew = by
      handle({ kind: 'clock', skew: by })
    },
    handle,
    fireTimers() {
      handle({ kind: 'timer' })
      lag.poll()
      primaryLag.poll()
    },
    begin: () => handle({ kind: 'continue' }),
    start(at) {
      lastStep = readMoment()
      startTogether(state, micros(at + lastStep.stalled), crypto)
      resume()
    },
    steppedAt: () => lastStep.now,
    isPaused: () => paused !== null,
    pause() {
      paused ??= []
    },
    resume,
    stop(reason) {
      stopReason = reason
      for (const id of pending.keys()) finish(id, { kind: 'lost', reason })
      subscribers.endAll(reason)
      lagNotes?.close()
      log.checkpoints.stop()
      lag.stop()
      primaryLag.stop()
      if (timer !== null) clearTimeout(timer)
    },
  }
}
