/**
 * A scenario file as plain data: what is generated, shrunk and written.
 * Invariant: it only runs by being parsed, so the written file runs as the draft did.
 */

import { Document, isCollection, isMap, visit } from 'yaml'
import type { DialectName, JsonObject, JsonValue } from '@fourtwelve/protocol'
import { formatProblem, parseScenario, type Scenario } from '@fourtwelve/scenario'

/** A step, a row of `faults:` or a request of a flow. */
export type FileRow = JsonObject

export interface FileCluster {
  readonly standbys: number
}

export interface FileClient {
  readonly name: string
  readonly cluster?: string
  readonly sessions: number
  readonly arrival: JsonValue
  readonly routing: string
  readonly mitigation: string
  readonly flow: readonly FileRow[]
}

export interface ScenarioFile {
  readonly question: string
  readonly answer?: string
  readonly dialect?: DialectName
  readonly seed: number
  readonly topology: FileCluster | { readonly clusters: Readonly<Record<string, FileCluster>> }
  readonly lag: JsonValue
  readonly network?: JsonObject
  readonly disk?: JsonObject
  readonly server?: JsonObject
  readonly duration?: string
  readonly cooldown?: string
  readonly skip_idle_time?: boolean
  readonly given?: JsonObject
  readonly values?: Readonly<Record<string, string>>
  readonly steps?: readonly FileRow[]
  readonly clients?: readonly FileClient[]
  readonly faults?: readonly FileRow[]
  readonly expect?: JsonObject
}

/** Parses a generated file. Throws if it is invalid, which is a bug of the generator. */
export function readScenarioFile(file: ScenarioFile): Scenario {
  const read = tryScenarioFile(file)
  if (typeof read !== 'string') return read
  throw new Error(`generated an invalid scenario: ${read}: ${JSON.stringify(file)}`)
}

/** Parses a shrunk file, which may have become invalid. In that case, returns a description of its problems. */
export function tryScenarioFile(file: ScenarioFile): Scenario | string {
  // The YAML parser can read this, because JSON is valid YAML.
  const read = parseScenario(JSON.stringify(file), { file: 'drawn.yaml' })
  return 'problems' in read ? read.problems.map(formatProblem).join('\n') : read.scenario
}

/** Returns the file's clusters, with the primary first. A topology without `clusters` gives one with an empty name. */
export function clustersOf({ topology }: ScenarioFile): readonly [NamedCluster, ...NamedCluster[]] {
  if ('standbys' in topology) return [{ name: '', ...topology }]
  const [first, ...others] = Object.entries(topology.clusters).map(([name, { standbys }]) => ({ name, standbys }))
  if (first === undefined) throw new Error('generated a scenario without clusters')
  return [first, ...others]
}

interface NamedCluster extends FileCluster {
  readonly name: string
}

export const stepsOf = ({ steps = [] }: ScenarioFile): readonly FileRow[] => steps
export const clientsOf = ({ clients = [] }: ScenarioFile): readonly FileClient[] => clients
export const faultsOf = ({ faults = [] }: ScenarioFile): readonly FileRow[] => faults

const LINE_WIDTH = 132
/** The keys of the lists that are written with one item per line. */
const ROWS: ReadonlySet<string> = new Set(['steps', 'faults', 'flow', 'requests'])
/** The keys of the sections that are written inline, in YAML's flow style. */
const SHORT: ReadonlySet<string> = new Set([
  'topology',
  'lag',
  'network',
  'disk',
  'expect',
  'arrival',
  'replication',
  'listener',
  'switches',
  'service_time',
])

/**
 * Formats a scenario as YAML, with each step or fault inline. `comments` are lines for the top of the file, without
 * `#`.
 */
export function writeScenarioFile(file: ScenarioFile | JsonObject, comments: readonly string[] = []): string {
  // `compat` puts quotes around a field that is named `<<`, which would otherwise be read as a merge key.
  const document = new Document(file, { aliasDuplicateObjects: false, compat: ['merge'] })
  document.commentBefore = comments.map((line) => ` ${line}`).join('\n')
  visit(document, {
    Pair(_, { key, value }) {
      const name = String(key)
      if (SHORT.has(name) && isCollection(value)) value.flow = true
      if (ROWS.has(name) && isCollection(value)) for (const row of value.items) if (isMap(row)) row.flow = true
    },
  })
  return document.toString({ lineWidth: LINE_WIDTH, flowCollectionPadding: true })
}
