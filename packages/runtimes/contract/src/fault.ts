/**
 * Faults as values, typed by the table in `fault-catalog.ts`. A fault names nodes and links, never roles: its target is
 * resolved when it is injected, and what ends it has the same target.
 */

import { formatDuration, micros, type LinkId, type NodeId } from '@fourtwelve/protocol'
import { faultSpec, type FAULTS, type FaultName, type Parameter, type ParameterTypes } from './fault-catalog.ts'
import { describeLag, type LagModel } from './lag/lag-model.ts'

type Entry<N extends FaultName> = (typeof FAULTS)[N]
type TargetField<On, Node, Link> = On extends 'link'
  ? { readonly link: Link }
  : On extends 'cluster'
    ? unknown
    : { readonly node: Node }
/** The type of a parameter's value. `Types` maps the types of the catalog to those of TypeScript. */
export type ParameterOf<P, Types = ParameterTypes> = P extends { readonly values: readonly (infer Value)[] }
  ? Value
  : P extends { readonly type: keyof Types }
    ? Types[P['type']]
    : never

/**
 * A fault of one kind, such as `{ kind: 'slow-disk', node: 'n1', by: 20000 }`. `Node` and `Link` can be widened to
 * allow roles, such as `active`, that are not yet resolved to nodes.
 */
export type FaultOf<Name extends FaultName, Node = NodeId, Link = LinkId> = Name extends FaultName
  ? { readonly kind: Name } & TargetField<Entry<Name>['target'], Node, Link> & {
        readonly [P in keyof Entry<Name>['parameters']]: ParameterOf<Entry<Name>['parameters'][P]>
      }
  : never

export type Fault<Node = NodeId, Link = LinkId> = FaultOf<FaultName, Node, Link>

/** One function for each fault. A runtime that lacks one does not compile. */
export type FaultHandlers<Result, Name extends FaultName = FaultName> = {
  readonly [N in Name]: (fault: FaultOf<N>) => Result
}

export function handleFault<Result, Name extends FaultName>(
  handlers: FaultHandlers<Result, Name>,
  fault: FaultOf<NoInfer<Name>>,
): Result {
  // TypeScript does not relate the kind of the handler to that of the fault.
  const handler = handlers[fault.kind as Name] as (fault: FaultOf<Name>) => Result
  return handler(fault)
}

export type ParameterValue = ParameterTypes[keyof ParameterTypes]
export type ParameterValues = Readonly<Record<string, ParameterValue>>

/** Builds a fault from a target that fits its kind, and a parsed value for each of its parameters. */
export function createFault<Node = NodeId, Link = LinkId>(
  kind: FaultName,
  target: Node | Link | '',
  parameters: ParameterValues,
): Fault<Node, Link> {
  const on = faultSpec(kind).target
  const field = on === 'cluster' ? {} : on === 'link' ? { link: target } : { node: target }
  return { kind, ...field, ...parameters } as unknown as Fault<Node, Link>
}

/** Returns the link or node that a fault targets, or an empty string if it targets the whole cluster. */
export const faultTarget = (fault: Fault): NodeId | LinkId | '' =>
  'link' in fault ? fault.link : 'node' in fault ? fault.node : ''

/** Returns the value that an optional parameter has when it is omitted. */
export function defaultValue(parameter: Parameter): ParameterValue {
  switch (parameter.type) {
    case 'duration':
    case 'offset':
      return micros(0)
    case 'boolean':
      return false
    case 'choice':
      return parameter.values[0] ?? ''
    case 'count':
    case 'lag':
      return null
  }
}

/**
 * Returns whether a fault only ends an earlier one of its kind, because all its parameters have their defaults. An
 * example is `slow-disk` by 0s.
 */
export const hasNoEffect = (fault: Fault<unknown, unknown>): boolean =>
  faultSpec(fault.kind).endedBy === fault.kind &&
  setParameters(fault).every(([, parameter, value]) => value === defaultValue(parameter))

/**
 * Returns the fault that ends `fault`, or null if there is nothing to end. `usualLag` returns a link's configured lag.
 */
export function endOfFault(fault: Fault, usualLag: (link: LinkId) => LagModel): Fault | null {
  const { endedBy } = faultSpec(fault.kind)
  if (endedBy === null || hasNoEffect(fault)) return null
  if (fault.kind === 'lag') return { ...fault, lag: usualLag(fault.link) }
  const defaults = Object.entries(faultSpec(endedBy).parameters).map(([name, each]) => [name, defaultValue(each)])
  return createFault<NodeId, LinkId>(endedBy, faultTarget(fault), Object.fromEntries(defaults))
}

/**
 * The parameters of a fault in words: `by 20ms`, `one way`, `entries 64`. Leaves out optional ones with their default.
 */
export function describeParameters(fault: Fault<unknown, unknown>): string {
  const shown = setParameters(fault).filter(
    ([, parameter, value]) => parameter.required || value !== defaultValue(parameter),
  )
  if (shown.length === 0) return hasNoEffect(fault) ? 'ended' : ''
  const texts = shown.map(([name, { type }, value]) => {
    const label = name.replaceAll('_', ' ')
    if (type === 'boolean') return label
    return name === fault.kind ? valueText(type, value) : `${label} ${valueText(type, value)}`
  })
  return texts.join(', ')
}

function valueText(type: Parameter['type'], value: ParameterValue): string {
  if (typeof value === 'number' && type !== 'count') return formatDuration(micros(value))
  return typeof value === 'object' && value !== null ? describeLag(value) : String(value)
}

function setParameters(fault: Fault<unknown, unknown>): (readonly [string, Parameter, ParameterValue])[] {
  const values = fault as unknown as ParameterValues
  return Object.entries(faultSpec(fault.kind).parameters).map(([name, parameter]) => [
    name,
    parameter,
    values[name] ?? null,
  ])
}
