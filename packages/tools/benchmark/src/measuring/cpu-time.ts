/** The CPU time of a server, or of one node of `serve`, as Linux counts it. */

import { readdirSync, readFileSync } from 'node:fs'

export interface Process {
  /** Null if the CPU time is unknown, as for a server on another machine. */
  readonly pid: number | null
  /** Only this thread counts. Default: all. */
  readonly thread?: string
}

/** Returns a counter from a file of each thread. The map is empty on a system without that file, such as macOS. */
function readCounters({ pid, thread }: Process, file: string, counter: RegExp): ReadonlyMap<string, number> {
  const counters = new Map<string, number>()
  if (pid === null) return counters
  const threads = thread === undefined ? unlessUnreadable(() => readdirSync(`/proc/${pid}/task`)) : [thread]
  for (const id of threads ?? []) {
    const text = unlessUnreadable(() => readFileSync(`/proc/${pid}/task/${id}/${file}`, 'utf8'))
    const value = Number(counter.exec(text ?? '')?.[1])
    // A kernel that does not keep a counter shows 0.
    if (value > 0) counters.set(id, value)
  }
  return counters
}

function unlessUnreadable<Content>(read: () => Content): Content | null {
  try {
    return read()
  } catch {
    return null
  }
}

/** Returns a function that gives the growth of each thread's counter since this call. */
export function watchThreads(process: Process, file: string, counter: RegExp): () => Map<string, number> {
  const before = readCounters(process, file, counter)
  return () =>
    new Map(Array.from(readCounters(process, file, counter), ([id, value]) => [id, value - (before.get(id) ?? 0)]))
}

/** Returns a function that gives the CPU time since this call in microseconds, or null if it cannot be measured. */
export function watchCpu(process: Process): () => number | null {
  const readNanos = watchThreads(process, 'schedstat', /^(\d+)/)
  return () => {
    const threads = Array.from(readNanos().values())
    return threads.length === 0 ? null : threads.reduce((sum, nanos) => sum + nanos, 0) / 1000
  }
}

/** Divides a CPU time among requests. An unknown time stays unknown. */
export const divideCpu = (micros: number | null, requests: number): number | null =>
  micros === null ? null : micros / requests

/** Combines CPU times, or returns null if one of them is unknown. */
export function combineCpu(
  times: readonly (number | null)[],
  combine: (known: readonly number[]) => number,
): number | null {
  const known = times.filter((micros) => micros !== null)
  return known.length < times.length ? null : combine(known)
}
