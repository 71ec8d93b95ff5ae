/**
 * Injects every fault of the catalog, with its first example, on both runtimes, and shows the effect of each on a live
 * cluster. The simulation's conformance test shows the same effects, and that each script fails without its fault.
 */

import { constantLag, FAULT_NAMES, faultSpec, oneCluster, type FaultName } from '@fourtwelve/runtime-contract'
import { DEFAULT_SERVER_CONFIG, micros, type HistoryRecord } from '@fourtwelve/protocol'
import { parseScenario } from '@fourtwelve/scenario'
import { judgeRun } from '@fourtwelve/verdict'
import { simulateScenario } from 'fourtwelve/commands'
import { expect, test } from 'vitest'
import { completeRun } from '../../packages/fourtwelve/dist/runners/complete-run.js'
import { runLive } from '../../packages/fourtwelve/dist/runners/live-run.js'
import { runCase } from '../../packages/runtimes/contract/test/conformance.ts'
import { FAULT_EFFECTS } from '../../packages/runtimes/contract/test/fault-effects.ts'
import { adaptLiveCluster } from '../../packages/tools/test-cluster/dist/cluster/live-adapter.js'
import { startScenarioCluster } from '../../packages/tools/test-cluster/dist/cluster/scenario-cluster.js'
import { explainVerdict } from '../kit/run-scenario.ts'

const INTERVAL_MS = 100
/** A restart takes long on a busy machine, and faults of a process need one that runs: so those of nodes come last. */
const ORDER = FAULT_NAMES.toSorted((a, b) => Number(isOfNode(a)) - Number(isOfNode(b)))
function isOfNode(name: FaultName): boolean {
  return faultSpec(name).target === 'node'
}
/** No roles: on a busy machine there may be no active node. */
const TARGETS = { link: 'n0->n1', node: 'n2', process: 'n1', leader: 'n0', cluster: undefined }

const file = {
  topology: { standbys: 2 },
  duration: `${FAULT_NAMES.length * INTERVAL_MS}ms`,
  cooldown: '2s',
  server: { election_timeout: '500ms', switches: { failover: 'quick' } },
  clients: [
    {
      name: 'writer',
      sessions: 1,
      arrival: { rate: '20/s' },
      mitigation: 'go',
      flow: [{ put: 'secret/data/a', body: { data: { v: 1 } } }],
    },
  ],
  faults: ORDER.map((name, at) => {
    const { target, endedBy, examples } = faultSpec(name)
    const lasting = endedBy === null ? {} : { for: '50ms' }
    return { at: `${at * INTERVAL_MS}ms`, do: name, target: TARGETS[target], ...lasting, ...examples[0] }
  }),
  expect: { must_happen: ['faults_skipped == 0', 'ok >= 10'], thresholds: { failed_jobs: ['rate<=1'] } },
}

const text = JSON.stringify(file)
const source = { file: 'every-fault.yaml', options: { set: [] }, readText: () => ({ text }), mitigate: (same) => same }
const parsed = parseScenario(text, { file: source.file })
if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
const { scenario } = parsed

test.concurrent.each([
  ['simulation', (observe: Observe) => simulateScenario(scenario, { observe, realCrypto: null })],
  // On a busy machine, a fault can fall between two jobs. The simulation of `run --live` then tests that fault.
  ['live', async (observe: Observe) => judgeRun(completeRun(await runLive(scenario, { observe }), source))],
])('%s injects every fault, and recovers', async (_, run) => {
  const injected = new Set<string>()
  const report = await run((record) => {
    if (record.kind === 'fault') injected.add(record.fault)
  })
  // Each fault that ends another one comes when that one is already over. A busy machine may fall behind the jobs.
  const [, ...reasons] = explainVerdict(report)
  expect(
    reasons.filter((line) => !/`(?:release|heal|resume) .* had no effect|^This machine did not keep up/.test(line)),
  ).toEqual([])
  expect([...injected].toSorted()).toEqual([...FAULT_NAMES].toSorted())
})

test.concurrent('every fault has its effect on a live cluster', async ({ onTestFinished }) => {
  const serving = await startScenarioCluster(
    {
      topology: oneCluster(2),
      config: { ...DEFAULT_SERVER_CONFIG, switches: { ...DEFAULT_SERVER_CONFIG.switches, failover: 'quick' } },
      lag: { default: constantLag(micros(0)), links: [] },
      given: { policies: [], users: [], secrets: [], requests: [] },
    },
    () => undefined,
  )
  const adapter = adaptLiveCluster(serving, 1, serving.cluster.clock(), [])
  onTestFinished(() => adapter.close().then(() => serving.stop()))
  for (const effect of FAULT_EFFECTS) {
    const failure = await new Promise((resolve) => runCase(adapter.contract, effect, resolve))
    expect(failure, effect.shows.join(' and ')).toBeNull()
  }
})

type Observe = (record: HistoryRecord) => void
