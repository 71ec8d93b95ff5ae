/**
 * Finds the lag up to which jobs hold. A sample of random jobs cannot show that, because it misses rare failures. So
 * this plays the unluckiest jobs instead: those that move from the active node to a standby at the worst moment, stay
 * there for all their retries, and wait as briefly between them as their client ever does.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { constantLag, statedLag, TAIL_END, type LagModel } from '@fourtwelve/cluster'
import { clusterOf, micros, milliseconds, nodeId, seconds, type Micros } from '@fourtwelve/protocol'
import { withRetry, type ClientLoad, type FlowRequest, type Scenario, type TimedFault } from '@fourtwelve/scenario'
import type { JobStep } from './job-steps.ts'
import { playOnce, rehearse, removeFaults } from './rehearsal.ts'
import type { JobTotals } from './results.ts'
import type { RunWorkload } from './sample.ts'
import { changeLags, getStatedLag, listLags, type Workload } from './workload.ts'

/** `any` means that the jobs hold on a standby that applies nothing at all. */
export type LagLimit = Micros | 'any'

/** A limit is the highest of these at which the jobs hold. Beyond the last, a long wait can end after a timeout. */
const STEPS: readonly Micros[] = [
  1, 2, 5, 10, 20, 50, 100, 150, 200, 300, 500, 600, 1000, 1500, 2000, 3000, 4000, 5000, 7000, 10_000, 15_000, 20_000,
  25_000, 30_000, 35_000, 40_000, 45_000,
].map(milliseconds)
const STUCK: Micros = seconds(30 * 86_400)
/** A wait that is exactly as long as the lag ends a hair too early or too late, so each step is played just below. */
const JUST_BELOW = 0.995
/** Jobs start apart, so that they do not disturb each other. */
const APART: Micros = milliseconds(250)

/** Tells whether the totals of the unluckiest jobs are good enough. */
type Holds = (totals: JobTotals) => boolean

export type IsEnough = (limit: LagLimit) => boolean

/**
 * `jobTime` is how long a job takes without lag. The search ends early, with an upper bound of the limit, as soon as
 * `isEnough` says the same of all that the limit may still be.
 */
export async function findLagLimit(
  scenario: Scenario,
  jobTime: Micros,
  holds: Holds,
  run: RunWorkload,
  isEnough?: IsEnough,
): Promise<LagLimit> {
  const holdsAt = async (lag: number): Promise<boolean> =>
    holds(await run(planUnluckyJobs(scenario, jobTime, micros(lag))))
  if (await holdsAt(STUCK)) return 'any'
  let [good, bad] = [-1, STEPS.length]
  while (bad - good > 1) {
    const bound = STEPS[bad - 1] ?? micros(0)
    if (isEnough !== undefined && isEnough(bound) === isEnough(STEPS[good] ?? micros(0))) return bound
    const middle = Math.floor((good + bad) / 2)
    if (await holdsAt((STEPS[middle] ?? 0) * JUST_BELOW)) good = middle
    else bad = middle
  }
  return STEPS[good] ?? micros(0)
}

/** Both are positions in a flow. */
interface BadLuck {
  /** The standby has applied all that the job wrote before this request, and lags from there on. */
  readonly lagsFrom: number
  /** The load balancer sends this request, and all after it, to the standby. */
  readonly movesAt: number
}

/** One job of each client runs before the lag begins: standbys forward for a user whom they have never seen. */
function planUnluckyJobs(scenario: Scenario, jobTime: Micros, lag: Micros): Scenario {
  const { jobs } = rehearse(scenario)
  const cases = scenario.clients.flatMap((client, at) =>
    listBadLuck(client, jobs[at] ?? []).map((luck) => ({ client, ...luck })),
  )
  const spread = (cases.length + 1) * APART
  const begins = micros(jobTime + spread)
  const unlucky = cases.map(({ client, lagsFrom, movesAt }, nth): ClientLoad => {
    const pinned = pinJob(scenario, loseIndex(client), movesAt)
    const before = client.flow.slice(0, lagsFrom + 1).reduce((sum, { pause }) => sum + pause, 0)
    const delay = (at: number): number =>
      (at === 0 ? Math.max(0, jobTime - before) + nth * APART : 0) + (at === lagsFrom ? spread : 0)
    return {
      ...pinned,
      name: `${client.name} ${nth}`,
      sessionName: client.sessionName ?? client.name,
      flow: pinned.flow.map((request, at) => ({ ...request, pause: micros(request.pause + delay(at)) })),
    }
  })
  const spikes = { every: begins, for: begins, add: lag, jitter: 0 }
  return {
    ...removeFaults(scenario),
    duration: begins,
    lag: changeLags({ default: constantLag(micros(0)), links: [] }, (model) => ({ ...model, spikes })),
    clients: [...scenario.clients.map((client) => pinJob(scenario, client, client.flow.length)), ...unlucky],
  }
}

/** A shared client keeps the last index of any job, so an unlucky job sends one that every node has. */
function loseIndex(client: ClientLoad): ClientLoad {
  if (client.mitigation !== 'bao-strong-shared') return client
  return { ...client, mitigation: 'go', flow: client.flow.map((request) => ({ ...request, inconsistent: ['fail'] })) }
}

/** A standby that has the token but lacks a later write can do more harm than one that lacks both, and forwards. */
function listBadLuck({ routing, flow }: ClientLoad, steps: readonly JobStep[]): readonly BadLuck[] {
  const listMoves = (written: string, from: number): readonly number[] => {
    if (routing.kind === 'active-only') return [flow.length]
    if (routing.kind === 'sticky' || routing.kind === 'node') return [0]
    return flow
      .flatMap(({ path }, at) => (from === 0 || at === from + 1 || (at > from && path === written) ? [at] : []))
      .slice(0, from === 0 ? undefined : 2)
  }
  return flow.flatMap(({ path }, lagsFrom) =>
    lagsFrom > 0 && steps[lagsFrom]?.kind === 'read'
      ? []
      : listMoves(path, lagsFrom).map((movesAt) => ({ lagsFrom, movesAt })),
  )
}

function pinJob({ topology }: Scenario, client: ClientLoad, movesAt: number): ClientLoad {
  const { routing } = client
  const pin = (request: FlowRequest, at: number): FlowRequest => {
    const named = request.node ?? (routing.kind === 'node' ? routing.node : null)
    const cluster = named === null ? (request.cluster ?? client.cluster) : clusterOf(named)
    const standby = topology.some(({ name, standbys }) => name === cluster && standbys > 0) ? 1 : 0
    const isFirstJob = movesAt === client.flow.length && routing.kind !== 'active-only'
    return { ...request, node: (isFirstJob ? null : named) ?? nodeId(at < movesAt ? 0 : standby, cluster) }
  }
  const { retry } = withRetry(CLIENT_PRESETS[client.mitigation], client.retry)
  const waits =
    retry.kind === 'none' ? [] : retry.kind === 'listed' ? retry.waits.map(({ min }) => min) : [retry.minWait]
  return {
    ...playOnce(client),
    retry: waits.length === 0 ? client.retry : { ...client.retry, maxWait: micros(Math.max(...waits)) },
    flow: client.flow.map(pin),
  }
}

/** Under `lag: raft`, a standby learns of a commit within two commit timeouts. */
export const RAFT_LAG_MAX: Micros = milliseconds(100)

/** Returns the lag that the model stays below for this share of the time, with a stall on top. */
export function findHighLag(model: LagModel, share: number): Micros {
  if (model.kind === 'raft') return RAFT_LAG_MAX
  const isBounded = model.distribution.dist === 'uniform' || model.distribution.dist === 'trace'
  return micros((statedLag(model)?.quantile(isBounded ? 1 : share) ?? 0) + (model.spikes?.add ?? 0))
}

/** Returns the longest lag that the user has stated, on any link, with the worst of her faults on top. */
export function findWorstLag(workload: Workload): Micros {
  const usual = Math.max(...listLags(getStatedLag(workload)).map((model) => findHighLag(model, TAIL_END)))
  const measure = (fault: TimedFault['fault'], lasts: Micros | null): number => {
    if (fault.kind === 'lag') return findHighLag(fault.lag, TAIL_END)
    if (fault.kind === 'spike') return usual + fault.add
    return fault.kind === 'hold' ? usual + (lasts ?? workload.duration ?? 0) : 0
  }
  const injected = [...workload.faults, ...workload.steps].flatMap((row) => {
    if (row.kind === 'repeated') return row.faults.map((fault) => measure(fault, row.for?.max ?? null))
    return 'fault' in row ? [measure(row.fault, row.for)] : []
  })
  return micros(Math.max(usual, ...injected))
}
