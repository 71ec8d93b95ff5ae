/** Reads what Linux reports about one process in `/proc`. A process that has ended has no threads, times or sockets. */

import { tryOr } from '@fourtwelve/text'
import { readdirSync, statSync } from 'node:fs'
import { readProcess } from './process-tree.ts'

const NANOS_PER_MS = 1e6
const MS_PER_TICK = 10
/** These are the places of fields in `stat`, counted from the end of the process's name. */
const FIELDS = { state: 1, parent: 2, start: 20 }

function readField(id: number, name: keyof typeof FIELDS): string | undefined {
  const [stat = ''] = readProcess(id, 'stat')
  return stat.slice(stat.lastIndexOf(')')).split(' ')[FIELDS[name]]
}

/** Returns how long a thread has run and queued for a CPU. The ID of a process stands for its main thread. */
export function readSchedule(thread: number): readonly [ranMs: number, queuedMs: number] | null {
  const [ran, queued] = readProcess(thread, 'schedstat').flatMap((text) => text.split(' ').map(Number))
  return ran === undefined || queued === undefined ? null : [ran / NANOS_PER_MS, queued / NANOS_PER_MS]
}

/** Returns the time from the machine's boot to the start of the process, or 0 if the process has ended. */
export const readStartMs = (pid: number): number => Number(readField(pid, 'start') ?? 0) * MS_PER_TICK

/** Returns the ID of the process's parent, or 0 if the process has ended. */
export const readParent = (pid: number): number => Number(readField(pid, 'parent') ?? 0)

export const hasEnded = (pid: number): boolean => ['Z', 'X', undefined].includes(readField(pid, 'state'))

/** Returns whether a thread is running, queuing for a CPU or waiting for the disk. */
export const isThreadBusy = (thread: number): boolean => ['R', 'D'].includes(readField(thread, 'state') ?? '')

export const isBusy = (pid: number): boolean => listThreads(pid).some(isThreadBusy)

export const listChildren = (pid: number): readonly number[] =>
  listThreads(pid)
    .flatMap((thread) => readProcess(pid, `task/${thread}/children`))
    .flatMap((text) => text.split(' ').filter(Boolean).map(Number))

export const listThreads = (pid: number): readonly number[] =>
  tryOr([], () => readdirSync(`/proc/${pid}/task`).map(Number))

/** Returns whether a process has an open socket other than its standard streams, which Node.js creates as sockets. */
export const hasSocket = (pid: number): boolean =>
  tryOr(false, () =>
    readdirSync(`/proc/${pid}/fd`).some(
      (fd) => Number(fd) > 2 && statSync(`/proc/${pid}/fd/${fd}`, { throwIfNoEntry: false })?.isSocket() === true,
    ),
  )
