/** Generates scenarios with long waits and expiries, and runs a scenario with and without skipping of idle time. */

import { createHistoryChecker } from '@fourtwelve/checker'
import { clustersOf, generateScenario, readScenarioFile, withFailover, type ScenarioFile } from '@fourtwelve/fuzzer'
import { seconds, type HistoryRecord, type JsonObject, type VaultReply } from '@fourtwelve/protocol'
import { prepareRun } from '@fourtwelve/scenario'
import { givenRequests } from '@fourtwelve/scenario/simulated'
import { createFakeCrypto, createRandomStreams, createSimulation } from '@fourtwelve/simulation'
import * as fc from 'fast-check'
import { expect } from 'vitest'

/** A generated scenario is stopped after this time, because a request to a paused node may never get a response. */
export const GENERATED_RUN_MAX = seconds(420)

export function runFile(file: Partial<ScenarioFile>, skipsIdleTime: boolean, until = seconds(100 * 86_400)) {
  const scenario = readScenarioFile(file as ScenarioFile)
  const prepared = prepareRun(scenario)
  const checker = createHistoryChecker()
  const history: HistoryRecord[] = []
  const responses: VaultReply[] = []
  let warnings = 0
  const simulation = createSimulation({
    ...scenario,
    scenario: scenario.name,
    config: scenario.server,
    flush: scenario.disk.flush,
    given: givenRequests(scenario.given),
    rootToken: null,
    crypto: (random) => createFakeCrypto('for tests', random),
    skipsIdleTime,
    onUncertainIndex: () => (warnings += 1),
    observe(record) {
      history.push(record)
      checker.observe(record)
      prepared.observe(record)
    },
  })
  const send: typeof simulation.send = (node, id, request, onResult) =>
    simulation.send(node, id, request, (result) => {
      if (result.kind === 'reply') responses.push(result.value.reply)
      onResult(result)
    })
  let hasEnded = false
  prepared.start({ ...simulation, send }, () => (hasEnded = true))
  simulation.run(until, () => hasEnded)
  const violated = checker.verdicts().filter(({ verdict }) => verdict === 'violated')
  return { history, responses, violated, warnings, events: simulation.events(), fingerprint: simulation.fingerprint() }
}

/** Returns the first of the fuzzer's scripts from this seed on that has this many clusters. */
function findScript(seed: number, clusters: number): ScenarioFile {
  const streams = (name: string) => createRandomStreams(seed).stream(name)
  const dialect = clusters === 1 && seed % 5 === 0 ? 'openbao' : 'vault'
  const { file } = withFailover(generateScenario(streams, seed, 'script', dialect, seed % 2 === 0), 'quick')
  return clustersOf(file).length === clusters ? file : findScript(seed + 1, clusters)
}

/** The fuzzer's scripts never wait for long, so these steps are inserted at the position `at`. */
const insertion = fc.record({
  at: fc.nat(40),
  waitMs: fc.oneof(
    fc.integer({ min: 1, max: 40 }).map((time) => time * 1_000),
    fc.integer({ min: 200, max: 40_000 }),
  ),
  ttl: fc.option(fc.integer({ min: 1, max: 60 })),
  cluster: fc.nat(1),
})

export const longWaits = fc.record({
  seed: fc.integer({ min: 1, max: 1_000_000 }),
  clusters: fc.constantFrom(1, 2),
  insertions: fc.array(insertion, { minLength: 2, maxLength: 6 }),
})
export type LongWaits = typeof longWaits extends fc.Arbitrary<infer Value> ? Value : never

/** The paths whose responses depend on heartbeats, echoes, canaries or polls. */
export const STATUS_PATHS = ['sys/health', 'sys/ha-status', 'sys/replication/status']

export function writeFile({ seed, clusters, insertions }: LongWaits, server: JsonObject = {}): ScenarioFile {
  const file = findScript(seed, clusters)
  const names = clustersOf(file).map(({ name }) => (name === '' ? '' : `${name}/`))
  const steps = [...(file.steps ?? [])]
  for (const [number, { at, waitMs, ttl, cluster }] of insertions.entries()) {
    const prefix = names[cluster % names.length]
    const [parent, child] = [`parent${number}`, `child${number}`]
    const create = (name: string, time: string) => ({
      node: `${prefix}active`,
      post: 'auth/token/create',
      body: { ttl: time },
      save: { [name]: 'auth.client_token' },
    })
    // A node rejects an expired token by its clock, but the token's child only after the revocation.
    const before = ttl === null ? [] : [create(parent, `${ttl}s`), { ...create(child, '1h'), token: parent }]
    const after = ttl === null ? [] : [{ node: `${prefix}n1`, get: 'auth/token/lookup-self', token: child }]
    const statuses = STATUS_PATHS.map((get) => ({ node: `${prefix}n1`, get }))
    steps.splice(at % (steps.length + 1), 0, ...before, { wait: `${waitMs}ms` }, ...after, ...statuses)
  }
  const merge = (key: string) => ({ ...(file.server?.[key] as JsonObject), ...(server[key] as JsonObject) })
  const replication = file.dialect === 'openbao' ? {} : { replication: merge('replication') }
  return {
    ...file,
    server: { ...file.server, ...replication, switches: merge('switches'), version: '1.19.0+ent' },
    steps: [{ wait: '62s' }, ...steps],
    cooldown: '30s',
  }
}

/** Makes the delays constant, because skipped heartbeats draw no random delays, which changes all later ones. */
export const withConstantDelays = (file: ScenarioFile): ScenarioFile => ({
  ...file,
  network: { client: `${file.seed % 2}ms`, replication: ['0s', '200us', '7ms'][file.seed % 3] ?? '' },
  disk: {},
})

/**
 * Asserts that skipping changes no record of the history and no response. With quick failovers, an idle follower draws
 * no random timeouts, so even the elections have the same times and winners. Returns the share of events that remain.
 */
export function expectSameRun(drawn: LongWaits): number {
  const file = withConstantDelays(writeFile(drawn))
  const [skipping, full] = [runFile(file, true, GENERATED_RUN_MAX), runFile(file, false, GENERATED_RUN_MAX)]
  expect(skipping.history).toEqual(full.history)
  expect(skipping.responses).toEqual(full.responses)
  expect([...skipping.violated, ...full.violated]).toEqual([])
  return skipping.events / full.events
}
