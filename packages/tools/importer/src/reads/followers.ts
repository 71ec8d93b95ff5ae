/**
 * Uses timing to find the requests that are triggered by an earlier write: a write to the path that they read, or a
 * change to their token's policy.
 */

import { addTo, findPercentile, groupBy, sumBy } from '@fourtwelve/protocol'
import { isDeletion, isLoginAttempt, maskKey, needsWrite } from '../log/operation.ts'
import { findChangedPolicies } from '../log/changed-policies.ts'
import type { RequestLog } from '../log/request-log.ts'
import { LATEST } from '../log/versions.ts'
import { isEven } from './even-times.ts'
import { findWindow, GAP_MAX, type TimedRead } from './timing.ts'
import { findFirst, readsShared, type WriteIndex } from './write-index.ts'

/** The most combinations of reading role, writing role and folder that are examined for dependencies. */
export const PAIRS_MAX = 5_000
/**
 * If at least this share of a client's reads comes too soon after writes to be chance, its slower reads are also
 * treated as depending on those writes, up to GAP_MAX milliseconds after a write.
 */
const MOST_READS = 0.5
/**
 * The limits for clients that read on a timer, which takes at least `readsMin` evenly spaced reads. Such a client
 * depends on the writes only if at least `share` of the reads and writes pair up one to one. A constant delay proves
 * nothing, because two unrelated timers also have one.
 */
const TIMER = { share: 0.8, readsMin: 5 }
/**
 * The limits for `takesTurns`. At least `share` of the writes must be followed by the same number of reads, which
 * chance would give for at most 37%. There must be at least `countMin` such writes, and `perPathMin` for each path on
 * average.
 */
const TURNS = { share: 0.9, countMin: 10, perPathMin: 2 }
/**
 * The limits for `keepsCount`, which relies on the fact that the request counts of two unrelated programs drift apart
 * even at the same rate. `unmatchedShare` limits the reads and writes without a partner, and `waitingMax` limits the
 * mean number of writes that have not been read yet.
 */
const COUNT = { readsMin: 20, perPathMin: 10, unmatchedShare: 0.05, waitingMax: 4 }

export interface Sample extends TimedRead {
  readonly row: number
  readonly path: number
  readonly token: number
  readonly began: number
}

const listGroups = <Value>(values: readonly Value[], findKey: (value: Value) => number): readonly Value[][] => [
  ...groupBy(values, findKey).values(),
]

/**
 * Returns the reads of paths that other tokens write, each with its timing relative to those writes. There is one list
 * for each combination of reading role, writing role, action and folder.
 */
export function sampleReads(log: RequestLog, rows: Uint32Array, writes: WriteIndex): readonly (readonly Sample[])[] {
  const pairs = new Map<string, Sample[]>()
  for (const row of rows) {
    const read = log.at(row)
    if (!readsShared(read)) continue
    const { began, token, path, operation, wantedVersion } = read
    const [latest] = writes.listBefore(read)
    // A read that finds nothing after a deletion does not need the write before that deletion.
    if (read.refusal === 'not found' && latest !== undefined && isDeletion(latest.operation)) continue
    const last = findFirst(writes.listBefore(read), (write) => !isDeletion(write.operation))
    if (last !== null && (last.token === token || (wantedVersion > LATEST && wantedVersion < last.version))) continue
    const next = findFirst(writes.listAfter(read), (write) => write.token !== token && !isDeletion(write.operation))
    const write = last ?? next
    if (write === null || !needsWrite(operation, write.operation)) continue
    const folder = maskKey(operation.key.split('/').slice(0, -1).slice(0, 2).join('/'))
    const key = [
      read.caller.role,
      write.caller.role,
      operation.action,
      operation.namespace,
      operation.mount,
      folder,
    ].join()
    if (pairs.size >= PAIRS_MAX && !pairs.has(key)) continue
    const [gap, lead] = [began - (last?.ended ?? -Infinity), (next?.ended ?? Infinity) - began]
    addTo(pairs, key, { row, path, token, began, gap, lead, interval: gap + lead, write: write.row })
  }
  return [...pairs.values()].map(endIntervals)
}

/**
 * Returns the requests of tokens that have a policy which changes during the log, each with its timing relative to
 * those changes. There is one list for each pair of requesting role and writing role.
 */
export function samplePolicyUses(
  log: RequestLog,
  rows: Uint32Array,
  writes: WriteIndex,
): readonly (readonly Sample[])[] {
  const changed = findChangedPolicies(log, rows)
  const pairs = new Map<string, Sample[]>()
  for (const row of changed.size === 0 ? [] : rows) {
    const request = log.at(row)
    const { began, token, caller, operation, policies } = request
    if (isLoginAttempt(operation) || ['token', 'system', 'cubbyhole'].includes(operation.engine)) continue
    for (const { path } of policies.flatMap((name) => changed.get(name) ?? [])) {
      const [[last], [next]] = [writes.listBefore({ ...request, path }), writes.listAfter({ ...request, path })]
      const write = last ?? next
      const key = `${caller.role} ${write?.caller.role}`
      if (write === undefined || (pairs.size >= PAIRS_MAX && !pairs.has(key))) continue
      const [gap, lead] = [began - (last?.ended ?? -Infinity), (next?.ended ?? Infinity) - began]
      addTo(pairs, key, { row, path, token, began, gap, lead, interval: gap + lead, write: write.row })
    }
  }
  return [...pairs.values()].map(endIntervals)
}

/**
 * Returns the requests that depend on a policy change: for each token and change, the requests up to and including the
 * first accepted one. The list is empty unless their timing, or a denial that was blamed on lag, shows a dependency.
 */
export function choosePolicyUses(log: RequestLog, samples: readonly Sample[], writes: WriteIndex): readonly Sample[] {
  const recent = samples.filter(({ gap }) => gap < GAP_MAX)
  const wasDenied = recent.some(
    ({ row }) => log.at(row).blame !== 'other' && log.at(row).refusal === 'permission denied',
  )
  const accepted = new Set<string>()
  return (wasDenied ? recent : chooseFollowers(samples, writes))
    .toSorted((a, b) => a.began - b.began)
    .filter(({ row, token, write }) => {
      if (accepted.has(`${token} ${write}`)) return false
      if (log.at(row).refusal === null) accepted.add(`${token} ${write}`)
      return true
    })
}

/**
 * Gives a finite `interval` to each read that comes after the last write to its path. Such a read could have come at
 * any time between that write and the moment when the client stopped reading.
 */
function endIntervals(samples: readonly Sample[]): readonly Sample[] {
  const [from = 0, to = 0] = [samples[0]?.began, samples.at(-1)?.began]
  const end = to + Math.max(1, (to - from) / samples.length)
  return samples.map((sample) =>
    sample.lead === Infinity ? { ...sample, interval: sample.gap + end - sample.began } : sample,
  )
}

export function chooseFollowers(samples: readonly Sample[], writes: WriteIndex): readonly Sample[] {
  const isTimer = (reads: readonly Sample[]): boolean =>
    reads.length >= TIMER.readsMin && isEven(Float64Array.from(reads, ({ began }) => began))
  const timers = listGroups(samples, ({ path }) => path).flatMap((ofPath) =>
    isTimer(ofPath) ? [ofPath] : listGroups(ofPath, ({ token }) => token).filter(isTimer),
  )
  const onTimer = new Set(timers.flat())
  const inStep = timers.filter((reads) => {
    const met = new Set(reads.map(({ write }) => write)).size
    return met >= TIMER.share * Math.max(reads.length, writes.count(reads[0]?.path ?? 0) - 1)
  })
  const others = samples.filter((sample) => !onTimer.has(sample))
  const isInOrder = takesTurns(others, writes) || keepsCount(others, writes)
  const followers = isInOrder ? others.filter(({ gap }) => gap < GAP_MAX) : keepInWindow(others, 0)
  return followers.concat(keepInWindow(inStep.flat(), TIMER.share))
}

/**
 * Whether nearly every write is followed by the same number of reads. In a pipeline, the next write may come right
 * after the read, so the delays look random although the order is regular.
 */
function takesTurns(samples: readonly Sample[], writes: WriteIndex): boolean {
  const turns = listGroups(samples, ({ write }) => write).map(({ length }) => length)
  const usual = findPercentile(Float64Array.from(turns).sort(), 50) ?? 0
  const paths = [...new Set(samples.map(({ path }) => path))]
  const written = sumBy(paths, (path) => writes.count(path))
  const regular = turns.filter((reads) => reads === usual).length
  return regular >= Math.max(TURNS.countMin, TURNS.share * written, TURNS.perPathMin * paths.length)
}

/**
 * Whether the number of reads keeps pace with the number of writes on each path, which suggests that each write
 * triggers one read. This also works if jobs overlap on one path, where the latest write before a read is often another
 * job's.
 */
function keepsCount(samples: readonly Sample[], writes: WriteIndex): boolean {
  const paths = listGroups(samples, ({ path }) => path)
  let [unmatched, waiting] = [0, 0]
  for (const reads of paths) {
    const unread = reads.map(({ path, began }, nth) => writes.count(path, began) - nth - 1)
    const early = -unread.reduce((least, count) => Math.min(least, count), 0)
    unmatched += 2 * early + writes.count(reads[0]?.path ?? 0) - reads.length
    waiting += unread.reduce((sum, count) => sum + count + early, 0)
  }
  const { length } = samples
  return (
    length >= Math.max(COUNT.readsMin, COUNT.perPathMin * paths.length) &&
    unmatched <= COUNT.unmatchedShare * length &&
    waiting <= COUNT.waitingMax * length
  )
}

function keepInWindow(samples: readonly Sample[], shareMin: number): readonly Sample[] {
  const window = findWindow(samples)
  if (window === null || window.share < shareMin) return []
  const end = window.share >= MOST_READS ? GAP_MAX : window.end
  return samples.filter(({ gap }) => gap < end)
}
