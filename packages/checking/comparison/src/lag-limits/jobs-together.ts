/**
 * Tests a lag limit with a few jobs in a row, on a standby that lags from the start. These runs include a user's first
 * login, and whatever a job leaves behind for the next one.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { micros, milliseconds, seconds, sumBy, type Micros } from '@fourtwelve/protocol'
import {
  findFirstWriter,
  listChain,
  namesUsedBy,
  type ClientLoad,
  type FlowRequest,
  type Scenario,
  type Step,
} from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { findSharedReads, listLinkedClients } from './dependencies.ts'
import { withConstantLag, type LimitTest, type Weakness } from './limit-test.ts'
import { dryRun, removeFaults } from '../measuring/dry-run.ts'
import { followRoute, listRoutes, ON_ACTIVE, type Route } from './routes.ts'

export const JOBS_TOGETHER = 3
/** Two sessions, or two jobs of a burst, stand for any higher number. */
const PARALLEL_JOBS_MAX = 2
/** A longer time between jobs is shortened to this, which is still above every lag that the search tries. */
export const GAP_MAX: Micros = seconds(50)
/** A job takes slightly longer than in the dry run, whose disks and nodes need no time. */
const GAP_MIN: Micros = milliseconds(10)

/** Returns no tests for a client whose jobs are independent of everything before them. */
export function listTestsTogether(scenario: Scenario, client: ClientLoad): readonly LimitTest[] {
  const shared = findSharedReads(scenario, client).filter(
    ({ writer, canFailJob }) => canFailJob || nameOrigin(scenario, writer) !== nameOrigin(scenario, client),
  )
  const listTests = (weakness: Weakness, writers: readonly ClientLoad[], jobs: number): readonly LimitTest[] => {
    const clients = listLinkedClients(scenario, [client, ...writers])
    const plan = (route: Route, lag: Micros): Scenario =>
      planJobs(scenario, clients, (one) => (one === client ? route : ON_ACTIVE), jobs, lag)
    return listRoutes(
      scenario,
      client,
      shared.map(({ read }) => read),
    ).map((route) => ({
      weakness,
      hiddenAbove: findRenewedTtl(scenario, client),
      plan: (lag) => plan(route, lag),
      control: () => plan(ON_ACTIVE, micros(0)),
    }))
  }
  const sharesData = shared.length > 0 || keepsIndex(client) || scenario.steps.some(({ kind }) => kind === 'request')
  const ofLogin = findLoginWeakness(scenario, client)
  return [
    ...(ofLogin === null ? [] : listTests(ofLogin, [], sharesData ? 1 : JOBS_TOGETHER)),
    ...(sharesData
      ? listTests(
          'shared-data',
          shared.map(({ writer }) => writer),
          JOBS_TOGETHER,
        )
      : []),
  ]
}

/** Returns a name that a client has in common with its copies for other programs, and with its hand-overs' readers. */
function nameOrigin({ clients }: Scenario, client: ClientLoad): string {
  const { name, sessionName = name } = findFirstWriter(client, clients)
  return sessionName
}

/** Returns whether all jobs of a client remember one X-Vault-Index, as they do behind a Proxy. */
export function sharesIndex({ mitigation }: ClientLoad): boolean {
  const { index } = CLIENT_PRESETS[mitigation]
  return index.kind === 'remember' && index.sharedBy === 'all'
}

/** Returns whether a job can send the X-Vault-Index of an earlier job. */
export const keepsIndex = (client: ClientLoad): boolean =>
  sharesIndex(client) || (CLIENT_PRESETS[client.mitigation].index.kind === 'remember' && client.sessions !== null)

/** Returns the shortest TTL of the tokens that a job creates or receives, and uses in one of `requests`. */
function findShortestTtl(scenario: Scenario, client: ClientLoad, requests: readonly FlowRequest[]): Micros | undefined {
  const { jobs } = dryRun(scenario)
  const used = new Set(requests.flatMap(namesUsedBy).map(({ name }) => name))
  const ttls = [client, ...listChain(client, scenario.clients)].flatMap((one) =>
    one.flow.flatMap(({ save }, at) => {
      const step = jobs[scenario.clients.indexOf(one)]?.[at]
      const ttl = step !== undefined && 'ttl' in step ? step.ttl : 0
      return ttl > 0 && save.some(({ name }) => used.has(name)) ? [ttl] : []
    }),
  )
  return ttls.length === 0 ? undefined : micros(Math.min(...ttls))
}

/**
 * Returns the TTL of a token that the job renews. A standby rejects that token only if it has the login but not the
 * renewal. A standby that lags by more than the TTL may lack both, and forward the request.
 */
export function findRenewedTtl(scenario: Scenario, client: ClientLoad): Micros | undefined {
  const steps = dryRun(scenario).jobs[scenario.clients.indexOf(client)] ?? []
  const renewals = client.flow.filter((_, at) => steps[at]?.kind === 'renewal')
  return findShortestTtl(scenario, client, renewals)
}

/**
 * Returns whether the writes of later jobs can keep a renewal waiting until its token has expired, because all jobs
 * share one index. A few jobs in a row do not cover that.
 */
export const mayRenewTooLate = (scenario: Scenario): boolean =>
  scenario.clients.some(
    (client) => sharesIndex(client) && (findRenewedTtl(scenario, client) ?? Infinity) < dryRun(scenario).time + GAP_MAX,
  )

/** Returns whether pauses and waits for standbys can together outlast a token that the job creates or receives. */
export function mayOutliveToken(scenario: Scenario, client: ClientLoad): boolean {
  const requests = listLinkedClients(scenario, [client]).flatMap(({ flow }) => flow)
  return (findShortestTtl(scenario, client, requests) ?? Infinity) < sumBy(requests, ({ pause }) => pause + GAP_MAX)
}

/** Checks for a token that can expire while its job waits, and for a user that has not logged in during `given`. */
function findLoginWeakness(scenario: Scenario, client: ClientLoad): Weakness | null {
  if (mayOutliveToken(scenario, client)) return 'timing'
  return listFirstLogins(scenario, client).length > 0 ? 'first-login' : null
}

/** Lists the logins of a job that `given` has not sent before. */
export function listFirstLogins(scenario: Scenario, client: ClientLoad): readonly FlowRequest[] {
  const steps = dryRun(scenario).jobs[scenario.clients.indexOf(client)] ?? []
  const given = new Set(scenario.given.requests.map(({ path, body }) => JSON.stringify([path, body])))
  return client.flow.filter(
    ({ path, body }, at) => steps[at]?.kind === 'login' && !given.has(JSON.stringify([path, body])),
  )
}

export function planJobs(
  scenario: Scenario,
  clients: readonly ClientLoad[],
  chooseRoute: (client: ClientLoad) => Route,
  jobs: number,
  lag: Micros,
): Scenario {
  const jobTime = micros(dryRun(scenario).time + GAP_MIN)
  const planned = clients.map((client) => {
    const sessions = client.sessions === null ? null : Math.min(client.sessions, PARALLEL_JOBS_MAX)
    return {
      ...followRoute(scenario, client, chooseRoute(client)),
      sessions,
      arrival: planArrival(client, jobTime),
      flowsMax: Math.min(client.flowsMax ?? Infinity, jobs),
    }
  })
  const intervals = planned.map(({ arrival }) =>
    arrival.kind === 'closed' ? arrival.think + jobTime + Math.min(lag, GAP_MAX) : 'per' in arrival ? arrival.per : 0,
  )
  const duration = micros((jobs - 1) * Math.max(...intervals) + jobTime)
  const steps = scenario.steps.map((step): Step =>
    step.kind === 'wait-until-applied' ? { kind: 'wait', for: micros(Math.min(lag, GAP_MAX)), note: null } : step,
  )
  return withConstantLag({ ...removeFaults({ ...scenario, steps }), clients: planned, duration }, lag)
}

/**
 * Keeps the time between the jobs of a session, up to about GAP_MAX. Jobs that arrive at random follow each other at
 * once.
 */
function planArrival({ arrival, sessions }: ClientLoad, jobTime: Micros): ClientLoad['arrival'] {
  if (arrival.kind === 'once') return arrival
  if (arrival.kind === 'per-hand-over') return { ...arrival, count: 1 }
  if (arrival.kind === 'closed') return { ...arrival, think: micros(Math.min(arrival.think, GAP_MAX)) }
  const { kind, per, count, burst = 1 } = arrival
  const stretch = Math.max(burst, sessions ?? 1, PARALLEL_JOBS_MAX) / PARALLEL_JOBS_MAX
  const gap = kind === 'poisson' ? jobTime : Math.min((stretch * per) / count, jobTime + GAP_MAX)
  return { kind: 'constant-rate', count: 1, per: micros(Math.ceil(gap)), burst: Math.min(burst, PARALLEL_JOBS_MAX) }
}

/** Returns the times at which the first job of each client sends its requests, by the name of the client. */
export function timeFirstJobs(planned: Scenario): ReadonlyMap<string, readonly Micros[]> {
  const sent = new Map<number, Micros>()
  const times = new Map<string, readonly Micros[]>()
  runWorkload(planned, {
    observe(record) {
      if (record.kind === 'call') sent.set(record.op, record.t)
    },
    onJob({ client, operations }) {
      const ofJob = operations.flatMap((operation) => sent.get(operation) ?? [])
      if (!times.has(client)) times.set(client, ofJob)
    },
  })
  return times
}
