/**
 * The schema of a scenario's `steps`: requests, waits and faults. A key such as `get`, `wait` or `kill` determines a
 * step's kind.
 */

import { isMapping } from '@fourtwelve/protocol'
import { z } from 'zod'
import { mitigation } from './clients.ts'
import { duration } from './durations.ts'
import { nodeName, identifier } from './names.ts'
import type { SchemaContext } from './context.ts'
import type { Step } from '../model/scenario.ts'
import { allowCrashStep, faultSteps, type FaultFields } from './faults.ts'
import { note, ONE_VERB, requestShape, requestTemplate } from './request.ts'
import { nodeOrLeader } from './targets.ts'
import { union, unionByKey } from './union.ts'
import { strictObject } from './strict-object.ts'

const DEFAULT_CLIENT = 'client'

export function step(context: SchemaContext, faults: readonly FaultFields[]): z.ZodType<Step> {
  const request = strictObject({
    ...requestShape(context),
    client: identifier.optional().describe('A name for the client that sends the request. Default `client`.'),
    node: nodeOrLeader(context).describe(
      'The node that receives the request: a name such as `n1`, or `active` or `standby`.',
    ),
    mitigation,
    note,
  })
    .meta(ONE_VERB)
    .transform((raw): Step => ({
      kind: 'request',
      client: raw.client ?? DEFAULT_CLIENT,
      node: raw.node,
      request: requestTemplate(raw),
      mitigation: raw.mitigation ?? 'none',
      note: raw.note ?? null,
    }))
  const until = z.enum(['applied', 'active'])
  const applied = strictObject({ wait_until: until, node: nodeOrLeader(context), note })
    .describe('applied: wait until the node has applied everything that is committed.')
    .transform((raw): Step => ({ kind: 'wait-until-applied', node: raw.node, note: raw.note ?? null }))
  const active = strictObject({ wait_until: z.literal('active'), node: nodeName(context).optional(), note })
    .describe('active: wait until this node, or any node, is active.')
    .transform((raw): Step => ({ kind: 'wait-until-active', node: raw.node ?? null, note: raw.note ?? null }))
  const byKey = unionByKey<Step>({
    get: request,
    list: request,
    post: request,
    put: request,
    patch: request,
    delete: request,
    wait: strictObject({ wait: duration.describe('How long.'), note }).transform((raw): Step => ({
      kind: 'wait',
      for: raw.wait,
      note: raw.note ?? null,
    })),
    wait_until: union<Step>([applied, active], (value) =>
      isMapping(value) && value['wait_until'] === 'active' ? active : applied,
    ),
    ...faultSteps(faults),
  })
  return allowCrashStep(byKey, faults)
}
