/**
 * Load balancers. Invariant: a request is sent to one node, once. Only the client may retry, because a lost request may
 * have been executed.
 */

import type { ClusterControl, ClusterState } from '@fourtwelve/runtime-contract'
import { DIALECTS, type Dialect } from '@fourtwelve/protocol'
import { startHealthChecks, type HealthChecks } from './health-checks.ts'
import { withNodePaths } from './node-paths.ts'
import { createProxy, type Backend, type ProxyOptions } from './proxy.ts'
import { errorResponse } from './server/http-response.ts'
import { chooseWorstNode } from './worst-case.ts'

interface FrontOptions extends Pick<ProxyOptions, 'tls'> {
  /** The nodes that a request can choose by its path, as in `/n1/v1/sys/health`. */
  readonly nodePaths?: readonly Backend[] | undefined
}

export interface BalancerOptions extends FrontOptions {
  readonly backends: readonly Backend[]
  /** Whether the health check accepts standbys that serve reads. */
  readonly perfStandbyOk: boolean
  /** The dialect determines the name of the health check's parameter for `perfStandbyOk`. The default is Vault. */
  readonly dialect?: Dialect
  /** Returns a time that stands still while the machine does not run one of the nodes. */
  readonly readRunningTime: () => number
}

export interface Balancer {
  /** Starts listening, and resolves with the port. Port 0 picks a free port. Rejects if the port cannot be bound. */
  listen(port: number, host: string): Promise<number>
  close(): Promise<void>
}

/**
 * Round robin over the nodes whose sys/health returns 200. The plain check `/v1/sys/health` removes performance
 * standbys (473); `?perfstandbyok=true` keeps them. It checks every node once before it listens.
 */
export function createBalancer(options: BalancerOptions): Balancer {
  const { backends, perfStandbyOk, dialect = DIALECTS.vault } = options
  const checks = startHealthChecks(
    backends,
    perfStandbyOk ? `/v1/sys/health?${dialect.standbyOk}=true` : '/v1/sys/health',
    options.readRunningTime,
  )
  let turn = 0
  const proxy = createFront(options, (_, forward) => {
    const healthy = checks.healthy()
    const backend = healthy[turn++ % Math.max(1, healthy.length)]
    return backend === undefined ? Promise.resolve(errorResponse(503, noHealthyNode(checks))) : forward(backend)
  })
  return {
    async listen(port, host) {
      await checks.first
      return proxy.listen(port, host)
    },
    async close() {
      checks.stop()
      await proxy.close()
    },
  }
}

/**
 * Creates a load balancer that sends reads to the standby that is furthest behind. It asks the nodes for their state
 * before each request, because a health check does not show how far behind a node is.
 */
export const createWorstCaseBalancer = (control: Pick<ClusterControl, 'state'>, options: FrontOptions): Balancer =>
  createFront(options, async (request, forward) => {
    const backend = chooseWorstNode(await new Promise<ClusterState>((done) => control.state(done)), request)
    return backend === null ? errorResponse(503, 'no healthy node: none is running') : forward(backend)
  })

const createFront = ({ tls, nodePaths }: FrontOptions, balance: ProxyOptions['handle']): Balancer =>
  createProxy({
    tls,
    carriesWebSockets: true,
    handle: nodePaths === undefined ? balance : withNodePaths(balance, nodePaths),
  })

const noHealthyNode = (checks: HealthChecks): string =>
  `no healthy node: ${checks
    .statuses()
    .map(({ node, status }) => `${node} returned ${status ?? 'nothing'}`)
    .join(', ')}`
