/**
 * Names in scenario files: nodes and links, which must exist in the topology of the file, and the names of clients and
 * saved values.
 */

import { nodesOfCluster, type Topology } from '@fourtwelve/runtime-contract'
import { clusterLink, linkId, type ClusterName, type LinkId, type NodeId } from '@fourtwelve/protocol'
import { z } from 'zod'
import { closestMatch } from '../problems/closest-match.ts'
import { addIssue } from './strict-object.ts'
import type { SchemaContext } from './context.ts'
import { CLUSTER_PATTERN } from './topology.ts'

export const NODE_PATTERN: string = `(${CLUSTER_PATTERN}/)?n(1[0-5]|[0-9])`

export function nodeName(context: SchemaContext): z.ZodType<NodeId> {
  return suggestForNumber(
    z
      .string()
      .meta({ pattern: `^${NODE_PATTERN}$` })
      .transform((text, zod) => nodeNamed(text, context, zod)),
  )
}

/** Converts a number to text, so that the error for `node: 1` suggests `n1` instead of quotes. */
export const suggestForNumber = <T>(name: z.ZodType<T>): z.ZodType<T> =>
  z.preprocess((given) => (typeof given === 'number' ? String(given) : given), name)

/** The node of this name. If there is none, adds an issue. */
export function nodeNamed(text: string, context: SchemaContext, zod: z.RefinementCtx): NodeId {
  const node = context.nodes.find((known) => known === text)
  return node ?? addIssue(zod, text, unknownNode(text, context), similarNode(text, context.nodes))
}

/** Returns the schema of a cluster's name, which is valid only if the file has several clusters. */
export function clusterNamed({ topology }: SchemaContext): z.ZodType<ClusterName> {
  const names = topology.length === 1 ? [] : topology.map(({ name }) => name)
  return z
    .string()
    .meta({ pattern: `^${CLUSTER_PATTERN}$` })
    .transform((text, zod): ClusterName => {
      const name = names.find((known) => known === text)
      if (name !== undefined) return name
      if (names.length === 0) return addIssue(zod, text, 'needs `topology.clusters`: this file has one cluster')
      const suggestion = closestMatch(text, names)
      const list = suggestion === null ? `: use ${names.join(', ')}` : ''
      return addIssue(zod, text, `unknown cluster ${JSON.stringify(text)}${list}`, suggestion)
    })
}

export const looksLikeNode = (word: string): boolean => /^([^>]+\/)?n\d+$/.test(word)

/** Returns an error for the first word that looks like a node's name but is not in the topology, or else null. */
export function missingNode(words: readonly string[], context: SchemaContext): string | null {
  const missing = words.find((word) => looksLikeNode(word) && !context.nodes.some((node) => node === word))
  return missing === undefined ? null : unknownNode(missing, context)
}

/**
 * Returns the schema of a link that replicates at the start: from `n0` to a standby, or from the primary to a
 * secondary.
 */
export function linkName(context: SchemaContext): z.ZodType<LinkId> {
  const links = linksAtStart(context.topology)
  const isOneCluster = context.topology.length === 1
  const rule = isOneCluster ? 'from n0 to a standby' : 'from the n0 of a cluster to its standby, or from the primary'
  return z
    .string()
    .meta({
      pattern: `^(n0->n(1[0-5]|[1-9])|${CLUSTER_PATTERN}/n0->${NODE_PATTERN}|${CLUSTER_PATTERN}->${CLUSTER_PATTERN})$`,
    })
    .transform((text, zod) => {
      const link = links.find((known) => known === text)
      if (link !== undefined) return link
      const [from = '', to = ''] = text.split('->', 2).map((end) => end.trim())
      const turned = links.find((known) => known === `${to}->${from}` || known === `${from}->${to}`)
      if (turned !== undefined) return addIssue(zod, text, `must go ${rule}`, turned)
      const missing = missingNode([from, to], context)
      if (missing !== null) return addIssue(zod, text, missing)
      return addIssue(
        zod,
        text,
        `must be a link ${rule}, such as ${links.at(-1) ?? 'n0->n1'}`,
        closestMatch(text, links),
      )
    })
}

/** Returns the links between all clusters, in both directions because the primary can change. */
export const clusterLinks = (topology: Topology): readonly LinkId[] =>
  topology.flatMap((from) => topology.flatMap((to) => (from === to ? [] : clusterLink(from.name, to.name))))

/** Returns the links that replicate at the start: from each `n0` to its standbys, and from the primary. */
export function linksAtStart(topology: Topology): readonly LinkId[] {
  const [primary, ...secondaries] = topology
  const inside = topology.flatMap((cluster) => {
    const [active, ...standbys] = nodesOfCluster(cluster)
    return active === undefined ? [] : standbys.map((standby) => linkId(active, standby))
  })
  return [...inside, ...secondaries.map(({ name }) => clusterLink(primary.name, name))]
}

/**
 * Returns the error for an unknown node. With one cluster, it also shows the number of standbys, because the mistake
 * may be there.
 */
function unknownNode(text: string, { topology, standbysKey }: SchemaContext): string {
  const names = topology.map((cluster) => {
    const nodes = nodesOfCluster(cluster)
    return nodes.length <= 2 ? nodes.join(' and ') : `${nodes[0]} to ${nodes[nodes.length - 1]}`
  })
  const key = topology.length === 1 ? ` (\`${standbysKey}\` is ${topology[0].standbys})` : ''
  return `unknown node ${JSON.stringify(text)}: the nodes are ${names.join(', ')}${key}`
}

/** Suggests `n1` for `node1`, `N1` or `n01`, and a name such as `east/n1` if there are several clusters. */
function similarNode(text: string, nodes: readonly NodeId[]): NodeId | null {
  const digits = /^\D*0*(\d+)$/.exec(text)?.[1]
  return nodes.find((node) => node === `n${digits}`) ?? nodes.find((node) => node.endsWith(`/n${digits}`)) ?? null
}

const NAME_PATTERN = '^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$'
const NAME_RULE = new RegExp(NAME_PATTERN)

const isName = (text: string): boolean => NAME_RULE.test(text)

/**
 * The name of a client or a saved value. It may not contain dots or braces, because it is used in paths and metrics.
 */
export const identifier: z.ZodType<string, string> = z
  .string()
  .meta({ pattern: NAME_PATTERN })
  .superRefine((text, zod) => {
    const bare = text.replace(/^\$\{?(.*?)\}?$/, '$1')
    if (bare !== text && isName(bare)) addIssue(zod, text, `must be a plain name, not "${text}": write \`${bare}\``)
    else if (!isName(text))
      addIssue(zod, text, `must have 1 to 64 ASCII letters, digits, "-" or "_", and start with a letter or digit`)
  })
