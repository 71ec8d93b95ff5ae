/**
 * Finds the process that has sent a request, and measures how long it takes to start and to exit. A script that runs
 * one command for each attempt spends that time between its requests, even if it never waits. This needs Linux.
 */

import { uptime } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Sender } from './gateway/exchanges.ts'
import { hasEnded, hasSocket, isBusy, readBusyMs, readParent, readStartMs } from './process-state.ts'

const POLL_INTERVAL_MS = 5
const EXIT_MS_MAX = 2_000
const ANCESTORS_MAX = 8

/**
 * Returns a function to call after each response. It follows senders from the run's first error on, but not beyond
 * their own first error, because a process that goes on after that retries by itself.
 */
export function createExitFollower(): (sender: Sender | undefined, hasFailed: boolean) => void {
  let failedPid: number | undefined
  let latest: Sender | undefined
  return (sender, hasFailed) => {
    latest = sender
    if (sender === undefined || sender.pid === failedPid) return
    if (hasFailed) failedPid = sender.pid
    if (failedPid !== undefined) void followExit(sender, () => latest === sender)
  }
}

/**
 * Polls a process until it sleeps or has ended, because its times vanish with it. If it has ended, its parent is polled
 * next. A later response ends the polling too.
 */
async function followExit(sender: Sender, isLatest: () => boolean, start = performance.now()): Promise<void> {
  // One poll can miss a process whose work is just moving to another thread, so two must agree.
  for (let idlePolls = 0; idlePolls < 2 && isLatest() && performance.now() - start < EXIT_MS_MAX;) {
    await sleep(POLL_INTERVAL_MS, null, { ref: false })
    const elapsedMs = performance.now() - start
    idlePolls = isBusy(sender.pid) ? 0 : idlePolls + 1
    if (idlePolls === 0) sender.exitMs = elapsedMs
    else if (sender.parent !== undefined && hasEnded(sender.pid))
      return followExit(sender.parent, isLatest, start + (sender.exitMs ?? 0))
  }
}

/** Reads the times of a process, and those of its ancestors below the grader. `bootedAt` is on the trial's clock. */
function readSender(pid: number, bootedAt: number, ancestorsMax: number): Sender {
  const parentPid = readParent(pid)
  const hasParent = ancestorsMax > 0 && parentPid > 1 && parentPid !== process.pid
  const parent = hasParent ? readSender(parentPid, bootedAt, ancestorsMax - 1) : undefined
  return { pid, startedAt: bootedAt + readStartMs(pid), busyMs: readBusyMs(pid), parent }
}

export class SenderWatch {
  #pid: number | undefined
  readonly #listPids: () => readonly number[]

  constructor(listPids: () => readonly number[]) {
    this.#listPids = listPids
  }

  /** Takes the youngest of these processes for the sender, because an older one may be a proxy or its parent. */
  watch(connected: readonly number[]): void {
    this.#pid = connected.toSorted((a, b) => readStartMs(b) - readStartMs(a))[0] ?? this.#pid
  }

  /** Listing all processes is slow, so this method looks for a new sender only if the last one has no connection. */
  read(now: () => number): Sender | undefined {
    if (this.#pid !== undefined && !hasSocket(this.#pid)) this.watch(this.#listPids().filter(hasSocket))
    return this.#pid === undefined ? undefined : readSender(this.#pid, now() - uptime() * 1000, ANCESTORS_MAX)
  }
}
