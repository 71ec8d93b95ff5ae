/**
 * Computes the highest rate of jobs for each mitigation. The figures come from the model of load, because the nodes of
 * a live cluster share the cores of one machine, so that more standbys would add no capacity.
 */

import { estimateCapacity, jobTime, scaleServiceTimes, TIME_PERCENT } from '@fourtwelve/comparison'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { LOG_IN, simulateLoad } from '../measuring/simulated-load.ts'
import type { Host } from './host.ts'
import { CAPACITY_LABELS, SECRET_PATH } from './mitigations.ts'
import type { CapacityRow, CapacityTable } from './result.ts'

export interface CapacityOptions {
  readonly reads: number
  readonly cores: number
}

const STANDBY_COUNTS = [1, 3, 5]
const LAG_MS = 100
/** This number is a multiple of each number of nodes, so that the load balancer can give every node the same share. */
const JOBS = 120
/** At this number of jobs a second, even the longest jobs hardly queue. */
const RATE = 4
/** Nodes whose loads differ by less than this factor count as full at the same rate. */
const EQUAL_LOAD = 1.05

function computeRow(mitigation: string, standbys: number, { reads, cores }: CapacityOptions): CapacityRow {
  const flow = [LOG_IN, ...Array.from({ length: reads }, () => ({ get: SECRET_PATH, token: 'job' }))]
  const { read, write, login } = scaleServiceTimes('approle', cores)
  const file = {
    topology: { standbys },
    lag: `${LAG_MS}ms`,
    duration: `${JOBS / RATE}s`,
    cores,
    network: { client: '1ms' },
    server: { service_time: { read: `${read}us`, write: `${write}us`, login: `${login}us` } },
    clients: [{ name: 'job', arrival: { rate: `${RATE}/s` }, routing: 'round-robin', flow }],
  }
  const { totals, workload } = simulateLoad(file, mitigation)
  const [capacity, time] = [estimateCapacity({ totals }, workload), jobTime(totals, TIME_PERCENT)]
  if (capacity === null || time === null) throw new Error(`no job has finished with ${mitigation}`)
  const loads = [totals.activeLoad, totals.standbyLoad]
  const fullFirst = Math.max(...loads) < EQUAL_LOAD * Math.min(...loads) ? 'both' : capacity.fullFirst
  return { mitigation, standbys, jobsPerSecond: capacity.jobsPerSecond, fullFirst, p95Ms: time / MICROS_PER_MS }
}

export async function computeCapacity(options: CapacityOptions, { onStage }: Host): Promise<CapacityTable> {
  onStage('capacity')
  const rows: CapacityRow[] = []
  for (const mitigation of Object.keys(CAPACITY_LABELS))
    for (const standbys of STANDBY_COUNTS) {
      // Ctrl-C and the progress line need the event loop.
      await nextTurn()
      rows.push(computeRow(mitigation, standbys, options))
    }
  return { source: 'model', reads: options.reads, cores: options.cores, lagMs: LAG_MS, rows }
}
