/**
 * Finds the process that has sent a request, and measures how long it takes to start and to exit. A script that runs
 * one command for each attempt spends that time between its requests, even if it never waits. The same holds for the
 * script's other commands, such as `jq`, and for launchers, such as `npm run`. This needs Linux.
 */

import { sum, sumBy } from '@fourtwelve/protocol'
import { uptime } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Sender } from './gateway/exchanges.ts'
import {
  hasEnded,
  hasSocket,
  isBusy,
  isThreadBusy,
  listChildren,
  listThreads,
  readParent,
  readSchedule,
  readStartMs,
} from './process-state.ts'

const POLL_INTERVAL_MS = 5
/** A sender that sleeps for this long is no longer polled, because each poll adds to the grader's queue for a CPU. */
const SLEEP_MS_MAX = 20
/** A command such as `vault` makes three attempts by itself. Polling after more would only slow down the gateway. */
const ERRORS_MAX = 3
const POLLING_MS_MAX = 30_000
const ANCESTORS_MAX = 8
/** The search for a script's descendants stops at this many, because each one costs several file reads. */
const PROCESSES_MAX = 32

/** Sorts older processes first. Start times are counted in ticks, so the IDs decide within one tick. */
const compareStarts = (a: number, b: number): number => readStartMs(a) - readStartMs(b) || a - b

export class SenderWatch {
  #pid: number | undefined
  #failedPid: number | undefined
  #errors = 0
  #latest: Sender | undefined
  #lineage: readonly Ancestor[] = []
  readonly #listPids: () => readonly number[]

  constructor(listPids: () => readonly number[]) {
    this.#listPids = listPids
  }

  /** Takes the youngest of these processes for the sender, because an older one may be a proxy or its parent. */
  watch(connected: readonly number[]): void {
    const pid = connected.toSorted(compareStarts).at(-1) ?? this.#pid
    if (pid !== undefined && pid !== this.#pid) this.#lineage = listAncestors(pid)
    this.#pid = pid
  }

  /** Listing all processes is slow, so this method looks for a new sender only if the last one has no connection. */
  read(now: () => number): Sender | undefined {
    if (this.#pid !== undefined && !hasSocket(this.#pid)) this.watch(this.#listPids().filter(hasSocket))
    const pid = this.#pid
    if (pid === undefined) return undefined
    const busyMs = sumBy(listThreads(pid), (thread) => sum(readSchedule(thread) ?? []))
    this.#latest = { pid, startedAt: readStartMs(pid) + now() - uptime() * 1000, busyMs }
    return this.#latest
  }

  /**
   * Follows a sender from its response until the next request. Senders are followed from the run's first error on, but
   * not after a success that follows their own error, because such a process has retried by itself.
   */
  follow(sender: Sender | undefined, hasFailed: boolean): void {
    if (sender === undefined || (sender.pid === this.#failedPid && !hasFailed)) return
    if (hasFailed) {
      this.#errors = sender.pid === this.#failedPid ? this.#errors + 1 : 1
      this.#failedPid = sender.pid
      if (this.#errors > ERRORS_MAX) return
    }
    if (this.#failedPid !== undefined) void measureBusyTimes(sender, this.#lineage, () => this.#latest === sender)
  }

  stop(): void {
    this.#latest = undefined
  }
}

interface Ancestor {
  readonly pid: number
  /** These are the ancestor's background jobs, which began before the command that sent the request. */
  readonly earlier: readonly number[]
}

/** Lists the ancestors of a process below the grader, beginning with its parent. */
function listAncestors(child: number, limit = ANCESTORS_MAX): readonly Ancestor[] {
  const pid = readParent(child)
  if (limit === 0 || pid <= 1 || pid === process.pid) return []
  const earlier = listChildren(pid).filter((other) => compareStarts(other, child) < 0)
  return [{ pid, earlier }, ...listAncestors(pid, limit - 1)]
}

/** Sets `exitMs` and `scriptMs` of a sender by polling, because Linux drops the times of a process when it ends. */
async function measureBusyTimes(sender: Sender, ancestors: readonly Ancestor[], goesOn: () => boolean): Promise<void> {
  const start = performance.now()
  for (let last = start, sleptMs = 0; sleptMs < SLEEP_MS_MAX && last - start < POLLING_MS_MAX;) {
    await sleep(POLL_INTERVAL_MS, null, { ref: false })
    if (!goesOn()) return
    const now = performance.now()
    const intervalMs = now - last
    last = now
    if (hasEnded(sender.pid)) sender.scriptMs = (sender.scriptMs ?? 0) + (isScriptBusy(ancestors) ? intervalMs : 0)
    // One reading can miss a process whose work is just moving to another thread, so it is read twice.
    else if (isBusy(sender.pid) || isBusy(sender.pid)) sender.exitMs = (sender.exitMs ?? 0) + intervalMs
    else sleptMs += intervalMs
  }
}

/**
 * Returns whether the nearest ancestor that still runs is busy, or one of its commands. Commands from before the
 * sender's, and the ancestor's other threads, do not count, because they can work while the script waits.
 */
function isScriptBusy(ancestors: readonly Ancestor[]): boolean {
  const script = ancestors.find(({ pid }) => !hasEnded(pid))
  if (script === undefined) return false
  const commands = listChildren(script.pid).filter((pid) => !script.earlier.includes(pid))
  for (const pid of commands) if (commands.length < PROCESSES_MAX) commands.push(...listChildren(pid))
  return commands.some(isBusy) || isThreadBusy(script.pid)
}
