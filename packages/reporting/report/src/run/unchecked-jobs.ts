/**
 * Finds jobs that failed or read a stale value without affecting the verdict, because no threshold or must-happen
 * condition of the scenario counts them.
 */

import { HARM_WORDS, sumBy, type Harm } from '@fourtwelve/protocol'
import {
  getWrittenName,
  type ConditionResult,
  type CountName,
  type FinishedJob,
  type JobOutcome,
  type Measurements,
  type MetricName,
  type Scenario,
} from '@fourtwelve/scenario'
import { countOutOf, joinWords, formatNumber } from '@fourtwelve/text'
import type { RunReport } from './run-report.ts'

type WrongOutcome = Exclude<JobOutcome, 'right'>

export interface JobGroup {
  readonly client: string
  readonly outcome: WrongOutcome
  readonly jobs: number
  /** `harms` splits the jobs with the outcome `old-value`, if it is known how they were harmed. */
  readonly harms?: ReadonlyMap<Harm, number> | undefined
}

/** Returns the value of a counter, such as `failed_jobs`, for one client. */
export type ReadCount = (name: CountName, client: string) => number

interface OutcomeFacts {
  readonly outcome: WrongOutcome
  readonly metric: CountName
  /**
   * Other metrics that can also cover jobs with this outcome. A condition on one of them counts as checking these jobs
   * if its value is at least that of `metric`.
   */
  readonly alsoIn: readonly CountName[]
  readonly verb: string
}

const WRONG_OUTCOMES: readonly OutcomeFacts[] = [
  { outcome: 'failed', metric: 'failed_jobs', alsoIn: ['wrong_jobs', 'unexpected', 'failed_412'], verb: 'failed' },
  {
    outcome: 'old-value',
    metric: 'old_value_jobs',
    alsoIn: ['wrong_jobs', 'stale_reads'],
    verb: HARM_WORDS['stale-read'].past,
  },
  {
    outcome: 'missed-hand-over',
    metric: 'missed_hand_over_jobs',
    alsoIn: ['wrong_jobs', 'stale_reads'],
    verb: "missed another job's write",
  },
]

/** Returns a phrase such as `failed` or `sent a write that changed nothing`. */
export const describeOutcome = ({ outcome, harm }: Pick<FinishedJob, 'outcome' | 'harm'>): string =>
  harm === undefined
    ? (WRONG_OUTCOMES.find((facts) => facts.outcome === outcome)?.verb ?? outcome)
    : HARM_WORDS[harm].past

/** Counts the jobs of the groups by the phrase that describes them, beginning with those that failed. */
export function countByOutcome(groups: readonly JobGroup[]): readonly (readonly [verb: string, jobs: number])[] {
  const counts = new Map<string, number>()
  for (const { outcome, jobs, harms } of WRONG_OUTCOMES.flatMap((facts) =>
    groups.filter((one) => one.outcome === facts.outcome),
  ))
    for (const [harm, times] of harms ?? [[undefined, jobs] as const]) {
      const verb = describeOutcome({ outcome, harm })
      counts.set(verb, (counts.get(verb) ?? 0) + times)
    }
  return [...counts]
}

export const createCountReader =
  ({ run }: Pick<RunReport, 'run'>): ReadCount =>
  (name, client) =>
    run.measurements.value({ name, client }, { kind: 'count' })

export const listWrongJobs = (
  { clients }: Scenario,
  read: ReadCount,
  measurements?: Measurements,
): readonly JobGroup[] =>
  clients.flatMap(({ name: client }) =>
    WRONG_OUTCOMES.map(({ outcome, metric }) => ({
      client,
      outcome,
      jobs: read(metric, client),
      harms: outcome === 'old-value' ? measurements?.harms(client) : undefined,
    })).filter(({ jobs }) => jobs > 0),
  )

/**
 * Returns whether at least one of the given thresholds or must-happen conditions uses a metric that counts all jobs in
 * the group. The conditions are identified by their text.
 */
export function isCountedBy(
  conditions: readonly Pick<ConditionResult, 'text' | 'unchecked'>[],
  { client, outcome, jobs }: JobGroup,
  { expect, clients }: Scenario,
  read: ReadCount,
): boolean {
  const [written = client] = clients.filter(({ name }) => name === client).map(getWrittenName)
  const counting: readonly MetricName[] = WRONG_OUTCOMES.filter((facts) => facts.outcome === outcome)
    .flatMap(({ metric, alsoIn }) => [metric, ...alsoIn])
    .filter((name) => read(name, client) >= jobs)
  return [...expect.thresholds, ...(expect.liveThresholds ?? []), ...expect.mustHappen].some(
    ({ text, metric }) =>
      conditions.some((condition) => condition.text === text && condition.unchecked === undefined) &&
      (metric.client ?? written) === written &&
      counting.includes(metric.name),
  )
}

export function listUncheckedJobs(report: RunReport): readonly JobGroup[] {
  const { scenario, evaluation } = report
  const read = createCountReader(report)
  const conditions = [...evaluation.thresholds, ...evaluation.mustHappen]
  return listWrongJobs(scenario, read, report.run.measurements).filter(
    (group) => !isCountedBy(conditions, group, scenario, read),
  )
}

/**
 * Returns a text such as `2 of 20 jobs failed`. Unless all clients are affected, it names the affected clients, or
 * gives their number if there are more than `NAMES_MAX`.
 */
export function describeJobGroups(groups: readonly JobGroup[], { clients }: Scenario, read: ReadCount): string {
  const names = [...new Set(groups.map(({ client }) => client))]
  const total = sumBy(names, (name) => read('jobs', name))
  const whose =
    names.length === clients.length
      ? ''
      : ` of ${names.length > NAMES_MAX ? `${names.length} clients` : joinWords(names)}`
  return joinWords(
    countByOutcome(groups).map(([verb, jobs], at) =>
      at === 0 ? `${countOutOf(jobs, total, 'job')}${whose} ${verb}` : `${formatNumber(jobs)} ${verb}`,
    ),
  )
}

const NAMES_MAX = 3
