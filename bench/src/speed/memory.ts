/**
 * Measures the heap that a cluster uses after a full garbage collection. Resident memory also holds garbage and what
 * the allocator has not returned, so it differs widely between two runs of the same code.
 */

import { forMs } from '@fourtwelve/benchmark/measuring/load'
import type { ClusterProcess } from '@fourtwelve/benchmark/servers/cluster-process'
import { newFolder } from '@fourtwelve/benchmark/servers/processes'
import { sumBy } from '@fourtwelve/protocol'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

export interface MemoryProbe {
  /** The environment variables with which the cluster must be started, so that its memory can be measured. */
  readonly env: NodeJS.ProcessEnv
  /** Returns the bytes of the objects and buffers that all threads still use. */
  measure(cluster: ClusterProcess): Promise<number>
}

const PROBE = fileURLToPath(new URL('./memory-probe.cjs', import.meta.url))
const POLL_MS = 100
const COLLECTION_MS_MAX = 120_000
/**
 * The milliseconds to wait between two garbage collections, because V8 frees buffers in the background after a
 * collection has ended.
 */
const SETTLE_MS = 500

export function createMemoryProbe(): MemoryProbe {
  const folder = newFolder()

  async function collect(pid: number): Promise<number> {
    const listFiles = (): readonly string[] => readdirSync(folder).map((name) => join(folder, name))
    for (const file of listFiles()) writeFileSync(file, '')
    process.kill(pid, 'SIGUSR2')
    for (const hasTime = forMs(COLLECTION_MS_MAX); hasTime(); await sleep(POLL_MS)) {
      const reports = listFiles().map((file) => readFileSync(file, 'utf8'))
      if (!reports.includes('')) return sumBy(reports, Number)
    }
    throw new Error(`a thread of process ${pid} did not report its memory within ${COLLECTION_MS_MAX / 1000} s`)
  }

  return {
    env: { NODE_OPTIONS: `--require ${JSON.stringify(PROBE)}`, FOURTWELVE_MEMORY_PROBE: folder },
    async measure(cluster) {
      const { pid } = cluster.active
      if (pid === null) throw new Error('the cluster has no process to measure')
      // Collect twice, because the first report still counts the buffers that the collection has just found to be
      // garbage.
      await collect(pid)
      await sleep(SETTLE_MS)
      return collect(pid)
    },
  }
}
