/**
 * Load balancers. Invariant: a request is sent to one node, once. Only the client may retry, because a lost request may
 * have been executed.
 */

import { activeNode, type ClusterControl, type ClusterState, type NodeControlState } from '@fourtwelve/runtime-contract'
import { DIALECTS, type Dialect } from '@fourtwelve/protocol'
import { startHealthChecks, type HealthChecks } from './health-checks.ts'
import { withNodePaths } from './node-paths.ts'
import { createProxy, type Backend, type ProxyOptions } from './proxy.ts'
import { isSealRequest, SealedNodeChooser, type SealedNode } from './sealed-nodes.ts'
import { errorResponse } from './server/http-response.ts'
import type { HttpRequest } from './server/request-reader.ts'
import { chooseWorstNode, listRunningNodes } from './worst-case.ts'

type Control = Pick<ClusterControl, 'state'>

interface FrontOptions extends Pick<ProxyOptions, 'tls'> {
  /** The nodes that a request can choose by its path, as in `/n1/v1/sys/health`. */
  readonly nodePaths?: readonly Backend[] | undefined
}

export interface BalancerOptions extends FrontOptions {
  readonly backends: readonly Backend[]
  /** Provides the Raft leader of a sealed cluster, which no health check shows. */
  readonly control?: Control
  /** Whether the health check accepts standbys that serve reads. */
  readonly perfStandbyOk: boolean
  /** The dialect determines the name of the health check's parameter for `perfStandbyOk`. The default is Vault. */
  readonly dialect?: Dialect
  /** Returns a time that stands still while the thread of any node is stalled. */
  readonly readRunningTime: () => number
}

export interface Balancer {
  /** Starts listening, and resolves with the port. Port 0 picks a free port. Rejects if the port cannot be bound. */
  listen(port: number, host: string): Promise<number>
  /** Checks the health of every node at once. A load balancer without health checks lacks this method. */
  refresh?(): Promise<void>
  close(): Promise<void>
}

/**
 * Round robin over the nodes whose sys/health returns 200. The plain check `/v1/sys/health` removes performance
 * standbys (473); `?perfstandbyok=true` keeps them. It checks every node once before it listens.
 */
export function createBalancer(options: BalancerOptions): Balancer {
  const { backends, control, perfStandbyOk, dialect = DIALECTS.vault } = options
  const checks = startHealthChecks(
    backends,
    perfStandbyOk ? `/v1/sys/health?${dialect.standbyOk}=true` : '/v1/sys/health',
    options.readRunningTime,
  )
  let turn = 0
  const sealedChooser = new SealedNodeChooser()
  const chooseHealthyNode = (): Backend | undefined => {
    const healthy = checks.healthy()
    sealedChooser.noteUnsealed(healthy)
    return healthy[turn++ % Math.max(1, healthy.length)]
  }
  const chooseInOutage = async (request: HttpRequest): Promise<Backend | undefined> => {
    // A client uses a node as soon as it has unsealed it, which is before the next periodic check.
    await Promise.all(listSealedNodes(checks).map(checks.refresh))
    const healthy = chooseHealthyNode()
    const sealed = listSealedNodes(checks)
    if (healthy !== undefined || sealed.length === 0 || !isSealRequest(request)) return healthy
    return sealedChooser.choose(sealed, control === undefined ? null : activeNode((await readState(control)).nodes))
  }
  const proxy = createFront(options, async (request, forward) => {
    const backend = chooseHealthyNode() ?? (await chooseInOutage(request))
    return backend === undefined ? errorResponse(503, noHealthyNode(checks)) : forward(backend)
  })
  return {
    async listen(port, host) {
      await checks.first
      return proxy.listen(port, host)
    },
    async refresh() {
      await Promise.all(backends.map(checks.refresh))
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
export function createWorstCaseBalancer(control: Control, options: FrontOptions): Balancer {
  const sealedChooser = new SealedNodeChooser()
  const chooseInOutage = (state: ClusterState): Backend | undefined => {
    const nodes = listRunningNodes(state).filter(({ paused }) => !paused)
    if (nodes.some((each) => each.role !== 'standby' && !isSealed(each))) return undefined
    const sealed = nodes.filter(isSealed).map((each) => ({ ...each, isInitialized: each.condition === 'sealed' }))
    return sealedChooser.choose(sealed, activeNode(nodes))
  }
  return createFront(options, async (request, forward) => {
    const state = await readState(control)
    sealedChooser.noteUnsealed(state.nodes.filter((each) => !isSealed(each)))
    const sealed = isSealRequest(request) ? chooseInOutage(state) : undefined
    const backend = sealed ?? chooseWorstNode(state, request)
    return backend === null ? errorResponse(503, 'no healthy node: none is running') : forward(backend)
  })
}

const readState = (control: Control): Promise<ClusterState> => new Promise((done) => control.state(done))

const isSealed = ({ condition }: NodeControlState): boolean => condition === 'sealed' || condition === 'uninitialized'

const HEALTH = { uninitialized: 501, sealed: 503 } as const

const listSealedNodes = (checks: HealthChecks): readonly SealedNode[] =>
  checks
    .statuses()
    .filter(({ status }) => status === HEALTH.uninitialized || status === HEALTH.sealed)
    .map(({ node, address, status }) => ({ node, address, isInitialized: status === HEALTH.sealed }))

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
