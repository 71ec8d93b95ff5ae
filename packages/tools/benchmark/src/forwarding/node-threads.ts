/** The nodes of `serve` are threads of one process. This finds the thread of each, so that its CPU time can be read. */

import { watchThreads } from '../measuring/cpu-time.ts'
import { forRequests, playRound, type Server } from '../measuring/load.ts'

const REQUESTS = 100
/** Right after a start, other threads may write as often. */
const ATTEMPTS_MAX = 5

/**
 * Threads have no names. A node answers `sys/leader` itself, so its thread is the one that writes for each request.
 * If the system does not show that thread, the returned server has no `pid`, and its CPU time is unknown.
 */
export async function findThread(node: Server): Promise<Server> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const countWrites = watchThreads({ pid: node.pid }, 'io', /syscw: (\d+)/)
    await playRound(node, { path: 'sys/leader', body: null }, forRequests(REQUESTS), 1)
    const [found, another] = Array.from(countWrites()).filter(([, writes]) => writes >= REQUESTS)
    if (found !== undefined && another === undefined) return { ...node, thread: found[0] }
  }
  return { ...node, pid: null }
}
