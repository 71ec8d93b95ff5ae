/** Finds what a file leaves to chance, and how many unlucky runs that takes. */

import {
  canSwitchNodes,
  findSharedReads,
  followsActiveNode,
  hasFaults,
  keepsIndex,
  listFixedPaths,
  listStandbys,
  type Workload,
} from '@fourtwelve/comparison'
import { isReadMethod } from '@fourtwelve/protocol'
import {
  hasOwnPolicy,
  hasRequestSteps,
  listPlannedFaults,
  statesRetry,
  type ClientLoad,
  type Scenario,
} from '@fourtwelve/scenario'
import { countRandomFaults } from './draw-faults.ts'
import { countRandomLags, hasPeaks, hasRaftLag, listLevels } from './draw-lags.ts'
import { listSources } from './draw-starts.ts'
import type { Moments } from './moments.ts'

const leavesNodeToChance = (client: ClientLoad): boolean =>
  (canSwitchNodes(client) || client.routing.kind === 'sticky') && client.flow.some(({ node }) => node === null)

/** Returns whether a client has random waits, between its retries or from a list of pauses. */
const drawsWaits = ({ mitigation, retry, flow, arrival }: ClientLoad): boolean =>
  mitigation !== 'none' ||
  statesRetry(retry) ||
  ('ahead' in arrival && arrival.ahead.length > 1) ||
  flow.some((one) => hasOwnPolicy(one) || one.longerPauses !== undefined)

/** Returns whether the lags or faults that the steps of a file meet can differ from run to run. */
const hasRandomConditions = (file: Scenario): boolean =>
  countRandomLags(file) > 0 || hasPeaks(file) || countRandomFaults(file) > 0

const hasPoisson = ({ clients }: Scenario): boolean => clients.some(({ arrival }) => arrival.kind === 'poisson')

/** Returns whether another client, a step or a Poisson arrival can put a write just before a job's request. */
function hasOtherWrites(file: Scenario): boolean {
  const sources = listSources(file)
  const hasRates = sources.some(({ interval }) => interval !== null)
  const hasWritingStep = file.steps.some((step) => step.kind === 'request' && !isReadMethod(step.request.method))
  return hasRates && (sources.length > 1 || hasPoisson(file) || hasWritingStep)
}

/** Returns whether luck can decide if the jobs of a file are harmed. */
export function hasUnluckyJobs(file: Scenario): boolean {
  const { clients, topology, expect } = file
  if (expect.isOnlyInvariants === true || clients.length === 0) return false
  if (hasFaults(file)) return true
  const lagging = clients.filter(
    (client) => topology.length > 1 || (listStandbys(file).length > 0 && !followsActiveNode(client)),
  )
  const isTimed = hasRaftLag(file) || hasRandomConditions(file) || hasOtherWrites(file)
  return lagging.some((client) => isTimed || leavesNodeToChance(client) || drawsWaits(client))
}

export const hasUnluckySteps = (file: Scenario): boolean =>
  file.expect.isOnlyInvariants !== true && hasRequestSteps(file) && hasRandomConditions(file)

/**
 * Returns whether a job can depend on the writes of jobs other than those that it waits for. The built-in jobs disturb
 * each other only through a shared index.
 */
const sharesData = (file: Workload): boolean =>
  file.clients.some(
    (client) =>
      keepsIndex(client) ||
      listFixedPaths(file, client).some((path) => path !== 'auth/token/revoke-self' || client.sessions !== null) ||
      (file.isBuiltIn !== true && findSharedReads(file, client).length > 0),
  )

export interface Effort {
  /** The jobs get this many rounds, and further ones until each client has run `jobs` jobs. */
  readonly ofJobs: number
  readonly jobs: number
  /** Whether each of those rounds has an aligned run too. */
  readonly aligns: boolean
  /** Whether jobs share data, so that harm can take many of them. */
  readonly isShared: boolean
  readonly ofSteps: number
}

/** Each kind of chance adds this many rounds. `fault` counts for each fault, and `all` limits the sum. */
const ROUNDS = { base: 6, randomLags: 8, peaks: 8, sharedData: 24, fault: 12, randomFault: 12, all: 64 }
/** The number of jobs of a client doubles with each request whose node is drawn, up to `most`. */
const JOBS = { base: 10, most: 160, perRequest: 8 }

export function planEffort(file: Scenario, moments: Moments): Effort {
  const lags = countRandomLags(file)
  const faults = listPlannedFaults(file)
  const ofLevels = lags === 0 ? 0 : 2 * listLevels(lags).length
  const random = countRandomFaults(file)
  const ofMoments = hasPeaks(file) || random > 0 ? 2 * moments.requests.length + ROUNDS.randomFault * random : 0
  const ofSteps = hasUnluckySteps(file) ? Math.min(ROUNDS.all, Math.max(ofLevels, ofMoments)) : 0
  if (!hasUnluckyJobs(file)) return { ofJobs: 0, jobs: 0, aligns: false, isShared: false, ofSteps }
  const isShared = (hasOtherWrites(file) && moments.fixed.length > 0) || sharesData(file)
  const rounds =
    Math.max(ROUNDS.base, ofLevels) +
    (lags > 0 ? ROUNDS.randomLags : 0) +
    (hasPeaks(file) ? ROUNDS.peaks : 0) +
    (isShared ? ROUNDS.sharedData * (hasRaftLag(file) ? 2 : 1) : 0) +
    ROUNDS.fault * Math.max(faults.length, Number(hasFaults(file))) +
    ROUNDS.randomFault * random
  const drawn = Math.max(
    ...file.clients.map((client) =>
      canSwitchNodes(client) ? client.flow.filter(({ node }) => node === null).length : 0,
    ),
  )
  // At a constant lag, it makes no difference when the jobs of a single source begin.
  const isTimed = listSources(file).length > 1 || file.steps.length > 0 || lags > 0 || hasRaftLag(file)
  return {
    ofJobs: Math.min(ROUNDS.all, rounds),
    jobs: Math.min(JOBS.most, JOBS.base * 2 ** drawn) + JOBS.perRequest * drawn,
    aligns: hasFaults(file) || hasPeaks(file) || (isShared && isTimed && hasOtherWrites(file)),
    isShared,
    ofSteps,
  }
}
