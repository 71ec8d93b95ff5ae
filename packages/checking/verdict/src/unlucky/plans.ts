/**
 * Plans the runs in which a file's jobs have no luck with the load balancer, or with their waits between retries.
 *
 * Invariant: a plan chooses only among what the file leaves to chance, so its jobs could run the same way for real.
 * The exceptions are the plans with `real` or `isExtended`.
 */

import {
  canSwitchNodes,
  findSharedReads,
  fixDelays,
  keepsIndex,
  listCoincidences,
  listFixedPaths,
  listNamedStandbys,
  listStandbys,
  ON_ACTIVE,
  planControl,
  planSchedule,
  removeFaults,
  removeLag,
  type Route,
} from '@fourtwelve/comparison'
import { linkId, micros, nodeId, sumBy, type LinkId } from '@fourtwelve/protocol'
import { constantLag, lagOfLink, type LagModel, type LagPlan } from '@fourtwelve/runtime-contract'
import {
  findHighestTried,
  listChain,
  listLagTrials,
  measureLead,
  type ClientLoad,
  type Scenario,
} from '@fourtwelve/scenario'
import { countLongest, findHighestLag, limitJobs, listQuickJobs } from './quick-jobs.ts'
import { listAllRoutes, listDistinctStandbys, routeClient } from './routes.ts'

export interface Plan {
  readonly scenario: Scenario
  /**
   * Returns the control scenario, which runs the same jobs on the active node without lag. Harm that also occurs there
   * is not caused by lag.
   */
  readonly createControl: () => Scenario
  /** The number of the standby that the forced routes use, or null if the routes are random. */
  readonly standby: number | null
  /**
   * This plan may combine shorter pauses than any single job of the file has. In that case, `real` has plans with only
   * the file's actual jobs, which are run to confirm any harm.
   */
  readonly real?: readonly Plan[]
  /** Makes only failed jobs count as harm, because the plan adds a write that its jobs are allowed to miss. */
  readonly countsOnlyFailures?: true
  /**
   * Marks a plan that starts jobs after the file's `duration`. Its harm counts only if the control has none,
   * because such late jobs can also fail for an expired token, or for a step that cleans up.
   */
  readonly isExtended?: true
}

/** A spike of lag is tried with at most this many different start times within a job. */
const SPIKE_STARTS_MAX = 4

/**
 * Jobs are started beyond a file's `duration` only if its last write reaches the standbys later than this multiple of
 * that duration, such as after 5 s for a `duration` of 4 s. Otherwise, the file's own jobs overlap enough.
 */
const EXTENSION_MIN = 1.25

/** Gives each link its highest lag. With `spikeStart`, the file's spikes begin at that time, and otherwise never. */
function raiseLags({ default: usual, links }: LagPlan, spikeStart: number | null): LagPlan {
  const raise = (model: LagModel): LagModel => {
    const value = findHighestTried(model)
    if (model.kind === 'raft' || model.spikes === null || spikeStart === null) return constantLag(value)
    const spikes = { ...model.spikes, jitter: 0, first: micros(spikeStart % model.spikes.every) }
    return { kind: 'sampled', distribution: { dist: 'constant', value }, changesEvery: model.changesEvery, spikes }
  }
  return { default: raise(usual), links: links.map((row) => ({ ...row, lag: raise(row.lag) })) }
}

function listSpikeStarts({ lag, clients }: Scenario): readonly number[] {
  const models = [lag.default, ...lag.links.map((row) => row.lag)]
  if (!models.some((model) => model.kind === 'sampled' && (model.spikes?.add ?? 0) > 0)) return []
  const times = clients.flatMap((client) =>
    client.flow.map(
      (_, at) => measureLead(client, clients) + sumBy(client.flow.slice(0, at + 1), ({ pause }) => pause),
    ),
  )
  return [...new Set(times)].toSorted((a, b) => a - b).slice(0, SPIKE_STARTS_MAX)
}

const prepare = (file: Scenario, spikeStart: number | null): Scenario => ({
  ...removeFaults(file),
  lag: raiseLags(file.lag, spikeStart),
  crypto: 'fake',
  skipsIdleTime: file.skipsIdleTime ?? 'at-once',
})

const createControl = (scenario: Scenario): Scenario =>
  removeLag({ ...scenario, clients: scenario.clients.map((client) => routeClient(scenario, client, ON_ACTIVE, 1)) })

/**
 * Lists the plans that force each request onto a chosen node. All clients take their nth route in the same run, unless
 * one waits for another's write. The writer then stays on the active node, because a standby would delay its hand-over
 * and so hide the lag. A client with fewer routes stays there too, and is left out if no job can depend on it.
 */
export function* listForcedPlans(file: Scenario, isShared: boolean): Generator<Plan> {
  const depths = file.clients.map((client) => listChain(client, file.clients).length)
  // With several clusters, a route over only the active node is tried too, because a secondary's active node also lags.
  const onActive = file.topology.length > 1 ? [ON_ACTIVE] : []
  const routes = file.clients.map((client) => [...new Set([...listAllRoutes(client), ...onActive])])
  const quickJobs = listQuickJobs(file)
  const areIndependent =
    !isShared && new Set(depths).size === 1 && Object.values(file.serviceTime).every((time) => time === 0)
  const bases = [null, ...listSpikeStarts(file)].map((spikeStart) => fixDelays(prepare(file, spikeStart))[0])
  const places = bases.flatMap((base) => listDistinctStandbys(base).map((standby) => ({ base, standby })))
  for (let nth = 0; nth < countLongest(routes); nth += 1)
    for (const depth of new Set(depths.filter((_, at) => routes[at]?.[nth] !== undefined)))
      for (const { base, standby } of places) {
        const findRoute = (at: number): Route => (depths[at] === depth ? routes[at]?.[nth] : undefined) ?? ON_ACTIVE
        const isNeeded = (_: ClientLoad, at: number): boolean => !areIndependent || routes[at]?.[nth] !== undefined
        const plan = (jobs: readonly ClientLoad[]): Plan => ({
          scenario: {
            ...base,
            clients: jobs.map((client, at) => routeClient(base, client, findRoute(at), standby)).filter(isNeeded),
          },
          createControl: () => createControl({ ...base, clients: jobs.filter(isNeeded) }),
          standby,
        })
        for (const { bound, real } of quickJobs)
          yield { ...plan(bound), ...(real.length > 0 && { real: real.map(plan) }) }
      }
}

interface StandbyLags {
  readonly lag: LagPlan
  /** The lag of the standby that is ahead of the others, or 0 if the write need not reach any standby. */
  readonly fastest: number
}

/**
 * Gives each standby that a request names its lowest lag in turn, if another standby can lag more. A job can then see a
 * write on that standby, and miss it on the other. `highest` has the highest lag of each link.
 */
function listUnequalLags(file: Scenario, highest: LagPlan): readonly StandbyLags[] {
  const lowest = listLagTrials(file).at(-1)?.links
  return file.topology.flatMap(({ name, standbys }) => {
    const listLinks = (numbers: readonly number[]): readonly LinkId[] =>
      numbers.filter((number) => number <= standbys).map((number) => linkId(nodeId(0, name), nodeId(number, name)))
    const findHighest = (link: LinkId): number => findHighestTried(lagOfLink(highest, link))
    return listLinks(listNamedStandbys(file)).flatMap((link) => {
      const fastest = lowest?.get(link) ?? findHighest(link)
      const lag = { ...highest, links: [{ link, lag: constantLag(micros(fastest)) }, ...highest.links] }
      const isAhead = listLinks(listStandbys(file)).some((other) => other !== link && findHighest(other) > fastest)
      return isAhead ? { lag, fastest } : []
    })
  })
}

/** Lists the plans in which another client writes just before a job reads, as when it rotates a key. */
export function* listCoincidentPlans(file: Scenario): Generator<Plan> {
  const [base] = fixDelays(prepare(file, null))
  for (const { lag, fastest } of [{ lag: base.lag, fastest: 0 }, ...listUnequalLags(file, base.lag)])
    for (const reader of base.clients)
      for (const schedule of listCoincidences(base, reader, fastest))
        for (const standby of listDistinctStandbys(base)) {
          const scenario = planSchedule({ ...schedule, standby, lagsFrom: 0, planLag: () => lag }, micros(0))
          yield { scenario, createControl: () => planControl(scenario), standby, countsOnlyFailures: true }
        }
}

const SELF_REVOCATION = 'auth/token/revoke-self'

/**
 * Returns whether each job revokes only a token from its own login. Such a job affects no other, although all jobs
 * write to the same path.
 */
const revokesOnlyOwnTokens = ({ flow, sessions }: ClientLoad): boolean =>
  flow.every(
    ({ path, token }, at) =>
      path !== SELF_REVOCATION ||
      (sessions === null &&
        token.kind === 'saved' &&
        flow
          .slice(0, at)
          .some(({ save }) =>
            save.some((one) => one.name === token.name && one.from === 'body' && one.path[0] === 'auth'),
          )),
  )

/** Returns whether a job can depend on the writes of jobs other than those that it waits for. */
export function sharesData(file: Scenario): boolean {
  const isShared = (path: string): boolean => path !== SELF_REVOCATION || !file.clients.every(revokesOnlyOwnTokens)
  return file.clients.some(
    (client) =>
      keepsIndex(client) || listFixedPaths(file, client).some(isShared) || findSharedReads(file, client).length > 0,
  )
}

/**
 * Returns a plan with up to `jobsMax` jobs of each client, to find harm that needs several jobs on different nodes.
 * Each request goes to a random node, and all its retries go to that node too.
 */
export function createRandomPlan(file: Scenario, seed: number, jobsMax: number): Plan {
  const clients = file.clients.map((client): ClientLoad => ({
    ...limitJobs(client, jobsMax),
    ...(canSwitchNodes(client) && { routing: { kind: 'random' }, retriesOnSameNode: true }),
  }))
  const scenario = { ...prepare(file, null), seed, clients }
  return { scenario, createControl: () => createControl(scenario), standby: null }
}

/**
 * Lists random plans in which jobs keep starting until the standbys have applied the writes of the first run, whose
 * last job ended at `lastJobEnd`. If the duration is much shorter than that, the first run has no job that starts late
 * enough to read its last writes.
 */
export function listExtendedPlans(
  file: Scenario,
  lastJobEnd: number,
  seeds: readonly number[],
  jobsMax: number,
): readonly Plan[] {
  const { lag, duration } = file
  const applied = lastJobEnd + findHighestLag(lag)
  if (applied <= EXTENSION_MIN * (duration ?? 0)) return []
  const extend = (seed: number, times: number): Plan =>
    createRandomPlan({ ...file, duration: micros(times * applied) }, seed, times * jobsMax)
  // The control (the same jobs without lag) runs twice as long, because lag makes jobs end later. A token that expires
  // just before those jobs end then also fails the control, so that its expiry is not blamed on the lag.
  return seeds.map((seed) => ({ ...extend(seed, 1), createControl: extend(seed, 2).createControl, isExtended: true }))
}
