/**
 * Targets of faults and requests: nodes and links by name or by role.
 * Invariant: a parsed name exists in the topology, and no link is from a node to itself.
 */

import type { NodeId } from '@fourtwelve/protocol'
import { z } from 'zod'
import { clusterLinks, missingNode, NODE_PATTERN, nodeNamed, suggestForNumber } from './names.ts'
import type { SchemaContext } from './context.ts'
import { closestMatch } from '../problems/closest-match.ts'
import {
  LEADER_ROLES,
  NODE_ROLES,
  type LeaderRole,
  type LinkTarget,
  type NodeTarget,
  type RoleIn,
} from '../model/scenario.ts'
import { addIssue } from './strict-object.ts'
import { CLUSTER_PATTERN } from './topology.ts'

const patternOf = (roles: readonly string[]): string => `(${NODE_PATTERN}|(${CLUSTER_PATTERN}/)?(${roles.join('|')}))`

/** Returns the schema of a request's target: a node's name, `active` or `standby`. */
export const nodeOrLeader = (context: SchemaContext): z.ZodType<NodeId | LeaderRole> =>
  nodeOrRole(context, LEADER_ROLES)

export const nodeTarget = (context: SchemaContext): z.ZodType<NodeTarget> => nodeOrRole(context, NODE_ROLES)

function nodeOrRole<R extends string>(context: SchemaContext, roles: readonly R[]): z.ZodType<NodeId | RoleIn<R>> {
  const known = rolesIn(context, roles)
  const name = z
    .string()
    .meta({ pattern: `^${patternOf(roles)}$` })
    .transform((text, zod): NodeId | RoleIn<R> => {
      const role = known.find((word) => word === text)
      if (role !== undefined) return role
      if (/\d[^/]*$/.test(text)) return nodeNamed(text, context, zod)
      const message = `must be a node such as ${context.nodes[0]}, or one of ${known.join(', ')}, not ${JSON.stringify(text)}`
      return addIssue(zod, text, message, closestMatch(text, known))
    })
  return suggestForNumber(name)
}

/**
 * Lists the valid role names: the plain roles, such as `active`, and with several clusters also names such as
 * `west/active`.
 */
function rolesIn<R extends string>({ topology }: SchemaContext, roles: readonly R[]): readonly RoleIn<R>[] {
  const named =
    topology.length === 1 ? [] : topology.flatMap(({ name }) => roles.map((role) => `${name}/${role}` as const))
  return [...roles, ...named]
}

/**
 * Returns the schema of a link, such as `n0->n1`, `active->n1` or `random->standby`. `random` alone means
 * `random->random`, and `east->west` is the link between two clusters.
 */
export function linkTarget(context: SchemaContext): z.ZodType<LinkTarget> {
  const end = patternOf(NODE_ROLES)
  const roles = rolesIn(context, NODE_ROLES)
  const endNamed = (text: string): NodeTarget | null =>
    roles.find((word) => word === text) ?? context.nodes.find((node) => node === text) ?? null
  return z
    .string()
    .meta({ pattern: `^((${CLUSTER_PATTERN}/)?random|${end}->${end}|${CLUSTER_PATTERN}->${CLUSTER_PATTERN})$` })
    .transform((text, zod): LinkTarget => {
      const any = roles.find((word) => word === text)
      if (any !== undefined && isRandom(any)) return { from: any, to: any }
      const words = text.split('->', 2)
      const [from = null, to = null] = words.map(endNamed)
      if (from === null || to === null) {
        const betweenClusters = clusterLinks(context.topology).find((link) => link === text)
        if (betweenClusters !== undefined) return betweenClusters
        const missing = missingNode(words, context)
        if (missing !== null) return addIssue(zod, text, missing)
        const message = `must be a link such as ${exampleLink(context)}, or random, not ${JSON.stringify(text)}`
        return addIssue(zod, text, message, similarLink(text, words, context))
      }
      const isSame = from === to && (/(^|\/)active$/.test(from) || context.nodes.some((node) => node === from))
      return isSame ? addIssue(zod, text, 'must be a link between two different nodes') : { from, to }
    })
}

const isRandom = (role: string): boolean => /(^|\/)random$/.test(role)

const exampleLink = ({ topology: [first, second] }: SchemaContext): string =>
  second === undefined ? 'n0->n1 or active->n1' : `${first.name}->${second.name} or active->${first.name}/n1`

function similarLink(text: string, words: readonly string[], { nodes, topology }: SchemaContext): string | null {
  const [first = '', second] = words.map((word) => word.trim())
  const known: readonly string[] = [...nodes, ...NODE_ROLES, ...topology.map(({ name }) => name)]
  if (second === undefined) {
    if (nodes.some((node) => node === first)) return `active->${first}`
    if (first !== 'active' && NODE_ROLES.some((role) => role === first)) return `active->${first}`
    return closestMatch(text, ['random', ...nodes.slice(1).map((node) => `n0->${node}`)])
  }
  const [from, to] = [first, second].map((word) => (known.includes(word) ? word : closestMatch(word, known)))
  return from == null || to == null || from === to ? null : `${from}->${to}`
}
