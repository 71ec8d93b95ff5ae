/** The schema of `retry`, which a client, a request of a flow and a step can have. */

import { z } from 'zod'
import type { RetryOverride } from '../model/scenario.ts'
import { duration } from './durations.ts'
import { addIssue, strictObject } from './strict-object.ts'

export const RETRIES_MAX = 100
const FACTOR_MAX = 100
const STATUSES_MAX = 50

const NO_RESPONSE = 0

const retriedStatus: z.ZodType<number | 'lost'> = z.int().transform((status, context) => {
  if (status === NO_RESPONSE) return 'lost'
  if (status >= 400 && status <= 599) return status
  return addIssue(context, status, `must be a status from 400 to 599, or 0 for no response, not ${status}`)
})

export const retry: z.ZodType<RetryOverride | undefined> = strictObject({
  waits: z
    .array(duration)
    .min(1)
    .max(RETRIES_MAX)
    .optional()
    .describe('The wait before each retry, such as [50ms, 100ms, 200ms].'),
  max: z
    .int()
    .min(0)
    .max(RETRIES_MAX)
    .optional()
    .describe('The number of retries. `waits` is cut off there, or repeats its last value.'),
  min: duration.optional().describe('The first and shortest wait before a retry.'),
  factor: z.number().min(1).max(FACTOR_MAX).optional().describe('Each wait is this many times the previous wait.'),
  max_wait: duration.optional().describe('The longest wait before any retry, even after a Retry-After.'),
  on: z
    .array(retriedStatus)
    .min(1)
    .max(STATUSES_MAX)
    .optional()
    .describe("The statuses to retry, with 0 for no response. Default: the preset's, or else a lagging standby's 412."),
})
  .transform(({ waits, max, min, factor, max_wait, on }, context): RetryOverride => {
    const formula = Object.entries({ min, factor }).flatMap(([key, value]) => (value === undefined ? [] : `\`${key}\``))
    if (waits !== undefined && formula.length > 0)
      return addIssue(context, waits, `\`waits\` already states every wait: remove ${formula.join(' and ')}`)
    return {
      max: max ?? null,
      min: min ?? null,
      maxWait: max_wait ?? null,
      ...(waits === undefined ? {} : { waits }),
      ...(factor === undefined ? {} : { factor }),
      ...(on === undefined ? {} : { on }),
    }
  })
  .optional()
  .describe('How failed requests are retried: { waits: [50ms, 100ms] }, or { max: 4, min: 50ms, factor: 2 }.')
