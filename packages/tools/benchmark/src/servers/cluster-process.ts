/**
 * `fourtwelve serve` as a process of its own, for benchmarks: its CPU time and memory are those of the cluster
 * alone.
 */

import { sumBy } from '@fourtwelve/protocol'
import type { ClusterStatus } from '@fourtwelve/runtime-contract'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { RequestError, type Server } from '../measuring/load.ts'
import { firstLine, newFolder, startProcess, stopProcess } from './processes.ts'

export interface ClusterProcess {
  readonly active: Server
  /** The first standby. */
  readonly standby: Server
  /** All nodes, from `n0`. */
  readonly nodes: readonly Server[]
  readonly addresses: readonly string[]
  readonly balancer: string | null
  readonly data: string
  /** Injects a fault through the control API. */
  inject(fault: string, parameters: object): Promise<void>
  /** Resident memory, without the files that LMDB maps: the kernel drops those when it needs room. */
  memoryBytes(): number
  /** Returns the size of the data files of one node, or by default of all nodes. */
  fileBytes(node?: string): number
  /** Returns the last index that `n0` has persisted. */
  countEntries(): Promise<number>
  stop(): Promise<void>
}

export interface ClusterProcessOptions {
  /** The path of the script that starts the `fourtwelve` command. */
  readonly bin: string
  readonly env?: NodeJS.ProcessEnv
  readonly standbys: number
  /** The data directory of an earlier cluster. */
  readonly data?: string
  readonly lag?: string
  /** Default: durable. */
  readonly storage?: 'durable' | 'nosync'
  /** `execArgv` is passed to Node.js, whereas `flags` are passed to `serve`. */
  readonly execArgv?: readonly string[]
  readonly flags?: readonly string[]
}

interface Ready {
  readonly addresses: Readonly<Record<string, string>>
  readonly control: string
  readonly balancer: string | null
}

const ROOT = 'root'
const FLAGS = `--port 0 --root-token ${ROOT} --json`.split(' ')

async function askControl(url: string, request: RequestInit = {}): Promise<string> {
  const response = await fetch(url, request).catch(() => null)
  if (response === null) throw new RequestError(`${url} did not answer`)
  const text = await response.text()
  if (!response.ok) throw new RequestError(`${url} returned ${response.status}: ${text}`)
  return text
}

/** Resolves when the cluster serves requests. */
export async function startClusterProcess(options: ClusterProcessOptions): Promise<ClusterProcess> {
  const { bin, standbys, data = newFolder(), lag = '20ms', storage = 'durable', execArgv = [], flags = [] } = options
  const serve = ['serve', '--standbys', String(standbys), '--lag', lag, '--data-dir', data, '--storage', storage]
  const child = startProcess(process.execPath, [...execArgv, bin, ...serve, ...FLAGS, ...flags], 'inherit', options.env)
  const { addresses, control, balancer } = JSON.parse(await firstLine(child)) as Ready
  const server = (node: string): Server => ({ pid: child.pid ?? null, address: addresses[node] ?? '', token: ROOT })
  return {
    active: server('n0'),
    standby: server('n1'),
    nodes: Object.keys(addresses).map(server),
    addresses: Object.values(addresses),
    balancer,
    data,
    async inject(fault, parameters) {
      await askControl(`${control}/${fault}`, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify(parameters),
      })
    },
    memoryBytes: () => 1024 * Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1]),
    fileBytes: (node = '') =>
      sumBy(
        readdirSync(join(data, node), { recursive: true, encoding: 'utf8' }),
        (name) => statSync(join(data, node, name)).size,
      ),
    async countEntries() {
      const { nodes } = JSON.parse(await askControl(`${control}/status`)) as ClusterStatus
      return nodes[0]?.persisted ?? 0
    },
    stop: () => stopProcess(child),
  }
}
