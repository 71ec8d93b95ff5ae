/** Draws a run in which a few jobs of each client meet each other, and the file's spikes and faults. */

import { hasFaults } from '@fourtwelve/comparison'
import { micros, seconds, sumBy } from '@fourtwelve/protocol'
import { findHighestLag, RAFT_LAG_MAX, type Dice } from '@fourtwelve/runtime-contract'
import {
  getWrittenName,
  hasRequestSteps,
  isAbsolute,
  listWriters,
  type ClientLoad,
  type Scenario,
} from '@fourtwelve/scenario'
import { isOfJobs } from '../thresholds/job-limits.ts'
import { delayFaults, drawCampaigns, findEndOfFaults, moveRecurringFaults } from './draw-faults.ts'
import { drawJob, drawStandby } from './draw-jobs.ts'
import {
  drawLags,
  drawRaftTimers,
  hasRaftLag,
  findSpike,
  hasPeaks,
  listLags,
  movePeaks,
  raiseLagsAt,
} from './draw-lags.ts'
import { drawDistance, drawStarts, listBurstStarts, listSources, type Source } from './draw-starts.ts'
import { rollDice, type Draw } from './numbers.ts'
import type { Moments } from './moments.ts'
import { expectOnly, type DrawnRun } from './drawn-run.ts'

/** An aligned run needs the times at which each source has sent requests in the run with the shape `jobs`. */
export interface Rehearsal {
  readonly shifts: readonly number[]
  readonly delay: number
  /** The elections of that run have ended at these times. */
  readonly elections: readonly number[]
  readonly requestTimes: (source: Source) => readonly number[]
}

/** Judges only what a single job can violate. A threshold on all requests leaves out those of the steps. */
function expectOfJobs(file: Scenario): Scenario['expect'] {
  const absolute = file.expect.thresholds.filter((one) => isAbsolute(one) && isOfJobs(one, file))
  const names = [...new Set(file.clients.map(getWrittenName))]
  const thresholds = absolute.flatMap((one) =>
    one.metric.client === null && hasRequestSteps(file)
      ? names.map((client) => ({ ...one, metric: { ...one.metric, client } }))
      : one,
  )
  return { ...expectOnly(file, absolute, false), thresholds }
}

/** Returns the longest that a write of a scenario can wait for a standby, apart from outages. */
const findReach = (scenario: Scenario): number =>
  Math.max(0, ...listLags(scenario).map((model) => findHighestLag(model) + findSpike(model)))

/**
 * A run has `alone` jobs of a client that meets nothing else. Otherwise only the jobs near the focus matter, so each
 * source has `near` jobs, and some rounds have more, above all if jobs reuse their sessions.
 */
const JOBS = { alone: 8, near: 3 }
/** A run has at most this many sessions of a client, and readers of one hand-over. */
const AT_ONCE_MAX = 4
/** Faults without an end go on for this long after the last job has started, which is the Go client's timeout. */
const FAULTS_AFTER_JOBS = seconds(60)

export function drawFewJobs(file: Scenario, moments: Moments, draw: Draw, rehearsal: Rehearsal | undefined): DrawnRun {
  const { round } = draw
  const base = drawRaftTimers(drawLags(file, draw), round)
  const lag = findReach(base)
  const sources = listSources(file)
  const isAlone = sources.length === 1 && !hasFaults(file) && !hasPeaks(file)
  const hasSessions = file.clients.some(({ sessions, arrival }) => sessions !== null && 'per' in arrival)
  const jobs = isAlone || (round % (hasSessions ? 2 : 4) === 0 && round > 0) ? JOBS.alone : JOBS.near
  const ofJobs = rollDice(round, 'jobs')
  const standby = drawStandby(base, rollDice(round, 'standby'))
  const hasBurst = sources.length > 1 && round % 4 === 3
  const starts = sources.map(
    (source) =>
      (hasBurst ? listBurstStarts(source) : null) ?? drawStarts(source, ofJobs, jobs, lag, file.duration ?? 0),
  )

  const dice = rollDice(round, draw.shape)
  // Just after an election, the nodes disagree about who is active, so some runs move the next request there.
  const elected = rehearsal?.elections.length && dice.happens(0.5) ? dice.pick(rehearsal.elections) : null
  // Each source has a time at which it sends a request, counted from its first job. That time is moved to the focus.
  const anchors = sources.map((source, at) => {
    const times = rehearsal?.requestTimes(source) ?? []
    const next = times.filter((time) => time >= (elected ?? Infinity)).toSorted((a, b) => a - b)
    const seen = (next.length > 0 ? next.slice(0, 1) : times).map((time) => time - (rehearsal?.shifts[at] ?? 0))
    // A later job matters too, because a first job can need more, such as the write of a first login.
    const isLoop = source.copies[0].arrival.kind === 'closed'
    const planned = (isLoop ? [0, (source.interval ?? 0) + lag] : (starts[at] ?? []).slice(0, 2)).flatMap((start) =>
      source.offsets.map((offset) => start + offset),
    )
    // With `lag: raft`, one standby has a write and another lacks it only in the second half of the highest lag.
    const between = hasRaftLag(file) && dice.happens(0.5) ? 0.75 * RAFT_LAG_MAX : null
    return dice.pick(seen.length > 0 ? seen : planned) - (between ?? drawDistance(dice, lag))
  })
  // Clients may rely on their order in the file, so some runs move them all by the same time.
  const together = dice.happens(round === 0 ? 1 : 0.25) ? dice.pick(anchors) : null
  const moved = anchors.map((anchor) => together ?? anchor)
  const isFixed = moments.fixed.length > 0 && dice.happens(0.85)
  const usual = isFixed ? dice.pick(moments.fixed) : Math.max(dice.pick(moments.earliest), ...moved)
  const stated = elected === null ? usual : elected - (rehearsal?.delay ?? 0)
  // A fault can come too early to meet a late request of a job. The jobs then get a head start, if nothing else would.
  const canWait = stated > 0 && moments.end === Infinity && sources.every(({ interval }) => interval !== null)
  const delay = micros(canWait && (file.steps[0]?.kind ?? 'wait') === 'wait' ? Math.max(stated, ...moved) - stated : 0)
  const focus = micros(stated + delay)
  const shifts = sources.map((source, at) => (source.interval === null ? 0 : focus - (moved[at] ?? 0)))

  const preferredRetryTime = elected === null ? undefined : focus + drawDistance(rollDice(round, 'retries'), 0)
  const placed = sources.map((source, at) => {
    const plan = { starts: (starts[at] ?? []).map((start) => micros(start + (shifts[at] ?? 0))), jobs, lag, standby }
    return placeJobs(
      base,
      { ...source, end: Math.min(source.end, moments.end) },
      { ...plan, preferredRetryTime },
      ofJobs,
    )
  })
  const clients = file.clients.map(
    (client) => placed.flatMap((one) => one.clients).find(({ name }) => name === client.name) ?? client,
  )
  const peaked = dice.happens(0.65) ? movePeaks(base, dice, focus, []) : base
  const lagged = round % 4 === 2 && dice.happens(0.5) ? raiseLagsAt(peaked, file, focus) : peaked
  const faulted = moveRecurringFaults(delayFaults(lagged, delay), dice, focus)
  const lastStart = Math.max(...placed.map(({ end }) => end))
  const ofFaults = hasFaults(file)
    ? Math.max(findEndOfFaults(faulted, moments.stepTimes) + delay, lastStart + FAULTS_AFTER_JOBS)
    : 0
  // Late campaigns make the outage long, and early ones let a standby win before the former active node is back. The
  // seed decides the other elections, in which one node can campaign long before another.
  const ofElections = rollDice(round, 'elections')
  const share = ofElections.pick([1, 1, 0, 0, null])
  const campaignShares = hasFaults(file) && share !== null ? drawCampaigns(file, ofElections, share) : undefined
  const scenario: Scenario = {
    ...faulted,
    seed: round + 1,
    duration: micros(Math.max(lastStart + 1, ofFaults)),
    clients,
    skipsIdleTime: file.skipsIdleTime ?? 'at-once',
    expect: expectOfJobs(file),
    unlucky: { number: 0, campaignShares },
  }
  return { scenario, focus, shifts, delay }
}

interface Plan {
  readonly starts: readonly number[]
  readonly jobs: number
  readonly lag: number
  readonly standby: number
  readonly preferredRetryTime: number | undefined
}

/** Returns the members of a source with their drawn jobs, and the time by which all these jobs have started. */
function placeJobs(
  scenario: Scenario,
  { copies, members, interval, offsets, end }: Source,
  { starts, jobs, lag, standby, preferredRetryTime }: Plan,
  dice: Dice,
): { readonly clients: readonly ClientLoad[]; readonly end: number } {
  const isKept = (start: number): boolean => start >= 0 && start < end
  const hasAny = starts.some(isKept)
  const times = hasAny ? starts : starts.map((start) => start - (starts[0] ?? 0))
  const [first = 0] = times.filter(isKept)
  const place = (client: ClientLoad): ClientLoad => {
    const { arrival } = client
    const copy = copies.indexOf(client)
    const drawn = Array.from({ length: Math.max(jobs, times.length) }, () => ({
      ...drawJob(scenario, client, dice, standby),
      preferredRetryTime,
    }))
    const sessions = client.sessions && Math.min(client.sessions, AT_ONCE_MAX * (arrival.share?.of ?? 1))
    const limit = (most: number): number => Math.min(client.flowsMax ?? Infinity, most)
    const routed = {
      ...client,
      drawn,
      ...(dice.happens(0.8) && { retriesOnSameNode: true as const }),
    }
    switch (arrival.kind) {
      case 'once':
        return { ...routed, flowsMax: limit(jobs) }
      case 'per-hand-over':
        return { ...routed, arrival: { ...arrival, count: Math.min(arrival.count, AT_ONCE_MAX / 2) } }
      case 'closed':
        return { ...routed, sessions, arrival: { ...arrival, startsAt: micros(first) }, flowsMax: limit(jobs) }
      case 'constant-rate':
      case 'poisson': {
        const isOwn = (_: unknown, at: number): boolean => at % copies.length === copy && isKept(times[at] ?? -1)
        const dueTimes = times.filter(isOwn).map(micros)
        const paced = { ...arrival, kind: 'constant-rate', dueTimes } as const
        return { ...routed, drawn: drawn.filter(isOwn), arrival: paced, flowsMax: limit(dueTimes.length) }
      }
    }
  }
  // The jobs of a closed loop follow each other, and each may wait for the lag twice.
  const ofLoop =
    copies[0].arrival.kind === 'closed' ? jobs * ((interval ?? 0) + Math.max(...offsets) + 2 * lag + seconds(1)) : 0
  return { clients: members.map(place), end: Math.max(first + ofLoop, ...times.filter(isKept)) }
}

/** Returns the number of jobs that a run with few jobs has, unless a reader's writer fails. */
export function countDrawnJobs({ clients }: Scenario): number {
  const count = (client: ClientLoad): number => {
    const { arrival, flowsMax, sessions } = client
    const own = arrival.kind === 'once' ? (sessions ?? 1) : Infinity
    const ofReader =
      arrival.kind === 'per-hand-over' ? Math.ceil(arrival.count * sumBy(listWriters(client, clients), count)) : own
    return Math.min(flowsMax ?? Infinity, ofReader)
  }
  return sumBy(clients, count)
}
