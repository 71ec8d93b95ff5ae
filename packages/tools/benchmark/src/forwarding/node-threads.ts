/**
 * Finds the operating system thread of a node, so that its CPU time can be read. The nodes of `serve` are threads of
 * one process.
 */

import { watchThreads } from '../measuring/cpu-time.ts'
import { forRequests, runRound, type Server } from '../measuring/load.ts'

const REQUESTS = 100
/**
 * The most attempts to identify a node's thread. An attempt can fail right after the start, when other threads make as
 * many write calls.
 */
const ATTEMPTS_MAX = 5

/**
 * Returns the server with the ID of its thread. Threads have no names, so this sends requests to `sys/leader`, which a
 * node answers itself, and picks the thread that makes a write call for each. If no such thread is found, the returned
 * `pid` is null, and the node's CPU time is unknown.
 */
export async function findThread(node: Server): Promise<Server> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const countWrites = watchThreads({ pid: node.pid }, 'io', /syscw: (\d+)/)
    await runRound(node, { path: 'sys/leader', body: null }, forRequests(REQUESTS), 1)
    // The main thread is left out. If the node runs in this process, the main thread makes just as many write calls,
    // because it sends the requests.
    const [found, another] = Array.from(countWrites()).filter(
      ([id, writes]) => writes >= REQUESTS && id !== String(process.pid),
    )
    if (found !== undefined && another === undefined) return { ...node, thread: found[0] }
  }
  return { ...node, pid: null }
}
