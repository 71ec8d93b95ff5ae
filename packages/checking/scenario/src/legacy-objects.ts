/** A parsed scenario and its result, in the shape that `loadScenario` and `simulateScenario` of release 0.1.0 had. */

import type { InvariantResult } from '@fourtwelve/checker'
import { DEFAULT_CHANGES_EVERY, type Distribution, type Spikes } from '@fourtwelve/runtime-contract'
import {
  addLegacyFields,
  downgradeNames,
  LEGACY_INVARIANT_VERDICTS,
  LEGACY_INVARIANTS,
  LEGACY_METRICS,
  LEGACY_MITIGATIONS,
  LEGACY_RECORD,
  LEGACY_RUN_VERDICTS,
  LEGACY_SWITCHES,
  upgradeNames,
  upgradeValue,
  type LegacyFields,
  type LegacyNames,
  type LegacyRecord,
  type LinkId,
  type Micros,
  type Renames,
} from '@fourtwelve/protocol'
import type { Counts, Measurements } from './evaluate/measurements.ts'
import type { Aggregate, MetricReference } from './model/metric-expression.ts'
import type { ConditionResult, RunEvaluation } from './run/verdict.ts'
import type { ScenarioRun } from './run/scenario.ts'
import type { StepReply, StepResult } from './run/steps.ts'
import type { ClientLoad, Expectation, FaultRow, NetworkDelays, Scenario, Step } from './model/scenario.ts'

const SCENARIO_KEYS = { cost: 'serviceTime' } as const
const NETWORK_KEYS = { delivery: 'replication', forward: 'forwarding' } as const
const FAULT_ROW_KEYS = { minority: 'keepsQuorum' } as const
const EXPECT_KEYS = { lawsExcept: 'ignoredInvariants', witnesses: 'mustHappen' } as const
const STEP_RESULT_KEYS = { what: 'action' } as const
const REPLY_KEYS = { by: 'servedBy' } as const

const LAG: Renames = {
  keys: { from: 'distribution' },
  inside: { kind: { values: { drawn: 'sampled' } } },
  upgrade: (lag) => (lag['kind'] === 'raft' ? lag : { changesEvery: DEFAULT_CHANGES_EVERY, ...lag }),
}
const FAULT: Renames = { keys: { oneWay: 'one_way' }, inside: { kind: { values: { 'add-lag': 'spike' } }, lag: LAG } }
const MITIGATION: Renames = { values: LEGACY_MITIGATIONS }
const METRIC: Renames = { inside: { name: { values: LEGACY_METRICS } } }
const CONDITION: Renames = {
  inside: { text: { values: LEGACY_METRICS }, reference: { values: LEGACY_METRICS }, metric: METRIC },
}

const SCENARIO: Renames = {
  keys: SCENARIO_KEYS,
  inside: {
    lag: { inside: { default: LAG, links: { inside: { lag: LAG } } } },
    network: { keys: NETWORK_KEYS },
    server: { inside: { switches: LEGACY_SWITCHES } },
    crypto: { values: { 'stand-in': 'fake' } },
    steps: {
      keys: { as: 'mitigation' },
      inside: {
        kind: { values: { inflict: 'fault', 'wait-until-leader': 'wait-until-active' } },
        mitigation: MITIGATION,
        fault: FAULT,
      },
    },
    clients: { inside: { mitigation: MITIGATION } },
    faults: { keys: FAULT_ROW_KEYS, inside: { fault: FAULT, faults: FAULT } },
    expect: {
      keys: EXPECT_KEYS,
      inside: { ignoredInvariants: { values: LEGACY_INVARIANTS }, '*': CONDITION },
    },
  },
}

/**
 * @deprecated Read `counterexample` and its `explanation` instead of `witness` and `prose`, both in an invariant's
 * result object and in JSON.
 */
export const LEGACY_INVARIANT_RESULT: Renames = {
  keys: { witness: 'counterexample' },
  inside: {
    name: { values: LEGACY_INVARIANTS },
    verdict: { values: LEGACY_INVARIANT_VERDICTS },
    counterexample: { keys: { prose: 'explanation' }, inside: { records: LEGACY_RECORD } },
  },
}

const EVALUATION: Renames = {
  keys: { laws: 'invariants', witnesses: 'mustHappen' },
  inside: { verdict: { values: LEGACY_RUN_VERDICTS }, invariants: LEGACY_INVARIANT_RESULT, '*': CONDITION },
}
const STEP_RESULT: Renames = { keys: STEP_RESULT_KEYS, inside: { reply: { keys: REPLY_KEYS } } }

type Renamed<T, Names extends LegacyNames> = T extends unknown
  ? Omit<T, Names[keyof Names]> & LegacyFields<T, Names>
  : never
type Changed<T, Fields> = Omit<T, keyof Fields> & Readonly<Fields>

type LegacyLag =
  | { readonly kind: 'raft' }
  | { readonly kind: 'drawn'; readonly from: Distribution; readonly sample?: string; readonly spikes: Spikes | null }

type LegacyStep =
  | Extract<Step, { kind: 'wait' | 'wait-until-applied' }>
  | Changed<Omit<Extract<Step, { kind: 'request' }>, 'mitigation'>, { as: string }>
  | Changed<Extract<Step, { kind: 'wait-until-active' }>, { kind: 'wait-until-leader' }>
  | Changed<Extract<Step, { kind: 'fault' }>, { kind: 'inflict' }>

export type LegacyScenario = Changed<
  Renamed<Scenario, typeof SCENARIO_KEYS>,
  {
    question: string
    standbys: number
    lag: { readonly default: LegacyLag; readonly links: readonly { readonly link: LinkId; readonly lag: LegacyLag }[] }
    network: Renamed<NetworkDelays, typeof NETWORK_KEYS>
    server: Changed<Scenario['server'], { switches: Readonly<Record<string, string>> }>
    crypto: 'stand-in' | 'real'
    steps: readonly LegacyStep[]
    clients: readonly Changed<ClientLoad, { mitigation: string }>[]
    faults: readonly Renamed<FaultRow, typeof FAULT_ROW_KEYS>[]
    expect: Renamed<Expectation, typeof EXPECT_KEYS>
  }
>

export interface LegacyRun {
  readonly steps: readonly Changed<
    Renamed<StepResult, typeof STEP_RESULT_KEYS>,
    { reply: Renamed<StepReply, typeof REPLY_KEYS> | null }
  >[]
  readonly measurements: Pick<Measurements, 'latencies'> & {
    counts(): Counts & LegacyFields<Counts, typeof LEGACY_METRICS>
    unavailable(): Micros
    value(metric: Changed<MetricReference, { name: string }>, aggregate: Aggregate): number
  }
  readonly ended: Micros
}

export interface LegacyJudgement {
  readonly verdict: 'pass' | 'fail' | keyof typeof LEGACY_RUN_VERDICTS
  readonly laws: readonly (Pick<InvariantResult, 'name' | 'checked' | 'violations'> & {
    readonly verdict: keyof typeof LEGACY_INVARIANT_VERDICTS
    readonly witness?: { readonly t: Micros; readonly prose: string; readonly records: readonly LegacyRecord[] }
  })[]
  readonly thresholds: readonly ConditionResult[]
  readonly witnesses: readonly ConditionResult[]
}

export const downgradeScenario = (scenario: Scenario): LegacyScenario => ({
  ...(downgradeNames(scenario, SCENARIO) as LegacyScenario),
  question: scenario.question ?? '',
  standbys: scenario.topology[0].standbys,
})

/** Programs change a loaded scenario before they run it, so it is translated back field by field. */
export function upgradeScenario({ standbys, topology: [first, ...others], ...rest }: LegacyScenario): Scenario {
  return { ...(upgradeValue<unknown>(rest, SCENARIO) as Scenario), topology: [{ ...first, standbys }, ...others] }
}

export const downgradeEvaluation = (evaluation: RunEvaluation): LegacyJudgement =>
  downgradeNames(evaluation, EVALUATION) as LegacyJudgement

export const downgradeRun = ({ steps, measurements, ended }: ScenarioRun): LegacyRun => ({
  steps: downgradeNames(steps, STEP_RESULT) as LegacyRun['steps'],
  measurements: {
    counts: () =>
      addLegacyFields(measurements.counts(), { keys: LEGACY_METRICS }) as ReturnType<
        LegacyRun['measurements']['counts']
      >,
    latencies: () => measurements.latencies(),
    unavailable: () => measurements.writeOutage(),
    value: (metric, aggregate) => measurements.value(upgradeNames(metric, METRIC) as MetricReference, aggregate),
  },
  ended,
})
