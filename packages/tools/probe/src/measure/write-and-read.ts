/** The measurement of `--write`: one loop counts up in the key, and a loop for each standby reads it. */

import type { Timed } from '@fourtwelve/real-cluster'
import { EventEmitter, once } from 'node:events'
import { createHistogram } from '../samples/histogram.ts'
import type { Canary } from './canary.ts'
import { AFTER_ERROR_MS, pause, vary } from './poll-status.ts'
import { hasReader, noteFailure, noteWrite, type Watch, type Watched } from './watch.ts'

/**
 * The shortest pause between writes. In Raft, each write carries the commit of the previous one to the standbys, so
 * frequent writes would shorten the lag that is being measured.
 */
const WRITE_PAUSE_MS_MIN = 250
export const WRITE_RATE_MAX: number = 1000 / WRITE_PAUSE_MS_MIN
/**
 * Behind a load balancer, writes leave room for this many reads. Both share one rate limit, and a delayed read is a gap
 * in the measurement.
 */
const READS_PER_WRITE_MIN = 4
/** A standby that is far behind is read less often, because each read is two lines in the audit log. */
const READS_PER_LAG = 40
const READ_PAUSE_MS_MAX = 1_000
/** The reads leave a part of the rate to writes and status requests. */
const READ_INTERVAL_FACTOR = 1.15
/** This fastest share of the writes through a load balancer is assumed not to have waited for a standby. */
const QUICK_WRITES_SHARE = 0.25

/** Lists the addresses whose last status request succeeded, with the active node first. No other gets the token. */
export function listWritable({ nodes }: Watch): readonly Watched[] {
  const rank = ({ role, isShared }: Watched): number => (isShared ? 1 : role === 'active' ? 0 : 2)
  return nodes.filter(({ role }) => role !== null).toSorted((a, b) => rank(a) - rank(b))
}

interface Round {
  readonly position: number
  /** Whether a standby may get the write, and hold back the response until it has applied it. */
  isForwarding: boolean
  firstSeenAt: number
}

/**
 * Starts the loops, which end when the signal aborts. A write in flight is always awaited. The writing loop can reject
 * with UserError.
 */
export function writeAndRead(watch: Watch, canary: Canary, signal: AbortSignal): readonly Promise<void>[] {
  const events = new EventEmitter().setMaxListeners(0)
  /** The position of the last write that was confirmed. */
  let written = 0
  const writeTimes = createHistogram()
  let round: Round = { position: 0, isForwarding: false, firstSeenAt: Infinity }

  async function write(node: Watched): Promise<void> {
    const isDirect = node.role === 'active' && !node.isShared
    round = { position: round.position + 1, isForwarding: !isDirect, firstSeenAt: Infinity }
    if (!isDirect) events.emit('read')
    const reply = await canary.write(node, round.position)
    round.isForwarding = false
    if (watch.quota.readStop() !== null) return
    if ('error' in reply) {
      watch.failedWrites += 1
      watch.lastWriteError = reply.error
      return
    }
    written = round.position
    expect(reply, node, isDirect)
    events.emit('read')
  }

  function expect({ sentAt, receivedAt }: Timed, node: Watched, isDirect: boolean): void {
    const { position, firstSeenAt } = round
    if (isDirect) return noteWrite(watch, { position, earliest: receivedAt, latest: receivedAt, at: receivedAt })
    const latest = Math.min(receivedAt, firstSeenAt)
    writeTimes.add(Math.max(0, latest - sentAt))
    // Where the active node never answers, every response may have waited for the lag, so no write time is known.
    const writeMs = node.activeAnswers > 0 ? writeTimes.quantile(QUICK_WRITES_SHARE) : 0
    noteWrite(watch, { position, earliest: sentAt, latest, at: Math.min(latest, sentAt + writeMs) })
  }

  async function keepWriting(): Promise<void> {
    const wait = Math.max(
      WRITE_PAUSE_MS_MIN,
      watch.nodes.some(({ isShared }) => isShared) ? READS_PER_WRITE_MIN * watch.intervalMs : 0,
    )
    for (;;) {
      await pause(wait * (1 + 2 * Math.random()), signal)
      if (signal.aborted || !watch.isTakingWrites) return
      const [node] = listWritable(watch)
      if (node !== undefined && hasReader(watch)) await write(node)
    }
  }

  async function keepReading(node: Watched): Promise<void> {
    let isFirst = true
    let checked = 0
    while (!signal.aborted) {
      if (!node.servesReads || node.role === null || !(node.tracker.isWaiting() || round.isForwarding)) {
        await once(events, 'read', { signal }).catch(() => undefined)
        isFirst = true
        continue
      }
      const began = performance.now()
      const wanted = written
      const read = await canary.read(node, signal)
      if (signal.aborted || watch.quota.readStop() !== null) return
      if ('error' in read) {
        noteFailure(node, read.error)
        await pause(AFTER_ERROR_MS, signal)
        continue
      }
      node.hasPosition = true
      if (read.position === round.position) round.firstSeenAt = Math.min(round.firstSeenAt, read.receivedAt)
      node.tracker.observe(read.position, read)
      if (read.position < wanted) node.staleReads += 1
      else if (node.staleReads === 0 && checked < wanted) {
        // A standby that is never stale is either very quick, or it forwards its reads.
        checked = wanted
        if ((await canary.isMissing(node, signal)) && written === wanted) node.forwardedReads += 1
      }
      const slowed = node.isShared ? 0 : Math.min(READ_PAUSE_MS_MAX, node.tracker.measureBehind() / READS_PER_LAG)
      // The second read comes at a random phase, so that the samples are not rounded to whole intervals.
      const wait = vary(Math.max(watch.intervalMs * READ_INTERVAL_FACTOR, slowed)) * (isFirst ? Math.random() : 1)
      isFirst = false
      await pause(began + wait - performance.now(), signal)
    }
  }

  return [keepWriting(), ...watch.nodes.map(keepReading)]
}
