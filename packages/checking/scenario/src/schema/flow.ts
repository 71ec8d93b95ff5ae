/** The schema of a client's `flow`, which adds hand-overs to the language of steps. */

import { micros, nodeId, type Micros, type NodeId } from '@fourtwelve/protocol'
import { z } from 'zod'
import { type FlowRequest, LEADER_ROLES, type LeaderRole, type WaitStep } from '../model/scenario.ts'
import type { SchemaContext } from './context.ts'
import { FAULT_STEP_KEYS } from './faults.ts'
import { identifier } from './names.ts'
import { requestTemplate } from './request.ts'
import { row, sentRequest, sentShape, type SentRequest } from './rows.ts'
import { addIssue, strictObject } from './strict-object.ts'
import { union } from './union.ts'

const MISPLACED: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    FAULT_STEP_KEYS.filter((key) => key !== 'pause').map((key) => [
      key,
      `\`${key}\` is a fault, which a job cannot inject: move it to \`steps\`, which run beside the clients`,
    ]),
  ),
  client: 'all requests of a flow belong to its client: remove `client`, or put it beside `flow` to name a program',
}

export function flow(context: SchemaContext): z.ZodType<readonly FlowRequest[]> {
  const keys = strictObject({
    ...sentShape(context),
    hand_over: identifier.optional().describe('A name for this write, so that jobs of other clients can wait for it.'),
    after: identifier
      .optional()
      .describe(
        "Delays the request until the write with this `hand_over` name has succeeded. This request and the job's later ones must see that write.",
      ),
  })
  const request = sentRequest(keys, (raw, zod): FlowRequest => ({
    ...requestTemplate(raw),
    cluster: raw.cluster ?? null,
    ...readNode(raw, context, zod),
    ...splitPauses(raw.pause ?? [micros(0)]),
    ...(raw.hand_over === undefined ? {} : { handOver: raw.hand_over }),
    ...(raw.after === undefined ? {} : { after: raw.after }),
    ...(raw.mitigation === undefined ? {} : { mitigation: raw.mitigation }),
    ...(raw.retry === undefined ? {} : { retry: raw.retry }),
  }))
  const lonePause = union<FlowRequest>([], () => ({ error: '`pause` belongs to a request: rename it to `wait`' }))
  return z
    .array(row(context, { request, others: {}, unlisted: { pause: lonePause }, misplaced: MISPLACED }))
    .min(1)
    .transform(attachWaits)
}

function splitPauses(pauses: readonly Micros[]): Pick<FlowRequest, 'pause' | 'longerPauses'> {
  const pause = micros(Math.min(...pauses))
  return pauses.length === 1 ? { pause } : { pause, longerPauses: pauses.map((one) => micros(one - pause)) }
}

const isRole = (target: NodeId | LeaderRole): target is LeaderRole => LEADER_ROLES.some((role) => target.endsWith(role))

/** A role without a cluster's name belongs to the first cluster, as in steps. */
function readNode(
  { node }: SentRequest,
  { topology }: SchemaContext,
  zod: z.RefinementCtx,
): Pick<FlowRequest, 'node' | 'role'> {
  if (node === undefined || !isRole(node)) return { node: node ?? null }
  const { name, standbys } = topology.find((one) => node.startsWith(`${one.name}/`)) ?? topology[0]
  if (node.endsWith('active')) return { node: nodeId(0, name), role: node }
  if (standbys === 0)
    return addIssue(zod, node, `\`node: ${node}\` needs a standby: raise \`standbys\` in \`topology\``)
  return { node: nodeId(1, name), role: node }
}

/** Gives each request the waits before it. */
function attachWaits(rows: readonly (FlowRequest | WaitStep | null)[]): readonly FlowRequest[] {
  const waits: WaitStep[] = []
  return rows.flatMap((one) => {
    if (one === null) return []
    if (!('kind' in one)) return waits.length === 0 ? one : { ...one, waits: waits.splice(0) }
    waits.push(one)
    return []
  })
}
