/** Reads the CPU time of a server process, or of one node's thread in `serve`, from Linux's `/proc`. */

import { tryOr } from '@fourtwelve/text'
import { sum } from '@fourtwelve/protocol'
import { readdirSync, readFileSync } from 'node:fs'

export interface Process {
  /** The process ID, or null if the CPU time cannot be measured, as for a server on another machine. */
  readonly pid: number | null
  /** The ID of the one thread to measure. By default, all threads of the process are measured. */
  readonly thread?: string
}

/**
 * Reads a counter from a file in `/proc` for each thread, and returns the values by thread ID. The map is empty on a
 * system without that file, such as macOS.
 */
function readCounters({ pid, thread }: Process, file: string, counter: RegExp): ReadonlyMap<string, number> {
  const counters = new Map<string, number>()
  if (pid === null) return counters
  const threads = thread === undefined ? tryOr(null, () => readdirSync(`/proc/${pid}/task`)) : [thread]
  for (const id of threads ?? []) {
    const text = tryOr(null, () => readFileSync(`/proc/${pid}/task/${id}/${file}`, 'utf8'))
    const value = Number(counter.exec(text ?? '')?.[1])
    // A value of 0 is treated as unknown, because a kernel that does not maintain the counter shows 0.
    if (value > 0) counters.set(id, value)
  }
  return counters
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
    return threads.length === 0 ? null : sum(threads) / 1000
  }
}

export const divideCpu = (micros: number | null, requests: number): number | null =>
  micros === null ? null : micros / requests

/** Combines CPU times with a function such as a sum or a median. Returns null if any of the times is unknown. */
export function combineCpu(
  times: readonly (number | null)[],
  combine: (known: readonly number[]) => number,
): number | null {
  const known = times.filter((micros) => micros !== null)
  return known.length < times.length ? null : combine(known)
}
