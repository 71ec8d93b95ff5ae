/**
 * Runs the steps and clients of a scenario on a real cluster.
 *
 * Invariant: when the run ends, for whatever reason, no request of the scenario is open and none will follow.
 */

import type { Cluster, NodeStatus } from '@fourtwelve/runtime-contract'
import { isBehind, micros, MICROS_PER_MS, NO_INDEX, term, type Micros, type NodeId } from '@fourtwelve/protocol'
import { describeQuotaStop } from '@fourtwelve/real-cluster'
import { collectWrongJobs, type WrongJob } from '@fourtwelve/report'
import { prepareRun, type Scenario, type ScenarioRun } from '@fourtwelve/scenario'
import { createRandomStreams } from '@fourtwelve/simulation'
import { UserError } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { OVERTIME_SECONDS_MAX } from '../plan/check-scenario.ts'
import { OPEN_REQUESTS_MAX, REQUESTS_MAX } from '../plan/load.ts'
import { Refusal } from '../sandbox/refusal.ts'
import { ROOT } from '../sandbox/state.ts'
import type { Connection, RemoteNode } from './connect.ts'
import { exchange, type ExchangeContext } from './exchange.ts'
import { awaitNodes, type RunContext, type Setup } from './set-up.ts'
import { watchStalls, type Stalls } from './stalls.ts'
import { WriteOrder } from './write-order.ts'

const LOOK_MS = 1_000
/** The run stops after this many status checks in a row at which no address answers. */
const SILENT_LOOKS_MAX = 3

/** The run could not go on. */
export class StoppedError extends Error {}

export function stopAfterQuota({ readQuotaStop }: Connection): void {
  const stop = readQuotaStop()
  if (stop !== null) throw new StoppedError(describeQuotaStop(stop))
}

export interface RemoteRun {
  readonly run: ScenarioRun
  readonly wrongJobs: readonly WrongJob[]
  /** Responses which say that the node is behind. */
  readonly behind: number
  /** Requests that had to wait for the rate limit. */
  readonly delayed: number
  readonly stalls: Stalls
  readonly foreignRedirects: number
  readonly hasFailedOver: boolean
}

/** Throws StoppedError, UserError for a request that is refused, or the reason of the signal. */
export async function runRemotely(
  context: RunContext,
  scenario: Scenario,
  { senders, given }: Setup,
  { signal, onProgress }: { readonly signal: AbortSignal; readonly onProgress: (time: Micros) => void },
): Promise<RemoteRun> {
  const { nodes, look } = context.connection
  const began = performance.now()
  const now = (): Micros => micros(Math.round((performance.now() - began) * MICROS_PER_MS))
  const ending = new AbortController()
  const isOver = (): boolean => ending.signal.aborted
  const stop = (reason: unknown): void => ending.abort(reason)
  const open = new Set<Promise<void>>()
  const timers = new Set<NodeJS.Timeout>()
  const counts = { sent: 0, behind: 0, delayed: 0, foreignRedirects: 0, hasFailedOver: false }
  const onDelay = (): void => void (counts.delayed += 1)
  const onForeignRedirect = (): void => void (counts.foreignRedirects += 1)
  const exchangeContext: ExchangeContext = {
    ...context,
    senders,
    order: new WriteOrder(),
    revealers: new WeakMap(),
    now,
    isOver,
    onForeignRedirect,
    onDelay,
  }
  const streams = createRandomStreams(scenario.seed)
  const collector = collectWrongJobs()

  const guard = (act: () => void): void => {
    try {
      stopAfterQuota(context.connection)
      if (!isOver()) act()
    } catch (error) {
      stop(error)
    }
  }
  const track = <Value>(work: Promise<Value>, then: (value: Value) => void): void => {
    const done = work.then((value) => guard(() => then(value)), stop).finally(() => open.delete(done))
    open.add(done)
  }
  const findNode = (name: NodeId): RemoteNode => {
    const found = nodes.find(({ node }) => node === name)
    if (found === undefined) throw new Error(`${name} has no address`)
    return found
  }
  const admit = (): void => {
    if (++counts.sent > REQUESTS_MAX)
      throw new StoppedError(`the run has reached its limit of ${REQUESTS_MAX} requests`)
    if (open.size >= OPEN_REQUESTS_MAX)
      throw new StoppedError(
        `${OPEN_REQUESTS_MAX} requests wait at once, because the cluster or --rate is too slow for these clients`,
      )
  }

  const cluster: Cluster = {
    id: context.plan.layout.prefix as Cluster['id'],
    runtime: 'live',
    nodes: nodes.map(({ node }) => node),
    rootToken: ROOT,
    given,
    now,
    random: (stream) => streams.stream(`scenario ${stream}`),
    after(delay, then) {
      const timer = setTimeout(() => timers.delete(timer) && guard(then), delay / MICROS_PER_MS)
      timers.add(timer)
    },
    send(node, _, request, onResult) {
      const target = findNode(node)
      admit()
      try {
        track(exchange(exchangeContext, target, request), (result) => {
          if (result.kind === 'reply' && isBehind(result.value.reply)) counts.behind += 1
          onResult(result)
        })
      } catch (error) {
        if (!(error instanceof Refusal)) throw error
        throw new UserError(`the run was stopped before it sent ${request.method} ${request.path}: ${error.message}`)
      }
    },
    awaitApplied(node, done) {
      track(awaitNodes(context, [findNode(node)], senders.root, ending.signal), done)
    },
    revealCredentials: (body) => exchangeContext.revealers.get(body)?.() ?? body,
    inject() {
      throw new Error('a real cluster takes no fault')
    },
    state: () => nodes.map((node) => describeNode(node, nodes.length === 1)),
    record(record) {
      if (record.kind !== 'reply') return collector.observe(record)
      // A real server does not say which node has handled a request.
      const { servedBy: _, ...reply } = record
      collector.observe(reply)
    },
  }

  const watch = async (): Promise<void> => {
    const limit = context.plan.time / MICROS_PER_MS + OVERTIME_SECONDS_MAX * 1000
    for (let silent = 0; !isOver();) {
      onProgress(now())
      await sleep(LOOK_MS, null, { signal: ending.signal })
      silent = (await look()) ? 0 : silent + 1
      stopAfterQuota(context.connection)
      counts.hasFailedOver ||= nodes.slice(1).some(({ isActive }) => isActive)
      if (silent === SILENT_LOOKS_MAX) throw new StoppedError('no address answers any more')
      if (performance.now() - began > limit)
        throw new StoppedError(`the run has taken ${OVERTIME_SECONDS_MAX}s longer than planned`)
    }
  }

  const runs: ScenarioRun[] = []
  const onSignal = (): void => stop(signal.reason)
  signal.throwIfAborted()
  signal.addEventListener('abort', onSignal)
  const ended = new Promise((resolve) => ending.signal.addEventListener('abort', resolve))
  const endStalls = watchStalls()
  watch().catch(stop)
  guard(() => prepareRun(scenario, collector.onJob).start(cluster, (run) => stop(runs.push(run))))
  await ended
  const stalls = endStalls()
  signal.removeEventListener('abort', onSignal)
  for (const timer of timers) clearTimeout(timer)
  await Promise.all(open)
  const [run] = runs
  if (run === undefined) throw ending.signal.reason
  return { run, wrongJobs: collector.list(), stalls, ...counts }
}

/**
 * Returns a status whose indexes are placeholders. The runner reads only the role, since `awaitApplied` uses a marker.
 */
const describeNode = ({ node, isActive }: RemoteNode, isAlone: boolean): NodeStatus => ({
  node,
  running: true,
  role: isActive || isAlone ? 'active' : 'standby',
  term: term(0),
  persisted: NO_INDEX,
  committed: NO_INDEX,
  applied: NO_INDEX,
  chain: 0,
})
