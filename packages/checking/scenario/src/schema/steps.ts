/** The schema of a scenario's `steps`, which adds faults to the language of flows. */

import type { z } from 'zod'
import type { Step } from '../model/scenario.ts'
import type { SchemaContext } from './context.ts'
import { crashStep, faultSteps, type FaultFields } from './faults.ts'
import { identifier } from './names.ts'
import { requestTemplate } from './request.ts'
import { row, sentRequest, sentShape } from './rows.ts'
import { strictObject } from './strict-object.ts'

const DEFAULT_CLIENT = 'client'

const NO_HAND_OVER = 'hand-overs connect the jobs of `clients`: move this request into a flow, or remove'

/** The result is null for a short form. */
export function step(context: SchemaContext, faults: readonly FaultFields[]): z.ZodType<Step | null> {
  const keys = strictObject({
    ...sentShape(context),
    client: identifier.optional().describe('A name for the client that sends the request. Default `client`.'),
  })
  const request = sentRequest(keys, (raw): Step => ({
    kind: 'request',
    client: raw.client ?? DEFAULT_CLIENT,
    node: raw.node ?? (raw.cluster === undefined ? 'active' : `${raw.cluster}/active`),
    request: requestTemplate(raw),
    mitigation: raw.mitigation ?? 'none',
    ...(raw.retry === undefined ? {} : { retry: raw.retry }),
    note: raw.note ?? null,
  }))
  return row<Step>(context, {
    request,
    others: faultSteps(faults),
    unlisted: crashStep(faults),
    misplaced: { hand_over: `${NO_HAND_OVER} \`hand_over\``, after: `${NO_HAND_OVER} \`after\`` },
  })
}
