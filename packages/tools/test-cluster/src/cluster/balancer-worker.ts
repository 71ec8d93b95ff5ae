/**
 * The load balancer's thread starts here. It serves one cluster after the other, and reads their nodes' shared state.
 */

import { parentPort } from 'node:worker_threads'
import { createBalancer, createWorstCaseBalancer, type Backend, type Balancer } from '@fourtwelve/http/balancer'
import { toReply } from '@fourtwelve/live/borrowed-thread'
import { readState, type SharedState } from '@fourtwelve/live/shared-state'
import { NOT_NEEDED } from '@fourtwelve/live/spare-threads'
import { startHealthChecks, type HealthChecks } from './health-checks.ts'
import type { BalancerMode } from './validation.ts'

export interface BalancerSetup {
  readonly mode: BalancerMode
  readonly host: string
  readonly port: number
  readonly tls: { readonly key: string; readonly cert: string } | undefined
  /** The load balancer chooses among these nodes. */
  readonly nodes: readonly (Backend & { readonly shared: SharedState })[]
  /** A request can choose one of these nodes by its path, as in `/n1/v1/sys/health`. */
  readonly nodePaths: readonly Backend[] | undefined
  /** `resets` counts in shared memory how often the cluster was replaced. */
  readonly resets: Int32Array
}

export type BalancerCommand = BalancerSetup | 'close'

let balancer: Balancer | null = null
let checks: HealthChecks | null = null

async function execute(command: BalancerCommand): Promise<void> {
  const previous = balancer
  balancer = null
  checks?.stop()
  await previous?.close()
  if (command === 'close') return
  const { mode, host, port, tls, nodes, nodePaths, resets } = command
  const readNodes = () => nodes.map(({ node, address, shared }) => ({ node, address, ...readState(shared) }))
  checks = mode === 'worst-case' ? null : startHealthChecks(readNodes, () => Atomics.load(resets, 0))
  balancer =
    checks === null
      ? createWorstCaseBalancer({ readNodes, tls, nodePaths })
      : createBalancer({ readNodes: checks.readNodes, tls, nodePaths })
  await balancer.listen(port, host)
}

const parent = parentPort
if (parent === null) throw new Error('this module is the entry of a thread: start it as a worker')
parent.on('message', (command: BalancerCommand | typeof NOT_NEEDED) => {
  if (command === NOT_NEEDED) parent.close()
  else void toReply(execute(command)).then((reply) => parent.postMessage(reply))
})
