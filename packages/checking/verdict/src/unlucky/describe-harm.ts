/** Describes the job and the conditions that show the harm of an unlucky run. */

import {
  clusterOf,
  formatDuration,
  micros,
  milliseconds,
  type CallRecord,
  type ReplyRecord,
} from '@fourtwelve/protocol'
import { findHighestLag, lagOfLink } from '@fourtwelve/runtime-contract'
import {
  describeFault,
  describeOutcome,
  isAbsolute,
  linksAtStart,
  listPlannedFaults,
  type ConditionResult,
  type CountedCause,
  type FinishedJob,
  type Threshold,
} from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { formatCondition } from '../thresholds/condition-text.ts'
import { keepsFewConnections } from './draw-jobs.ts'
import { findRarity, findSpike, listLinkLags } from './draw-lags.ts'
import { CEILINGS, numberDraw } from './numbers.ts'
import { listJobRecords, type Sampler, type SimulatedDraw } from './sampler.ts'
import { readHarm, type Found } from './find-harm.ts'

export interface UnluckyHarm {
  /** `--unlucky` takes this number to repeat the run. */
  readonly number: number
  /** The severity is `fail` if a step has failed, just as it would be in the first run. */
  readonly severity: 'fail' | 'threshold-missed'
  /** Describes the harm in a clause such as `a job of ci failed on n1`. */
  readonly text: string
  /** These phrases name what the run had, such as `a lag of 1s`. */
  readonly conditions: readonly string[]
  /** This is a sentence about how rare the run's lag is, or null if the lag is not from a distribution. */
  readonly rarity: string | null
  /** `job` is the first harmed job, or else the slowest. It is null if only a step or the whole run shows the harm. */
  readonly job: FinishedJob | null
  /** The calls and replies of the job. */
  readonly records: readonly (CallRecord | ReplyRecord)[]
  /**
   * The run has missed these thresholds. The list is empty if a step has failed, or if no threshold counts the harmed
   * job. If `job` is set, a single job is enough to miss each of them.
   */
  readonly missed: readonly ConditionResult[]
  readonly cause: CountedCause | null
}

export function describeHarm(sampler: Sampler, harmful: SimulatedDraw): UnluckyHarm {
  const { draw } = harmful
  sampler.reserve(harmful.events)
  const run = harmful.records.length > 0 ? harmful : sampler.run(draw, harmful, true)
  const found = readHarm(run)
  if (found === null) throw new Error(`the unlucky run ${numberDraw(draw)} did not repeat its harm`)
  const { step, missed } = found
  const isOfAll = missed.some((one) => !isAbsolute(one))
  const job = step === undefined && !isOfAll ? (found.job ?? null) : null
  const records = job === null ? [] : listJobRecords(job, run.records)
  const calls = records.filter((record) => record.kind === 'call')
  const wrong = calls.findLast(({ op }) => op === job?.wrongOperation)
  const { measurements } = run.run
  const harmed = step === undefined ? (job === null ? found.groups : [job]) : []
  const failing = harmed.flatMap(({ client, outcome }) => (outcome === 'failed' ? client : []))
  return {
    number: numberDraw(draw),
    severity: step === undefined ? 'threshold-missed' : 'fail',
    text: describeFound(run, { ...found, job: job ?? undefined }, wrong === undefined ? calls : [wrong]),
    conditions: listConditions(sampler, run, job, wrong),
    rarity: draw.shape === 'once' ? null : describeRarity(findRarity(sampler.file, draw)),
    job,
    records,
    missed: step === undefined ? listMissedValues(run, missed) : [],
    cause: measurements.causes.findMostCommon(failing),
  }
}

const listMissedValues = ({ evaluation }: SimulatedDraw, missed: readonly Threshold[]): readonly ConditionResult[] =>
  evaluation.thresholds.filter(({ text, holds }) => !holds && missed.some((one) => one.text === text))

function describeFound(run: SimulatedDraw, found: Found, calls: readonly CallRecord[]): string {
  const { step, missed, job } = found
  if (step !== undefined)
    return `step ${step.step} failed${step.reply === null ? '' : ` with ${step.reply.status || 'no response'}`}`
  const results = listMissedValues(run, missed)
  const expected = joinWords(results.map((one) => `${one.text} (got ${formatCondition(run.scenario, one)})`))
  const where = calls.length === 0 ? '' : ` on ${joinWords([...new Set(calls.map(({ node }) => node))])}`
  if (job === undefined) return `the ${found.groups.length === 0 ? 'run' : 'jobs'} missed ${expected}`
  return job.outcome === 'right'
    ? `a job of ${job.client}${where} missed ${expected}`
    : `a job of ${job.client} ${describeOutcome(job)}${where}`
}

/** A sentence names at most this many faults. */
const FAULTS_NAMED_MAX = 2

function listConditions(
  sampler: Sampler,
  run: SimulatedDraw,
  job: FinishedJob | null,
  wrong?: CallRecord,
): readonly string[] {
  const { scenario, records, draw } = run
  const end = job?.ended ?? Infinity
  const injected = listPlannedFaults(scenario).flatMap(({ fault }) => {
    const injection = run.run.measurements.findInjection(fault)
    return injection?.idle === null && injection.at <= end
      ? { at: injection.at, name: `\`${describeFault(fault, null)}\`` }
      : []
  })
  const faults = [...new Set(injected.toSorted((a, b) => a.at - b.at).map(({ name }) => name))]
  const named =
    faults.length > FAULTS_NAMED_MAX
      ? [`${faults.length} faults, last ${faults.at(-1)}`]
      : faults.map((name) => `the fault ${name}`)
  const spike = Math.max(0, ...listLinkLags(scenario).map(findSpike))
  const hasSpike = listLinkLags(scenario).some(
    (model) => model.kind === 'sampled' && (model.spikes?.first ?? model.spikes?.every ?? Infinity) <= end,
  )
  const elected = records.find(({ kind, t }) => kind === 'lead' && t > (job?.began ?? 0) && t <= end + ELECTION_MAX)?.t
  const cause = records.findLast(
    (one) => one.kind === 'fault' && one.t <= (elected ?? -1) && LEADER_LOSSES.has(one.fault),
  )
  const isMoved = draw.shape === 'once' && scenario.clients.some((client) => keepsFewConnections(sampler.file, client))
  return [
    ...(draw.shape === 'once' ? [] : describeLags(run, wrong)),
    ...(spike > 0 && hasSpike ? [`a spike of ${formatDuration(micros(spike))}`] : []),
    ...named,
    ...(elected === undefined || cause === undefined
      ? []
      : [`a failover of ${formatDuration(roundTime(elected - cause.t))}`]),
    ...(isMoved ? ['the kept connections on a standby'] : []),
  ]
}

const LEADER_LOSSES: ReadonlySet<string> = new Set(['kill', 'pause', 'cut', 'step-down'])
/** A job that has ended this long before an election has ended was not waiting for it. */
const ELECTION_MAX = milliseconds(15_000)

const roundTime = (time: number): ReturnType<typeof micros> => micros(Number(time.toPrecision(3)))

/** Names the lag of each link. If they differ in one cluster, the lag of the node that failed the job is enough. */
function describeLags(
  { scenario: { topology, lag } }: SimulatedDraw,
  wrong: CallRecord | undefined,
): readonly string[] {
  const rows = linksAtStart(topology).map((link) => ({ link, model: lagOfLink(lag, link) }))
  const own = rows.filter(
    ({ link }) =>
      link.endsWith(`>${wrong?.node}`) || (wrong !== undefined && link.endsWith(`>${clusterOf(wrong.node)}`)),
  )
  if (rows.some(({ model }) => model.kind === 'raft')) return []
  const shown = rows.length > LINKS_NAMED_MAX && own.length > 0 ? own : rows
  const lags = [...new Set(shown.map(({ model }) => findHighestLag(model)))].toSorted((a, b) => b - a)
  const listLinks = (time: number): string =>
    shown.flatMap(({ link, model }) => (findHighestLag(model) === time ? link : [])).join(', ')
  const isLevel = lags.length === 1 && rows.every(({ model }) => findHighestLag(model) === lags[0])
  const upTo = rows.some(({ model }) => model.kind === 'sampled' && model.distribution.dist === 'trace') ? 'up to ' : ''
  if (lags.every((time) => time === 0) && isLevel) return []
  return lags.map(
    (time, at) =>
      `${at === 0 ? 'a lag of ' : ''}${upTo}${formatDuration(time)}${isLevel ? '' : ` on ${listLinks(time)}`}`,
  )
}

const LINKS_NAMED_MAX = 3

function describeRarity(share: number | null): string | null {
  if (share === null || share > 0.5) return null
  const percent = (of: number): string => `${Number((100 * of).toPrecision(2))}%`
  const rarest = 1 - Math.max(...CEILINGS.filter((ceiling) => ceiling < 1))
  return `The file's lag is that high ${share === 0 ? `less than ${percent(rarest)}` : percent(share)} of the time.`
}
