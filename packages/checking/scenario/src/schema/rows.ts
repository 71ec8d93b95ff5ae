/**
 * The language that `steps` and a client's `flow` share: requests, waits and repeated groups. A key such as `get`,
 * `wait` or `steps` determines the kind of an entry.
 *
 * The short forms are only checked here, and give no result. A file that has any is parsed again after `expandFile`.
 */

import { isMapping, type ClusterName, type Micros, type NodeId } from '@fourtwelve/protocol'
import { z } from 'zod'
import type { LeaderRole, WaitStep } from '../model/scenario.ts'
import type { SchemaContext } from './context.ts'
import { duration, durations } from './durations.ts'
import { mitigation } from './mitigation.ts'
import { clusterNamed, nodeName } from './names.ts'
import { note, REQUEST_KEYS, requestShape, type RequestShape } from './request.ts'
import { retry } from './retry.ts'
import { addIssue, strictObject } from './strict-object.ts'
import { nodeOrLeader } from './targets.ts'
import { union, unionByKey, unionMembers } from './union.ts'

const REPEAT_MAX = 1_000
const repeat = z.int().min(1).max(REPEAT_MAX)

type SentShape = RequestShape & {
  readonly login: z.ZodOptional<z.ZodType<string>>
  readonly node: z.ZodOptional<z.ZodType<NodeId | LeaderRole>>
  readonly cluster: z.ZodOptional<z.ZodType<ClusterName>>
  readonly pause: z.ZodOptional<z.ZodType<readonly Micros[]>>
  readonly repeat: z.ZodOptional<z.ZodType<number>>
  readonly mitigation: typeof mitigation
  readonly retry: typeof retry
  readonly note: typeof note
}
export type SentRequest = z.output<z.ZodObject<SentShape>>

/** Returns the keys of a request in `steps` or in a flow. */
export const sentShape = (context: SchemaContext): SentShape => ({
  login: z
    .string()
    .min(1)
    .optional()
    .describe('Logs in as this user or AppRole of `given`. Its token becomes the default of the later requests.'),
  node: nodeOrLeader(context)
    .optional()
    .describe(
      'The node that receives the request: a name such as `n1`, or `active` or `standby`. Default: `active` in steps, and the choice of `routing` in a flow.',
    ),
  cluster: clusterNamed(context)
    .optional()
    .describe("The cluster that receives a request without `node`. Default: the client's cluster, or the first."),
  ...requestShape(context),
  pause: durations
    .optional()
    .describe('How long to wait before the request. In a flow, each job takes one value of a list. Default 0s.'),
  repeat: repeat.optional().describe(`Sends the request this many times, up to ${REPEAT_MAX}.`),
  mitigation: mitigation.describe(
    "The client preset for this request. In a flow, it replaces the client's preset and `retry`. Default `none` in steps.",
  ),
  retry: retry.describe("How this request is retried. In a flow, it replaces the client's `retry`."),
  note,
})

/** Completes the object schema of a request. `read` gets a request that has a verb. */
export const sentRequest = <Raw extends SentRequest, Request>(
  object: z.ZodType<Raw>,
  read: (raw: Raw, zod: z.RefinementCtx) => Request,
): z.ZodType<Request | null> =>
  object.meta({ oneOf: REQUEST_KEYS.map((key) => ({ required: [key] })) }).transform((raw, zod) => {
    if (raw.cluster !== undefined && raw.node !== undefined)
      return addIssue(zod, raw, '`cluster` and `node` exclude each other: remove `cluster`')
    const request = read(raw.login === undefined ? raw : { ...raw, post: raw.login }, zod)
    return raw.login === undefined ? request : null
  })

function waitSchemas(context: SchemaContext): Readonly<Record<string, z.ZodType<WaitStep>>> {
  const until = z.enum(['applied', 'active'])
  const applied = strictObject({ wait_until: until, node: nodeOrLeader(context), note })
    .describe('applied: wait until the node has applied everything that is committed.')
    .transform((raw): WaitStep => ({ kind: 'wait-until-applied', node: raw.node, note: raw.note ?? null }))
  const active = strictObject({ wait_until: z.literal('active'), node: nodeName(context).optional(), note })
    .describe('active: wait until this node, or any node, is active.')
    .transform((raw): WaitStep => ({ kind: 'wait-until-active', node: raw.node ?? null, note: raw.note ?? null }))
  return {
    wait: strictObject({ wait: duration.describe('How long.'), note }).transform((raw): WaitStep => ({
      kind: 'wait',
      for: raw.wait,
      note: raw.note ?? null,
    })),
    wait_until: union<WaitStep>([applied, active], (value) =>
      isMapping(value) && value['wait_until'] === 'active' ? active : applied,
    ),
  }
}

interface RowKinds<Row> {
  readonly request: z.ZodType<Row | null>
  /** The further kinds of entries, by their key. */
  readonly others: Readonly<Record<string, z.ZodType<Row>>>
  /** These entries are accepted like `others`, but no error offers their keys. */
  readonly unlisted?: Readonly<Record<string, z.ZodType<Row>>>
  /** Maps each key that this list does not take to its error. */
  readonly misplaced: Readonly<Record<string, string>>
}

const NESTED = 'a group cannot contain a group: put `repeat` on a single request, or write the steps out'

/** Returns the schema of one entry of `steps` or of a flow. */
export function row<Row>(
  context: SchemaContext,
  { request, others, unlisted = {}, misplaced }: RowKinds<Row>,
): z.ZodType<Row | WaitStep | null> {
  type Parsed = z.ZodType<Row | WaitStep | null>
  const requests = Object.fromEntries(REQUEST_KEYS.map((key) => [key, request]))
  const kinds: Readonly<Record<string, Parsed>> = { ...requests, ...waitSchemas(context), ...others }
  const pausedRequest = unionByKey(requests, misplaced)
  const otherKind = unionByKey(kinds)
  const select = (byKey: Parsed, group?: Parsed): Parsed =>
    union([...((unionMembers(byKey) ?? []) as readonly Parsed[]), ...Object.values(unlisted)], (value) => {
      if (!isMapping(value)) return byKey
      const has = (key: string): boolean => Object.hasOwn(value, key)
      // Beside a verb, `pause` is the wait before the request, and not the fault of that name.
      if (REQUEST_KEYS.some(has)) return has('pause') ? pausedRequest : byKey
      // A key that is misplaced on a request, such as `after`, can be a parameter of a fault.
      if (Object.keys(others).some(has)) return otherKind
      // A group's list may have a wrong name, such as `flow`.
      if (has('repeat') && !Object.keys(kinds).some(has) && Object.values(value).some(Array.isArray))
        return group ?? { error: NESTED }
      return Object.entries(unlisted).find(([key]) => has(key))?.[1] ?? byKey
    })
  const group = strictObject({
    repeat: repeat.describe(`How many times the steps run, up to ${REPEAT_MAX}.`),
    steps: z
      .array(select(unionByKey(kinds, { ...misplaced, steps: NESTED })))
      .min(1)
      .describe('The requests and waits to repeat.'),
    note,
  }).transform(() => null)
  return select(unionByKey({ ...kinds, steps: group }, misplaced), group)
}
