/**
 * A mitigation: one or more changes that keep lag from harming jobs. Names of several changes are joined with `+`:
 * `batch+read-your-writes`.
 */

import { nameProgram, type ProgramName } from '@fourtwelve/client'
import { clusterOf, dialectOf, type DialectName } from '@fourtwelve/protocol'
import { PARTS, type Feature, type Part } from '@fourtwelve/scenario'
import type { Snippet } from '../snippets/index.ts'
import { ON_EVERY_NODE } from '../snippets/configuration.ts'
import type { Routing } from './platforms.ts'
import { findPlatform, listPrograms } from '../workloads/situation.ts'
import { explainLack } from '../workloads/versions.ts'
import { getSituation, type Workload } from '../workloads/workload.ts'

/** The aspect that a change controls. Two changes with the same one cannot be combined, as one would undo the other. */
type Subject =
  | 'retries'
  | 'forwarding of new tokens'
  | 'what standbys forward'
  | 'routing'
  | 'a pause'
  | "the writer's index"
  | 'the type of token'
  | 'the wait of standbys'

type Work =
  | 'nothing'
  | 'setting'
  | 'healthCheck'
  | 'restructuring'
  | 'variable'
  | 'retryCode'
  | 'indexCode'
  | 'sidecar'
  | 'workaround'

/** Ranks how much a change asks of an operator. The efforts of several changes add up. */
export const EFFORT: Readonly<Record<Work, number>> = {
  nothing: 0,
  setting: 1,
  healthCheck: 2,
  restructuring: 3,
  variable: 4,
  retryCode: 5,
  indexCode: 6,
  sidecar: 8,
  workaround: 20,
}

export const RESTART = 'Each node needs a restart.'
export const ALL_ON_ACTIVE = 'The active node also gets the standby reads of all other clients.'

export interface NotApplicable {
  readonly reason: string
}

export interface Change {
  /** The products that the change applies to. The default is Vault. */
  readonly dialects?: readonly DialectName[]
  /** The feature that the servers must have. It is absent if every version and edition will do. */
  readonly needs?: Feature | ((workload: Workload) => Feature)
  /** A description in the imperative, such as "use batch tokens". */
  readonly phrase: string
  /** The clients that behave like this by default. */
  readonly like?: string
  /** Every part that has to change. */
  readonly parts: readonly Part[]
  /** The programs that can use the change. It is absent if all can. */
  readonly programs?: readonly ProgramName[]
  /**
   * Whether `compare` simulates this change alone for a workload, when `--only` is not given. The default is always.
   * Set it if the change would only repeat another row for most workloads.
   */
  readonly isListed?: (workload: Workload) => boolean
  readonly effort: number
  /** Marks a change that never beats a similar one. The full table still shows it, because people try it. */
  readonly isInferior?: true
  readonly losesRevocation?: true
  /** Marks a change whose real tool tracks the index of only one cluster, although the simulated client tracks all. */
  readonly coversOneCluster?: true
  /** Marks a change that makes the jobs keep their own index, so that `writers-index` can be added to it. */
  readonly keepsOwnIndex?: boolean
  readonly decides: Subject
  /** A summary of the edit, in at most 27 characters, so that the table fits 100 columns. */
  readonly line: string
  /** Returns the snippets to paste, for the workload's own programs and roles. */
  readonly code: (workload: Workload) => readonly Snippet[]
  /** Returns instructions in words for the programs for which `code` has no snippet. The text may be empty. */
  readonly instructions?: (workload: Workload) => string
  /** Returns sentences about the costs that a run's figures do not show. The text may be empty. */
  readonly cost: (workload: Workload) => string
  /** Returns the value of `line` for the workload's platform, or why the change is impossible there. */
  readonly onPlatform?: (workload: Workload) => Pick<Routing, 'line' | 'obstacle'>
  /** Returns the same workload with this change. */
  readonly apply: (workload: Workload) => Workload | NotApplicable
  readonly variant?: ChangeVariant
}

/** A variant replaces these fields of a change for some workloads. Read the fields through `listChanges`. */
export interface ChangeVariant extends Pick<
  Change,
  'parts' | 'programs' | 'effort' | 'line' | 'code' | 'instructions' | 'cost' | 'apply'
> {
  readonly isFor: (workload: Workload) => boolean
}

export interface Mitigation {
  readonly name: string
  readonly changes: readonly Change[]
}

/** Lists the changes in the form that they take for a workload, or in their usual form without one. */
export const listChanges = ({ changes }: Mitigation, workload?: Workload): readonly Change[] =>
  changes.map((change) => (workload && change.variant?.isFor(workload) ? { ...change, ...change.variant } : change))

export const lineOf = (mitigation: Mitigation, workload?: Workload): string =>
  listChanges(mitigation, workload)
    .map(({ line, onPlatform }) => (workload && onPlatform?.(workload).line) ?? line)
    .join(', ')

export const clientsOf = ({ changes: [change, ...others] }: Mitigation): string | null =>
  others.length > 0 ? null : (change?.like ?? null)

export function listParts(mitigation: Mitigation, workload?: Workload): readonly Part[] {
  const changes = listChanges(mitigation, workload)
  return PARTS.filter((part) => changes.some(({ parts }) => parts.includes(part)))
}

export const isBaseline = ({ name }: Mitigation): boolean => name === 'none'

/** Readers look for these mitigations, so the default table shows them even if they lose. */
export const isAlwaysShown = ({ name }: Mitigation): boolean =>
  ['new-token-forwarding', 'batch', 'writers-index'].includes(name)

export const writeCode = (mitigation: Mitigation, workload: Workload): readonly Snippet[] => [
  ...new Map(
    listChanges(mitigation, workload)
      .flatMap(({ code }) => code(workload))
      .map((one) => [one.text, locate(one, workload)]),
  ).values(),
]

const EITHER_HELM_KEY = 'server.ha.raft.config (or server.ha.config, unless server.ha.raft.enabled is true)'

/** On Kubernetes, directs a server snippet to the Helm values instead of a file on each node. */
function locate(snippet: Snippet, workload: Workload): Snippet {
  if (findPlatform(workload) !== 'kubernetes') return snippet
  const { helmKey = EITHER_HELM_KEY } = getSituation(workload)
  // A Helm value replaces the chart's whole configuration, so the snippet alone would leave a server without storage.
  const place = `added to ${helmKey} of your Helm values; if you have none, copy the chart's default first`
  return { ...snippet, where: snippet.where.replace(ON_EVERY_NODE, place) }
}

export const isFor = ({ changes }: Mitigation, dialect: DialectName): boolean =>
  changes.every(({ dialects = ['vault'] }) => dialects.includes(dialect))

const OF_OTHER_DIALECT: Readonly<Record<DialectName, NotApplicable>> = {
  vault: { reason: 'it is for OpenBao: add --dialect openbao' },
  openbao: { reason: 'it is for Vault, not for OpenBao' },
}

/** Applies the changes, whatever the version and the edition of the servers are. */
export function tryChanges(mitigation: Mitigation, workload: Workload): Workload | NotApplicable {
  const { name } = dialectOf(workload.server)
  return listChanges(mitigation, workload).reduce<Workload | NotApplicable>(
    (changed, { apply }) => ('reason' in changed ? changed : apply(changed)),
    isFor(mitigation, name) ? workload : OF_OTHER_DIALECT[name],
  )
}

export const listNeeds = ({ changes }: Mitigation, workload: Workload): readonly Feature[] =>
  changes.flatMap(({ needs }) => (typeof needs === 'function' ? needs(workload) : (needs ?? [])))

/** Says why the servers' version or edition rules out a mitigation of their dialect. Null if it does not. */
export const findLack = (mitigation: Mitigation, workload: Workload): string | null =>
  isFor(mitigation, dialectOf(workload.server).name) ? explainLack(workload, listNeeds(mitigation, workload)) : null

export function tryMitigation(mitigation: Mitigation, workload: Workload): Workload | NotApplicable {
  const reason = findLack(mitigation, workload)
  return reason === null ? tryChanges(mitigation, workload) : { reason }
}

/** Returns null if one of the changes does not apply. */
export function applyMitigation(mitigation: Mitigation, workload: Workload): Workload | null {
  const changed = tryMitigation(mitigation, workload)
  return 'reason' in changed ? null : changed
}

export const listFixedParts = (mitigation: Mitigation, workload: Workload): readonly Part[] =>
  listParts(mitigation, workload).filter((part) => !getSituation(workload).canChange.includes(part))

export const listPlatformObstacles = ({ changes }: Mitigation, workload: Workload): readonly string[] =>
  changes.flatMap(({ onPlatform }) => onPlatform?.(workload).obstacle ?? [])

/** Returns why the user cannot deploy a mitigation that can be simulated, or null if nothing prevents it. */
export function findObstacle(mitigation: Mitigation, workload: Workload): string | null {
  const changes = listChanges(mitigation, workload)
  const fixed = listFixedParts(mitigation, workload)
  if (fixed.length > 0) return `it needs a change of the ${fixed.join(' and the ')}`
  const [ofPlatform] = listPlatformObstacles(mitigation, workload)
  if (ofPlatform !== undefined) return ofPlatform
  const unable = listPrograms(workload).filter((name) =>
    changes.some(({ programs }) => programs?.includes(name) === false),
  )
  if (unable.length > 0)
    return `it is not for ${unable.map((name) => nameProgram(name, dialectOf(workload.server))).join(' or ')}`
  const crossesClusters = workload.clients.some(
    ({ cluster, flow }) =>
      new Set(flow.map((one) => (one.node === null ? (one.cluster ?? cluster) : clusterOf(one.node)))).size > 1,
  )
  return crossesClusters && changes.some(({ coversOneCluster }) => coversOneCluster)
    ? 'it covers one cluster only'
    : null
}

/** Whether the mitigation could be recommended for these programs, if the user could change every part. */
export const isEligible = (mitigation: Mitigation, workload: Workload): boolean =>
  mitigation.changes.every(({ isInferior }) => isInferior !== true) &&
  findObstacle(mitigation, { ...workload, situation: { ...getSituation(workload), canChange: PARTS } }) === null
