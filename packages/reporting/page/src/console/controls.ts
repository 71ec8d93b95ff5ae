/** Every fault of the catalog as a control: the usual ones as buttons of a node, the others in a form. */

import { tryJson } from '@fourtwelve/text'
import {
  activeNode,
  FAULT_NAMES,
  faultSpec,
  targetKey,
  type ClusterStatus,
  type FaultName,
  type FaultStatusJson,
  type NodeStatusJson,
  type Parameter,
} from '@fourtwelve/runtime-contract'
import { type JsonObject, type JsonValue, type NodeId } from '@fourtwelve/protocol'

/** A request to the control API. */
export interface Command {
  readonly fault: FaultName
  readonly body: JsonObject
}

export interface Control extends Command {
  readonly label: string
  /** Whether the control ends a fault that is in effect. */
  readonly endsFault: boolean
}

const BUTTONS: readonly FaultName[] = ['hold', 'cut', 'pause', 'kill', 'step-down']

const labelOf = (fault: FaultName): string => fault.charAt(0).toUpperCase() + fault.slice(1).replaceAll('-', ' ')

function control(fault: FaultName, node: NodeId, isLasting = false): Control {
  const name = isLasting ? (faultSpec(fault).endedBy ?? fault) : fault
  const key = targetKey(name)
  return { label: labelOf(name), fault: name, body: key === null ? {} : { [key]: node }, endsFault: isLasting }
}

/** Returns the fault that a button starts. For a button that ends a fault, it returns the fault that is ended. */
export const findStartingFault = (fault: FaultName): FaultName =>
  BUTTONS.find((name) => faultSpec(name).endedBy === fault) ?? fault

export function controlsOf(node: NodeStatusJson, status: ClusterStatus, isActive: boolean): readonly Control[] {
  const { node: name, running, paused } = node
  if (!running) return [control('kill', name, true)]
  if (paused) return [control('pause', name, true), control('kill', name)]
  if (isActive) return [control('step-down', name), control('pause', name), control('kill', name)]
  return [
    control('hold', name, followsBy(status, name, 'held')),
    control('cut', name, followsBy(status, name, 'cut')),
    control('kill', name),
  ]
}

/** Whether the link between a standby and the active node is currently held or cut, as `mark` asks. */
export const followsBy = ({ nodes, links }: ClusterStatus, node: NodeId, mark: 'held' | 'cut'): boolean => {
  const active = activeNode(nodes)
  return links.some((link) => link[mark] && isBetween(link.link, active, node))
}

/** Whether a link connects the two nodes. Both directions count, because a cut is listed under only one of them. */
const isBetween = (link: string, active: NodeId | null, node: NodeId): boolean =>
  link === `${active}->${node}` || link === `${node}->${active}`

const ENDS: ReadonlySet<FaultName> = new Set(FAULT_NAMES.flatMap((name) => faultSpec(name).endedBy ?? []))

/** The faults that the form offers: all except those with a button, and those that only end another fault. */
export const OTHER_FAULTS: readonly FaultName[] = FAULT_NAMES.filter(
  (name) => !BUTTONS.includes(name) && (!ENDS.has(name) || faultSpec(name).endedBy === name),
)

/** Builds a command from the values of the form. Empty fields are left out. */
export function commandFrom(fault: FaultName, target: string, values: Readonly<Record<string, string>>): Command {
  const key = targetKey(fault)
  const parameters = Object.entries(faultSpec(fault).parameters).flatMap(([name, parameter]) => {
    const text = values[name]?.trim() ?? ''
    return text === '' ? [] : [[name, valueFrom(parameter, text)] as const]
  })
  return { fault, body: { ...(key === null ? {} : { [key]: target }), ...Object.fromEntries(parameters) } }
}

function valueFrom({ type }: Parameter, text: string): JsonValue {
  switch (type) {
    case 'boolean':
      return text === 'true'
    case 'count':
      return Number(text)
    case 'lag':
      return text.startsWith('{') ? parseObject(text) : text
    case 'duration':
    case 'offset':
    case 'choice':
      return text
  }
}

/** Parses JSON. Invalid text is passed on unchanged, so that the control API reports the error. */
function parseObject(text: string): JsonValue {
  const value = tryJson(text)
  return value === undefined ? text : value
}

/**
 * Lists the active faults that can be ended, but not with a node's button, such as a hold from a former active node.
 */
export const otherFaultsOf = (status: ClusterStatus): readonly FaultStatusJson[] =>
  status.faults.filter((fault) => {
    if (endOf(fault) === null || fault.fault === 'kill' || fault.fault === 'pause') return false
    if (fault.fault !== 'hold' && fault.fault !== 'cut') return true
    const active = activeNode(status.nodes)
    return !status.nodes.some(({ node }) => isBetween(fault.target, active, node))
  })

/** Returns the command that ends a fault, or null if there is none. A lag, for example, can only be replaced. */
export function endOf({ fault, target }: FaultStatusJson): Command | null {
  const { endedBy } = faultSpec(fault)
  if (endedBy === null || fault === 'lag') return null
  const values = Object.entries(faultSpec(endedBy).parameters).flatMap(([name, parameter]) => {
    const value = noEffect(parameter)
    return value === null ? [] : [[name, value] as const]
  })
  return commandFrom(endedBy, target, Object.fromEntries(values))
}

const noEffect = (parameter: Parameter): string | null => {
  switch (parameter.type) {
    case 'duration':
    case 'offset':
      return '0s'
    case 'choice':
      return parameter.values[0] ?? null
    case 'boolean':
    case 'count':
    case 'lag':
      return null
  }
}
