/** Lists the steps, conditions and clients of a real run, with what their responses have shown. */

import type { Verdict } from '@fourtwelve/checker'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { paceJson, type PaceJson } from '@fourtwelve/report'
import type { ConditionResult, CountName, StepResult } from '@fourtwelve/scenario'
import { conditionValue, formatCondition, type MeasuredRun, type RunReport } from '@fourtwelve/verdict'
import type { Plan } from '../plan/check-scenario.ts'
import { isSeen, listUnchecked, listUnseenConditions } from '../plan/observable.ts'
import type { RemoteRun } from '../remote/run-remotely.ts'
import { measureRealTimes, type RealTimes } from './real-times.ts'

export interface RealStep {
  readonly step: number
  readonly action: string
  readonly node: string | null
  /** The HTTP status. It is 0 if no response came, and null if the step sent no request. */
  readonly status: number | null
  readonly errors: readonly string[]
  readonly warnings: readonly string[]
  readonly attempts: number | null
  readonly took_ms: number | null
  readonly verdict: StepResult['verdict']
  readonly failures: readonly string[]
  /** The keys of `expect` that only the simulation checks. */
  readonly unchecked: readonly string[]
}

interface RealCondition extends ConditionResult {
  readonly shown: string
}

export interface RealRun extends PaceJson, RealTimes {
  readonly verdict: Verdict
  readonly reason: string
  readonly steps: readonly RealStep[]
  readonly thresholds: readonly RealCondition[]
  readonly must_happen: readonly RealCondition[]
  /** The thresholds and conditions that only the simulation checks. */
  readonly unchecked: readonly string[]
  /** Responses which say that the node is behind: 412 from Vault, 429 from OpenBao. */
  readonly behind: number
  readonly counters: Readonly<Partial<Record<CountName, number>>>
  readonly clients: readonly RealClient[]
}

interface RealClient extends RealTimes {
  readonly name: string
  /** The keys of `expect` in the client's flow that only the simulation checks. */
  readonly unchecked: readonly string[]
  readonly jobs: number
  readonly failed_jobs: number
  readonly old_value_jobs: number
  readonly missed_hand_over_jobs: number
  /**
   * Lists those of `old_value_jobs` and `missed_hand_over_jobs` that may be too low, because responses cannot show
   * whether a read was stale.
   */
  readonly unjudged: readonly string[]
  /** The error responses, most frequent first, except those which say that a node is behind. */
  readonly rejections: readonly { readonly status: number; readonly reason: string; readonly count: number }[]
}

export function describeRun(
  simulated: RunReport,
  plan: Plan,
  remoteRun: RemoteRun,
  { scenario: observable, evaluation }: MeasuredRun,
): Omit<RealRun, 'verdict' | 'reason'> {
  const { run } = remoteRun
  const { measurements } = run
  const { steps, expect } = simulated.scenario
  const describe = (item: ConditionResult): RealCondition => ({
    ...item,
    value: conditionValue(observable, item),
    shown: formatCondition(observable, item),
  })
  const unchecked = listUnseenConditions(expect)
  return {
    steps: run.steps.map(({ step, action, reply, verdict, failures }, at) => {
      const written = steps[at]
      return {
        step,
        action: written?.kind === 'fault' ? `${simulated.run.steps[at]?.action} (simulation only)` : action,
        node: reply?.node ?? null,
        status: reply?.status ?? null,
        errors: reply?.errors ?? [],
        warnings: reply?.warnings ?? [],
        attempts: reply?.attempts ?? null,
        took_ms: reply === null ? null : reply.took / MICROS_PER_MS,
        verdict,
        failures,
        unchecked: written?.kind === 'request' ? listUnchecked(written.request.expect) : [],
      }
    }),
    thresholds: evaluation.thresholds.map(describe),
    must_happen: evaluation.mustHappen.map(describe),
    unchecked,
    ...paceJson(run),
    ...measureRealTimes(run, null),
    behind: remoteRun.behind,
    counters: Object.fromEntries(Object.entries(measurements.counts()).filter(([name]) => isSeen(name as CountName))),
    clients: simulated.scenario.clients.map(({ name: client, flow }) => {
      const read = (name: CountName): number => measurements.value({ name, client }, { kind: 'count' })
      const jobs = { jobs: read('jobs'), failed_jobs: read('failed_jobs'), old_value_jobs: read('old_value_jobs') }
      const unjudged = Object.entries(plan.unjudgedReads.get(client) ?? {}).flatMap(([metric, paths]) =>
        paths.length === 0 ? [] : [metric],
      )
      return {
        name: client,
        unchecked: [...new Set(flow.flatMap((request) => listUnchecked(request.expect)))],
        ...jobs,
        missed_hand_over_jobs: read('missed_hand_over_jobs'),
        ...measureRealTimes(run, client),
        unjudged,
        rejections: measurements.rejections(client),
      }
    }),
  }
}
