/**
 * The ways to make a draft smaller, roughly from the largest reduction to the smallest. A reduced draft may be invalid,
 * or no longer show the bug.
 *
 * Invariant: each reduction is smaller by some measure, so shrinking ends.
 */

import { FAULT_NAMES, faultSpec } from '@fourtwelve/runtime-contract'
import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { placeholdersIn } from '@fourtwelve/scenario'
import type { Draft } from './generate-scenario.ts'
import {
  clientsOf,
  clustersOf,
  faultsOf,
  stepsOf,
  type FileClient,
  type FileRow,
  type ScenarioFile,
} from './scenario-file.ts'
import { inOneCluster } from './two-clusters.ts'
import { unrolled } from './unroll.ts'

export function* reductions(draft: Draft): Generator<Draft> {
  for (const file of unrolled(draft.file)) yield tidied(draft, file)
  for (const file of reducedFiles(draft.file)) yield tidied(draft, file)
}

function* reducedFiles(file: ScenarioFile): Generator<ScenarioFile> {
  const steps = stepsOf(file)
  const clients = clientsOf(file)
  const faults = faultsOf(file)
  for (const kept of smallerLists(clients)) yield withClients(file, kept)
  for (const kept of smallerLists(steps)) yield withSteps(file, kept)
  for (const kept of smallerLists(faults)) yield { ...file, faults: kept }
  yield* smallerClusters(file)
  yield* smallerLoads(file)
  yield* plainerKeys(file)
  yield* simplerRows(steps, (rows) => withSteps(file, rows))
}

/** Yields copies of the list with one block removed, from large blocks down to single items. */
export function* smallerLists<T>(list: readonly T[]): Generator<readonly T[]> {
  for (let size = list.length; size >= 1; size = Math.floor(size / 2)) {
    for (let end = list.length; end > 0; end -= size) {
      const start = Math.max(0, end - size)
      yield [...list.slice(0, start), ...list.slice(end)]
    }
  }
}

const withSteps = (file: ScenarioFile, steps: readonly FileRow[]): ScenarioFile => ({ ...file, steps })

function withClients(file: ScenarioFile, clients: readonly FileClient[]): ScenarioFile {
  if (clients.length > 0) return { ...file, clients: dropUnawaited(clients) }
  const { duration: _, clients: __, ...rest } = file
  return rest
}

/** Removes each `hand_over` that no job waits for any more, which would make the file invalid. */
export function dropUnawaited<Client extends { readonly flow: readonly FileRow[] }>(
  clients: readonly Client[],
): Client[] {
  const awaited = new Set(clients.flatMap(({ flow }) => flow.map((row) => row['after'])))
  return clients.map((client) => ({
    ...client,
    flow: client.flow.map((row) =>
      row['hand_over'] === undefined || awaited.has(row['hand_over']) ? row : without(row, 'hand_over'),
    ),
  }))
}

/**
 * Yields the scenario with only one cluster, or with fewer standbys. References to a removed standby move to the last
 * remaining one.
 */
function* smallerClusters(file: ScenarioFile): Generator<ScenarioFile> {
  const [{ standbys }, ...others] = clustersOf(file)
  if (others.length > 0) yield inOneCluster(file)
  for (const fewer of standbys > 2 ? [1, standbys - 1] : [standbys - 1]) {
    if (fewer < 1) continue
    const renamed = JSON.stringify(file, (_, value: unknown) =>
      typeof value === 'string'
        ? value.replaceAll(/\bn(\d+)\b/g, (name, number: string) => (Number(number) > fewer ? `n${fewer}` : name))
        : value,
    )
    const topology = JSON.parse(
      JSON.stringify(file.topology, (key, value: unknown) => (key === 'standbys' ? fewer : value)),
    ) as ScenarioFile['topology']
    yield { ...withoutLostLinks(JSON.parse(renamed) as ScenarioFile, fewer), topology }
  }
}

function withoutLostLinks(file: ScenarioFile, standbys: number): ScenarioFile {
  const { lag } = file
  if (!isJsonObject(lag) || !isJsonObject(lag['links'])) return file
  const links = Object.fromEntries(
    Object.entries(lag['links']).filter(([link]) => Number(/n(\d+)$/.exec(link)?.[1] ?? 0) <= standbys),
  )
  return { ...file, lag: { ...lag, links } }
}

const SHORTER: Readonly<Record<string, string>> = { '6s': '4s', '4s': '2500ms', '2500ms': '1s', '1s': '300ms' }

function* smallerLoads(file: ScenarioFile): Generator<ScenarioFile> {
  const clients = clientsOf(file)
  const handed = clients.flatMap(({ flow }) => flow.filter((row) => 'hand_over' in row).flatMap(namesSavedBy))
  const shorter = SHORTER[file.duration ?? '']
  if (shorter !== undefined) yield { ...file, duration: shorter }
  for (const [at, client] of clients.entries()) {
    const replaced = (other: FileClient): ScenarioFile => ({ ...file, clients: clients.with(at, other) })
    if (client.sessions > 1) yield replaced({ ...client, sessions: 1 })
    if (client.mitigation !== 'none') yield replaced({ ...client, mitigation: 'none' })
    for (const flow of smallerLists(client.flow)) {
      const whole = withoutUnsaved(flow, [...Object.keys(file.values ?? {}), ...handed])
      if (whole.length > 0) yield replaced({ ...client, flow: whole })
    }
  }
}

/** Yields the scenario without one section, without one key of a section, or with a simpler lag. */
function* plainerKeys(file: ScenarioFile): Generator<ScenarioFile> {
  const { network: _n, ...noNetwork } = file
  const { disk: _d, ...noDisk } = file
  const { server: _s, ...noServer } = file
  const { cooldown: _c, ...noCooldown } = file
  const { given: _g, ...noGiven } = file
  if (file.server !== undefined) yield noServer
  if (file.network !== undefined) yield noNetwork
  if (file.disk !== undefined) yield noDisk
  if (file.cooldown !== undefined) yield noCooldown
  if (file.given !== undefined) {
    yield noGiven
    for (const given of withoutKeys(file.given)) yield { ...file, given }
  }
  if (file.server !== undefined) for (const server of withoutKeys(file.server)) yield { ...file, server }
  for (const lag of plainerLags(file.lag)) yield { ...file, lag }
}

/** The constant lags that shrinking tries, simplest first. */
const PLAIN_LAGS: readonly JsonValue[] = ['0s', '50ms', '400ms', '3s']

function* plainerLags(lag: JsonValue): Generator<JsonValue> {
  const rank = PLAIN_LAGS.indexOf(lag)
  yield* rank === -1 ? PLAIN_LAGS : PLAIN_LAGS.slice(0, rank)
  if (!isJsonObject(lag) || !isJsonObject(lag['links'])) return
  for (const links of withoutKeys(lag['links'])) yield { ...lag, links }
  if (lag['default'] !== '0s') yield { ...lag, default: '0s' }
}

/** Yields copies of a section that each lack one key, at up to `depth` levels, or some items of `requests`. */
export function* withoutKeys(section: JsonObject, depth: number = Infinity): Generator<JsonObject> {
  for (const [key, value] of Object.entries(section)) {
    const { [key]: _, ...rest } = section
    yield rest
    if (isJsonObject(value) && depth > 1)
      for (const inner of withoutKeys(value, depth - 1)) yield { ...section, [key]: inner }
    if (key === 'requests' && Array.isArray(value))
      for (const requests of smallerLists<JsonValue>(value)) yield { ...section, requests }
  }
}

/** Removes steps that need a value which no step saves any more, unused forgeries and empty lists. */
function tidied({ forgeries }: Draft, file: ScenarioFile): Draft {
  const steps = withoutUnsaved(stepsOf(file), Object.keys(file.values ?? {}))
  const shown = new Set(steps.flatMap(namesNeededBy))
  const saved = new Set(steps.flatMap(namesSavedBy))
  const kept = forgeries.filter(({ name, of }) => shown.has(name) && saved.has(of))
  const { steps: _, faults: __, values: ___, ...rest } = file
  const values = Object.fromEntries(
    Object.entries(file.values ?? {}).filter(([name]) => kept.some((one) => one.name === name)),
  )
  const faults = faultsOf(file)
  return {
    forgeries: kept,
    file: {
      ...rest,
      ...(Object.keys(values).length === 0 ? {} : { values }),
      ...(steps.length === 0 ? {} : { steps: withoutUnsaved(steps, Object.keys(values)) }),
      ...(faults.length === 0 ? {} : { faults }),
    },
  }
}

/** The keys that shrinking may remove from a step. */
const OPTIONAL_KEYS: readonly string[] = [
  'mitigation',
  'client',
  'index',
  'forward',
  'inconsistent',
  'for',
  'token',
  ...FAULT_NAMES.flatMap((name) =>
    Object.entries(faultSpec(name).parameters).flatMap(([key, { required }]) => (required ? [] : [key])),
  ),
]

/**
 * Yields scenarios with simpler steps: first without any `client` or `mitigation`, then with one key of one step
 * changed or removed.
 */
function* simplerRows(
  rows: readonly FileRow[],
  withRows: (rows: readonly FileRow[]) => ScenarioFile,
): Generator<ScenarioFile> {
  if (rows.some((row) => 'client' in row)) yield withRows(rows.map((row) => without(row, 'client')))
  if (rows.some((row) => 'mitigation' in row)) yield withRows(rows.map((row) => without(row, 'mitigation')))
  for (const [at, row] of rows.entries()) {
    for (const simpler of simplerThan(row, new Set(rows.flatMap(namesNeededBy)))) yield withRows(rows.with(at, simpler))
  }
}

function* simplerThan(row: FileRow, needed: ReadonlySet<string>): Generator<FileRow> {
  for (const key of OPTIONAL_KEYS) if (key in row) yield without(row, key)
  const { save, body } = row
  if (isJsonObject(save)) {
    const kept = Object.entries(save).filter(([name]) => needed.has(name))
    if (kept.length === 0) yield without(row, 'save')
    else if (kept.length < Object.keys(save).length) yield { ...row, save: Object.fromEntries(kept) }
  }
  if (isJsonObject(body) && typeof row['post'] === 'string') {
    for (const key of Object.keys(body)) {
      const fewer = without(body, key)
      yield Object.keys(fewer).length === 0 ? without(row, 'body') : { ...row, body: fewer }
    }
  }
  if (row['node'] === 'active' || row['node'] === 'standby')
    yield { ...row, node: row['node'] === 'active' ? 'n0' : 'n1' }
}

export function without(row: JsonObject, key: string): JsonObject {
  const { [key]: _, ...rest } = row
  return rest
}

/** The names that a request can use although no earlier step has saved them. */
const BUILT_IN: ReadonlySet<string> = new Set(['root', 'none', 'session'])

function namesNeededBy(row: FileRow): readonly string[] {
  const { token, index, save: _, ...rest } = row
  const indexes = typeof index === 'string' ? [index] : Array.isArray(index) ? (index as readonly JsonValue[]) : []
  const direct = [token, ...indexes].filter((name): name is string => typeof name === 'string')
  return [...direct, ...placeholdersIn(rest)].filter((name) => !BUILT_IN.has(name))
}

const namesSavedBy = (row: FileRow): readonly string[] => Object.keys((row['save'] ?? {}) as object)

/** Removes the rows that use a name which is neither in `values` nor saved by an earlier row. */
function withoutUnsaved(rows: readonly FileRow[], values: readonly string[]): readonly FileRow[] {
  const saved = new Set(values)
  return rows.filter((row) => {
    if (namesNeededBy(row).some((name) => !saved.has(name))) return false
    for (const name of namesSavedBy(row)) saved.add(name)
    return true
  })
}
