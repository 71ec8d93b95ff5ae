/**
 * Says what the search does with each key of a parsed scenario. A new key does not compile until it has an entry.
 * - A kept key reaches every schedule unchanged, or cannot affect a job.
 * - A searched key is enumerated, or reduced to its worst case. A test requires the generated workloads to vary it.
 * - A doubted key has a rule, which makes the limit unknown for the uses of the key that the search does not cover.
 */

import type { ClientLoad, FaultRow, FlowRequest, ReplyExpectation, Scenario, Step } from '@fourtwelve/scenario'
import {
  CLIENT_DELAY,
  doubtDelay,
  ELECTION,
  MOVED_OUTAGE,
  RANDOM_TARGET,
  REPEATS,
  SESSIONS,
  WITHIN,
} from './key-doubts.ts'
import type { KeyRule, SearchedRow } from './key-doubts.ts'
import type { DoubtedKey } from './limit-test.ts'

/** A `nested` key has a table of its own. */
type Treatment = 'kept' | 'searched' | 'nested' | KeyRule
type Table<Group> = Readonly<Record<Group extends unknown ? keyof Group : never, Treatment>>

const treat = <Key extends string>(treatment: Treatment, ...keys: readonly Key[]): Record<NoInfer<Key>, Treatment> =>
  Object.fromEntries(keys.map((key) => [key, treatment])) as Record<Key, Treatment>

export const KEYS: Readonly<Record<string, Readonly<Record<string, Treatment>>>> = {
  scenario: {
    ...treat('kept', 'version', 'name', 'question', 'answer', 'cooldown', 'runtime', 'crypto', 'skipsIdleTime'),
    ...treat('kept', 'topology', 'server', 'statedSwitches', 'serviceTime', 'given', 'values', 'situation'),
    ...treat('kept', 'expect', 'observed', 'lagErrors', 'unsimulatedReads', 'lagSamples'),
    ...treat('nested', 'lag', 'network', 'disk', 'steps', 'clients', 'faults'),
    duration: 'searched',
    seed: ELECTION,
  } satisfies Table<Scenario>,
  lag: treat('searched', 'default', 'links') satisfies Table<Scenario['lag']>,
  network: {
    client: CLIENT_DELAY,
    replication: doubtDelay('network.replication', ({ network }) => network.replication),
    forwarding: doubtDelay('network.forwarding', ({ network }) => network.forwarding),
  } satisfies Table<Scenario['network']>,
  disk: { flush: doubtDelay('disk.flush', ({ disk }) => disk.flush) } satisfies Table<Scenario['disk']>,
  steps: {
    ...treat('kept', 'client', 'request', 'mitigation', 'retry', 'forever', 'note'),
    ...treat('searched', 'kind', 'node', 'for'),
    fault: RANDOM_TARGET,
  } satisfies Table<Step>,
  faults: {
    forever: 'kept',
    ...treat('searched', 'kind', 'for'),
    at: MOVED_OUTAGE,
    ...treat(RANDOM_TARGET, 'fault', 'faults'),
    ...treat(REPEATS, 'every', 'from', 'until', 'keepsQuorum'),
  } satisfies Table<FaultRow>,
  clients: {
    ...treat('kept', 'name', 'sessionName', 'cluster', 'program', 'mitigation', 'retry', 'observed'),
    ...treat('kept', 'sendsHigherIndex', 'retriesOnSameNode', 'scheduled', 'isImported'),
    ...treat('searched', 'routing', 'flowsMax'),
    ...treat('nested', 'arrival', 'flow'),
    sessions: SESSIONS,
  } satisfies Table<ClientLoad>,
  arrival: {
    ...treat('kept', 'think', 'share'),
    ...treat('searched', 'kind', 'count', 'per', 'burst', 'ahead'),
  } satisfies Table<ClientLoad['arrival']>,
  flow: {
    ...treat('kept', 'method', 'path', 'query', 'body', 'token', 'index', 'forward', 'inconsistent', 'remoteAddress'),
    ...treat('kept', 'save', 'handOver', 'after'),
    ...treat('searched', 'pause', 'longerPauses', 'node', 'cluster', 'wrapTtl'),
    expect: 'nested',
  } satisfies Table<FlowRequest>,
  expect: {
    ...treat('kept', 'status', 'error', 'warning', 'body', 'servedBy', 'forwarded', 'after'),
    within: WITHIN,
  } satisfies Table<ReplyExpectation>,
}

export const DOUBTED_KEYS: ReadonlySet<KeyRule> = new Set(
  Object.values(KEYS).flatMap((table) => Object.values(table).filter((treatment) => typeof treatment !== 'string')),
)

export async function findDoubtedKey(row: SearchedRow): Promise<DoubtedKey | null> {
  for (const { applies, ...doubt } of DOUBTED_KEYS) if (row.limit !== 0 && (await applies(row))) return doubt
  return null
}
