/** Run reports without a run, so that tests can choose their values. */

import type { InvariantResult } from '@fourtwelve/checker'
import { micros, type NodeId, type WalIndex } from '@fourtwelve/protocol'
import { evaluateRun, parseScenario, type Scenario, type StepReply, type StepResult } from '@fourtwelve/scenario'
import { judgeRun, type RunReport } from '@fourtwelve/verdict'
import { Measurements } from '../../../checking/scenario/dist/evaluate/measurements.js'

export function scenarioOf(text: string): Scenario {
  const parsed = parseScenario(text, { file: 'hand-made.yaml' })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  return parsed.scenario
}

/** A scenario must have a step or a client. */
const ONE_STEP = 'steps: [{ get: sys/health, node: n0, expect: 200 }]'

const PASSED_SCENARIO: Scenario = scenarioOf(`name: fresh-token
question: What does a client see that reads from a standby right after it created a token?
answer: 412 until the standby has applied the token, then 200.
seed: 42
${ONE_STEP}
`)

const n0 = 'n0' as NodeId
const n1 = 'n1' as NodeId

export function reply(fields: Partial<StepReply> = {}): StepReply {
  return {
    client: 'client',
    node: n0,
    status: 200,
    errors: [],
    reason: '',
    warnings: [],
    servedBy: n0,
    applied: 16 as WalIndex,
    required: 0 as WalIndex,
    unsupported: null,
    forwarded: null,
    attempts: 1,
    took: micros(700),
    body: null,
    operation: 1,
    isWrite: false,
    marks: [],
    staleReads: 0,
    ...fields,
  }
}

export function step(fields: Partial<StepResult> = {}): StepResult {
  return {
    step: 1,
    at: micros(0),
    action: 'POST auth/token/create',
    note: null,
    reply: reply(),
    verdict: 'pass',
    failures: [],
    ...fields,
  }
}

/** Creates a token, gets a 412 from a lagging standby, and waits. */
const THREE_STEPS: readonly StepResult[] = [
  step({ note: 'A token is created.' }),
  step({
    step: 2,
    at: micros(700),
    action: 'GET secret/data/app',
    reply: reply({
      node: n1,
      servedBy: n1,
      status: 412,
      errors: ['required index state not present'],
      reason: 'required #20, applied #16',
      required: 20 as WalIndex,
      took: micros(50),
    }),
  }),
  step({ step: 3, at: micros(750), action: 'wait until n1 has caught up', reply: null, verdict: 'done' }),
]

/** The measurements of THREE_STEPS. */
export function threeStepMeasurements(): Measurements {
  const measurements = new Measurements([])
  for (const status of [200, 412]) {
    const result = {
      kind: 'reply',
      value: {
        reply: { status, index: null, body: null },
        served: {
          node: n0,
          servedBy: n0,
          applied: 16 as WalIndex,
          nodeApplied: 16 as WalIndex,
          required: 0 as WalIndex,
          epoch: 0 as never,
          forwarded: null,
          lastWritten: 0 as WalIndex,
          waitTimedOut: false,
        },
      },
    } as const
    measurements.attempt('client', {
      request: { method: 'GET', path: 'a' },
      result,
      cause: 'first',
      began: micros(0),
      ended: micros(0),
    })
    const [began, ended] = [micros(0), micros(status === 200 ? 700 : 50)]
    measurements.operation(
      'client',
      { operation: 1, began, ended, attempts: 1, met412: status === 412, last: result },
      true,
    )
  }
  return measurements
}

export const HELD: readonly InvariantResult[] = [
  { name: 'wal-prefix', verdict: 'held', checked: 6, violations: 0 },
  { name: 'token-index-applied', verdict: 'held', checked: 2, violations: 0 },
  { name: 'header-index-applied', verdict: 'not-exercised', checked: 0, violations: 0 },
]

interface HandMade {
  readonly scenario?: Scenario
  readonly steps?: readonly StepResult[]
  readonly invariants?: readonly InvariantResult[]
  readonly measurements?: Measurements
  readonly runtime?: RunReport['runtime']
}

/** The evaluation is real. */
export function handMadeRun({
  scenario = PASSED_SCENARIO,
  steps = THREE_STEPS,
  invariants = HELD,
  ...rest
}: HandMade = {}): RunReport {
  const run = { steps, measurements: rest.measurements ?? threeStepMeasurements(), ended: micros(11_000_000) }
  const runtime = rest.runtime ?? 'simulation'
  return judgeRun({
    scenario,
    seed: scenario.seed,
    runtime,
    fingerprint: runtime === 'live' ? null : 'a0d3495acb908e42',
    events: 421,
    run,
    evaluation: evaluateRun(scenario, run, invariants, runtime === 'live'),
  })
}

/** A scenario with this `expect`. */
export const expecting = (expect: string): Scenario =>
  scenarioOf(`question: What happens?\nname: asked\nseed: 7\n${ONE_STEP}\nexpect: ${expect}\n`)
