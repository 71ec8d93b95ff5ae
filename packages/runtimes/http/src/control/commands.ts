/**
 * Parses a command of the control API: a fault of the catalog, or `reset`.
 * Invariant: every node and link in the result exists, and unknown keys are rejected.
 */

import {
  createFault,
  FAULT_NAMES,
  targetKey,
  type ClusterState,
  type ControlCommand,
  type FaultName,
  type ParameterValues,
} from '@fourtwelve/runtime-contract'
import type { JsonObject, LinkId, NodeId } from '@fourtwelve/protocol'
import { findTargets, type Lookup } from './targets.ts'

/**
 * Parses a fault's parameters from a request body, which may also contain the target. An error message begins with the
 * key that is wrong.
 */
export type ParseParameters = (
  fault: FaultName,
  body: JsonObject,
) => { readonly parameters: ParameterValues } | { readonly error: string }

export interface ControlContext {
  readonly nodes: readonly NodeId[]
  readonly parseParameters: ParseParameters
  /** The state is used to resolve the roles `active` and `standby` to nodes. */
  readonly state: ClusterState
}

/** The paths of the control API that accept a POST. */
export const CONTROL_VERBS: readonly string[] = [...FAULT_NAMES, 'reset']

/** Parses a request into one command for each node or link that it targets. `verb` is one of CONTROL_VERBS. */
export function parseCommands(
  verb: string,
  body: JsonObject,
  context: ControlContext,
): Lookup<readonly ControlCommand[]> {
  const name = FAULT_NAMES.find((fault) => fault === verb)
  if (name === undefined) {
    const [unknown] = Object.keys(body)
    return unknown === undefined
      ? { found: [{ kind: 'reset' }] }
      : { error: `unknown key "${unknown}": reset has none` }
  }
  const parsed = context.parseParameters(name, body)
  if ('error' in parsed) return parsed
  const targets = findTargets(name, body[targetKey(name) ?? ''], context)
  if ('error' in targets) return targets
  return { found: targets.found.map((each) => createFault<NodeId, LinkId>(name, each, parsed.parameters)) }
}
