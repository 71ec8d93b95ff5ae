/** The `expect` of a scenario: invariants, thresholds, and what must happen. */

import { INVARIANT_NAMES } from '@fourtwelve/checker'
import { z } from 'zod'
import { parseThreshold, parseCountCondition, type Threshold, type CountCondition } from '../model/metric-expression.ts'
import type { Expectation } from '../model/scenario.ts'
import { addIssue, strictObject } from './strict-object.ts'

export const NO_EXPECTATION: Expectation = {
  ignoredInvariants: [],
  thresholds: [],
  liveThresholds: null,
  mustHappen: [],
}

const thresholds: z.ZodType<readonly Threshold[]> = z
  .record(z.string(), z.array(z.string()).min(1))
  .transform((raw, zod): Threshold[] =>
    Object.entries(raw).flatMap(([metric, conditions]) =>
      conditions.flatMap((condition, at): Threshold[] => {
        const parsed = parseThreshold(metric, condition)
        if (!('error' in parsed)) return [parsed]
        const { error: message, suggestion } = parsed
        zod.issues.push({ code: 'custom', input: condition, path: [metric, at], message, params: { suggestion } })
        return []
      }),
    ),
  )

const countCondition: z.ZodType<CountCondition> = z.string().transform((text, zod): CountCondition => {
  const parsed = parseCountCondition(text)
  return 'error' in parsed ? addIssue(zod, text, parsed.error, parsed.suggestion) : parsed
})

export const expectation: z.ZodType<Expectation> = strictObject({
  invariants: strictObject({
    except: z.array(z.enum(INVARIANT_NAMES)).optional().describe('Invariants that this scenario may violate.'),
  })
    .optional()
    .describe(
      'Every invariant is checked by default. To allow violations of an invariant, list its name under `except`.',
    ),
  thresholds: thresholds
    .optional()
    .describe("Maps metrics to the conditions that they must meet, as in 'http_412{client:ci}': ['rate<0.05']."),
  live: strictObject({ thresholds: thresholds.optional() })
    .optional()
    .describe(
      'Contains its own `thresholds`, which replace the usual thresholds when the scenario runs on a live cluster.',
    ),
  must_happen: z
    .array(countCondition)
    .optional()
    .describe(
      "Events that the run must contain to be a meaningful test, such as 'http_412 >= 1'. Otherwise the run is inconclusive.",
    ),
  only_invariants: z
    .boolean()
    .optional()
    .describe('If true, `run` allows steps and jobs to fail, and checks the invariants alone. `fuzz` writes this key.'),
}).transform((raw): Expectation => ({
  ignoredInvariants: raw.invariants?.except ?? [],
  thresholds: raw.thresholds ?? [],
  liveThresholds: raw.live?.thresholds ?? null,
  mustHappen: raw.must_happen ?? [],
  ...(raw.only_invariants === true ? { isOnlyInvariants: true } : {}),
}))
