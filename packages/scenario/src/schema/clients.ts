/** The `clients` of a scenario. */

import { CLIENT_PRESETS, PROGRAM_NAMES, PROGRAMS, type ClientPreset } from '@fourtwelve/client'
import { z } from 'zod'
import { clusterOf, micros } from '@fourtwelve/protocol'
import { duration, rate } from './durations.ts'
import { clusterNamed, identifier, nodeName } from './names.ts'
import type { SchemaContext } from './context.ts'
import type { Arrival, ClientLoad, Routing } from '../model/scenario.ts'
import type { FlowRequest } from '../model/request-template.ts'
import { ONE_VERB, requestShape, requestTemplate, VERBS } from './request.ts'
import { closestMatch } from '../problems/closest-match.ts'
import { union, unionByKey } from './union.ts'
import { addIssue, isMapping, strictObject } from './strict-object.ts'

export const MITIGATIONS = Object.keys(CLIENT_PRESETS) as readonly ClientPreset[]

export const mitigation: z.ZodType<ClientPreset | undefined> = z
  .enum(MITIGATIONS)
  .meta({ enumDescriptions: MITIGATIONS.map((name) => CLIENT_PRESETS[name].help) })
  .optional()
  .describe('What the client does about a 412. Default none.')

const SESSIONS_MAX = 10_000
const FLOW_REQUESTS_MAX = 100
const RETRIES_MAX = 100

export function clientLoad(context: SchemaContext): z.ZodType<ClientLoad> {
  return strictObject({
    name: identifier.describe('Name of the client in histories and metrics.'),
    sessions: z
      .int()
      .min(1)
      .max(SESSIONS_MAX)
      .optional()
      .describe('Number of concurrent sessions. Default: with a rate, a new session for each flow; otherwise 1.'),
    arrival: arrival.describe('When a flow starts: {rate: 200/s}, {closed: true, think: 1s}, or once.'),
    flows_max: z
      .int()
      .min(1)
      .optional()
      .describe('No flow starts after so many. Default: as many as `duration` allows.'),
    cluster: clusterNamed(context).optional().describe('Where its requests go. Default: the first of `clusters`.'),
    routing: routing(context).optional().describe('Which node a request goes to. Default round-robin.'),
    client: z
      .enum(PROGRAM_NAMES)
      .optional()
      .describe('The program that runs the flow. It sets the default of `mitigation`.'),
    mitigation,
    retry: strictObject({
      max: z.int().min(0).max(RETRIES_MAX).optional().describe('Number of retries.'),
      min: duration.optional().describe('Shortest wait before a retry.'),
      max_wait: duration.optional().describe('Longest wait before a retry.'),
    })
      .optional()
      .describe('Overrides the retries of the preset.'),
    flow: z.array(flowRequest(context)).min(1).max(FLOW_REQUESTS_MAX).describe('Requests, one after the other.'),
  }).transform((raw, zod): ClientLoad => {
    const { routing: route = { kind: 'round-robin' } } = raw
    const ofNode = route.kind === 'node' ? clusterOf(route.node) : null
    const cluster = raw.cluster ?? ofNode ?? context.topology[0].name
    const other = [raw.cluster, ...raw.flow.map((request) => request.cluster)].find(
      (name) => name != null && name !== ofNode,
    )
    if (route.kind === 'node' && other != null)
      return addIssue(zod, raw, `\`routing\` is a node of ${ofNode}, but \`cluster\` is ${other}: remove one`)
    return {
      name: raw.name,
      sessions: raw.sessions ?? ('per' in raw.arrival ? null : 1),
      arrival: raw.arrival,
      flowsMax: raw.flows_max ?? null,
      cluster,
      routing: route,
      ...(raw.client === undefined ? {} : { program: raw.client }),
      mitigation: raw.mitigation ?? PROGRAMS[raw.client ?? 'other'].preset,
      retry: { max: raw.retry?.max ?? null, min: raw.retry?.min ?? null, maxWait: raw.retry?.max_wait ?? null },
      flow: raw.flow,
    }
  })
}

function flowRequest(context: SchemaContext): z.ZodType<FlowRequest> {
  const request = strictObject({
    ...requestShape(context),
    cluster: clusterNamed(context).optional().describe('The cluster that it is sent to. Default: that of the client.'),
    node: nodeName(context).optional().describe('The node that it is sent to. Default: as `routing` says.'),
    pause: duration.optional().describe('How long the client waits before it sends the request. Default 0s.'),
    note: z.string().optional(),
  })
    .meta(ONE_VERB)
    .transform((raw, zod): FlowRequest => {
      if (raw.cluster !== undefined && raw.node !== undefined)
        return addIssue(zod, raw, '`cluster` and `node` exclude each other: remove `cluster`')
      return {
        ...requestTemplate(raw),
        cluster: raw.cluster ?? null,
        node: raw.node ?? null,
        pause: raw.pause ?? micros(0),
      }
    })
  return unionByKey(Object.fromEntries(Object.keys(VERBS).map((verb) => [verb, request])))
}

const once: z.ZodType<Arrival> = z.literal('once').transform((): Arrival => ({ kind: 'once' }))
const timed: z.ZodType<Arrival> = unionByKey<Arrival>({
  rate: strictObject({
    rate: rate.describe('Flows of all sessions together: 200/s, 10/min.'),
    executor: z
      .enum(['constant-rate', 'poisson'])
      .optional()
      .describe('constant-rate: at even intervals (default). poisson: at random times.'),
    burst: z
      .int()
      .min(1)
      .max(SESSIONS_MAX)
      .optional()
      .describe('So many flows start together, at the same rate. Default 1.'),
  }).transform(({ executor, rate: flows, burst }): Arrival => ({
    kind: executor ?? 'constant-rate',
    ...flows,
    ...(burst === undefined ? {} : { burst }),
  })),
  closed: strictObject({
    closed: z.literal(true),
    think: duration.optional().describe('Pause between flows. Default 0s.'),
  }).transform((raw): Arrival => ({ kind: 'closed', think: raw.think ?? micros(0) })),
})
const arrival: z.ZodType<Arrival> = union([once, timed], (value) => {
  if (value === 'once') return once
  return isMapping(value) ? timed : { error: 'must be once, {rate: 200/s} or {closed: true, think: 1s}' }
})

const ROUTING_WORDS: readonly ['sticky', 'round-robin', 'random', 'active-only'] = [
  'sticky',
  'round-robin',
  'random',
  'active-only',
]

function routing(context: SchemaContext): z.ZodType<Routing> {
  const word = z.enum(ROUTING_WORDS).transform((kind): Routing => ({ kind }))
  const node = nodeName(context).transform((name): Routing => ({ kind: 'node', node: name }))
  return union([word, node], (value) => {
    if (typeof value !== 'string') return { error: `must be a node, or one of ${ROUTING_WORDS.join(', ')}` }
    if (/^(.+\/)?n\d+$/.test(value)) return node
    if (ROUTING_WORDS.some((known) => known === value)) return word
    return {
      error: `must be a node, or one of ${ROUTING_WORDS.join(', ')}, not ${JSON.stringify(value)}`,
      suggestion: closestMatch(value, ROUTING_WORDS),
    }
  })
}
