/**
 * Finds jobs that failed or read a stale value without affecting the verdict, because no threshold or must-happen
 * condition of the scenario counts them.
 */

import { sumBy } from '@fourtwelve/protocol'
import {
  getWrittenName,
  type ConditionResult,
  type CountName,
  type JobOutcome,
  type MetricName,
  type Scenario,
} from '@fourtwelve/scenario'
import { countOutOf, joinWords } from '@fourtwelve/text'
import type { RunReport } from './run-report.ts'

type WrongOutcome = Exclude<JobOutcome, 'right'>

export interface JobGroup {
  readonly client: string
  readonly outcome: WrongOutcome
  readonly jobs: number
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

export const WRONG_OUTCOMES: readonly OutcomeFacts[] = [
  { outcome: 'failed', metric: 'failed_jobs', alsoIn: ['wrong_jobs', 'unexpected', 'failed_412'], verb: 'failed' },
  { outcome: 'old-value', metric: 'old_value_jobs', alsoIn: ['wrong_jobs', 'stale_reads'], verb: 'read a stale value' },
  {
    outcome: 'missed-hand-over',
    metric: 'missed_hand_over_jobs',
    alsoIn: ['wrong_jobs', 'stale_reads'],
    verb: "missed another job's write",
  },
]

export const createCountReader =
  ({ run }: Pick<RunReport, 'run'>): ReadCount =>
  (name, client) =>
    run.measurements.value({ name, client }, { kind: 'count' })

export const listWrongJobs = ({ clients }: Scenario, read: ReadCount): readonly JobGroup[] =>
  clients.flatMap(({ name: client }) =>
    WRONG_OUTCOMES.map(({ outcome, metric }) => ({ client, outcome, jobs: read(metric, client) })).filter(
      ({ jobs }) => jobs > 0,
    ),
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
  return listWrongJobs(scenario, read).filter((group) => !isCountedBy(conditions, group, scenario, read))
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
  const sums = WRONG_OUTCOMES.map(({ outcome, verb }) => ({
    verb,
    jobs: sumBy(groups, (group) => (group.outcome === outcome ? group.jobs : 0)),
  })).filter(({ jobs }) => jobs > 0)
  return joinWords(
    sums.map(({ jobs, verb }, at) =>
      at === 0 ? `${countOutOf(jobs, total, 'job')}${whose} ${verb}` : `${jobs.toLocaleString('en-US')} ${verb}`,
    ),
  )
}

const NAMES_MAX = 3
