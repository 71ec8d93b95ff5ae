/** Runs plans in the simulation, and checks their histories. */

import { oneCluster, type SendResult } from '@fourtwelve/runtime-contract'
import { createHistoryChecker, type InvariantResult } from '@fourtwelve/checker'
import { micros, seconds, type CryptoPort, type HistoryRecord, type Micros } from '@fourtwelve/protocol'
import { createSimulation, createFakeCrypto, type Simulation, type RandomStream } from '@fourtwelve/simulation'
import { configOf, constant, GIVEN, lagOf, type Plan } from './plan.ts'
import { runActions } from './run-actions.ts'

export interface SimulatedPlan {
  readonly simulation: Simulation
  readonly history: readonly HistoryRecord[]
  readonly verdicts: readonly InvariantResult[]
  /** By request. */
  readonly results: ReadonlyMap<number, SendResult>
  readonly sent: number
}

/** From the last action to the end: longer than any wait or lag. */
const SETTLE_TIME: Micros = seconds(200)

export interface SimulateOptions {
  /** Fake by default. */
  readonly crypto?: (random: RandomStream) => CryptoPort
  /** Called with every record of the history. */
  readonly watch?: (record: HistoryRecord) => void
  /** Stops when every request has a reply. */
  readonly stopWhenAnswered?: boolean
}

export function simulatePlan(
  plan: Plan,
  { crypto = fakeCrypto, watch, stopWhenAnswered = false }: SimulateOptions = {},
): SimulatedPlan {
  const checks = createHistoryChecker()
  const history: HistoryRecord[] = []
  const cost = micros(plan.cost ?? 0)
  const simulation = createSimulation({
    scenario: 'plan',
    seed: plan.seed,
    topology: oneCluster(plan.standbys),
    config: configOf(plan),
    lag: { default: plan.lag ?? lagOf(20), links: [] },
    network: {
      client: plan.client ?? constant(0),
      replication: plan.delivery ?? constant(200),
      forwarding: plan.forward ?? constant(500),
    },
    flush: plan.flush ?? constant(100),
    serviceTime: { read: cost, write: cost, login: cost },
    given: GIVEN,
    rootToken: null,
    crypto,
    observe(record) {
      history.push(record)
      checks.observe(record)
      watch?.(record)
    },
  })
  const { results, sent, last } = runActions(plan, simulation)
  simulation.run(
    micros(last + SETTLE_TIME),
    () => stopWhenAnswered && simulation.now() > last && results.size === sent(),
  )
  return { simulation, history, verdicts: checks.verdicts(), results, sent: sent() }
}

const fakeCrypto = (random: RandomStream): CryptoPort => createFakeCrypto('plan', random)

export const historyText = ({ history }: SimulatedPlan): string =>
  history.map((record) => JSON.stringify(record)).join('\n')
