/** Reads what Linux reports about one process in `/proc`. A process that has ended has no threads, times or sockets. */

import { sum, sumBy } from '@fourtwelve/protocol'
import { readdirSync, statSync } from 'node:fs'
import { readProcess } from './process-tree.ts'

const NANOS_PER_MS = 1e6
const MS_PER_TICK = 10
/**
 * The short helpers of a pyenv shim queue about twice as long as Python does for the same CPU time. This factor is
 * higher, because an estimate that is too low would count the rest as a wait.
 */
const QUEUE_FACTOR_OF_CHILDREN = 3
/** These are the places of fields in `stat`, counted from the end of the process's name. */
const FIELDS = { state: 1, parent: 2, userOfChildren: 14, systemOfChildren: 15, start: 20 }

function readField(id: number, name: keyof typeof FIELDS): string | undefined {
  const [stat = ''] = readProcess(id, 'stat')
  return stat.slice(stat.lastIndexOf(')')).split(' ')[FIELDS[name]]
}

/** Returns how long a thread has run and queued for a CPU. The ID of a process stands for its main thread. */
export function readSchedule(thread: number): readonly [ranMs: number, queuedMs: number] | null {
  const [ran, queued] = readProcess(thread, 'schedstat').flatMap((text) => text.split(' ').map(Number))
  return ran === undefined || queued === undefined ? null : [ran / NANOS_PER_MS, queued / NANOS_PER_MS]
}

const readTimeMs = (pid: number, name: keyof typeof FIELDS): number => Number(readField(pid, name) ?? 0) * MS_PER_TICK

/** Returns the time from the machine's boot to the start of the process, or 0 if the process has ended. */
export const readStartMs = (pid: number): number => readTimeMs(pid, 'start')

/** Returns the ID of the process's parent, or 0 if the process has ended. */
export const readParent = (pid: number): number => Number(readField(pid, 'parent') ?? 0)

export const hasEnded = (pid: number): boolean => ['Z', 'X', undefined].includes(readField(pid, 'state'))

/**
 * Returns how long the threads and the ended children of a process have run or queued for a CPU. Linux keeps only the
 * CPU time of such children, so their time in the queue is estimated from that of the process.
 */
export function readBusyMs(pid: number): number {
  const childrenMs = readTimeMs(pid, 'userOfChildren') + readTimeMs(pid, 'systemOfChildren')
  const [ranMs = 0, queuedMs = 0] = readSchedule(pid) ?? []
  const slowdown = ranMs === 0 ? 1 : 1 + (QUEUE_FACTOR_OF_CHILDREN * queuedMs) / ranMs
  return sumBy(listThreads(pid), (thread) => sum(readSchedule(thread) ?? [])) + slowdown * childrenMs
}

/** Returns whether a thread of the process is running, queuing for a CPU or waiting for the disk. */
export const isBusy = (pid: number): boolean =>
  listThreads(pid).some((thread) => ['R', 'D'].includes(readField(thread, 'state') ?? ''))

function listThreads(pid: number): readonly number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number)
  } catch {
    return []
  }
}

/** Returns whether a process has an open socket other than its standard streams, which Node.js creates as sockets. */
export function hasSocket(pid: number): boolean {
  try {
    return readdirSync(`/proc/${pid}/fd`).some(
      (fd) => Number(fd) > 2 && statSync(`/proc/${pid}/fd/${fd}`, { throwIfNoEntry: false })?.isSocket() === true,
    )
  } catch {
    return false
  }
}
