/** The `expect` of a request: a status, or a mapping. */

import { FORWARD_CAUSES, isMapping, type ForwardCause, type JsonValue } from '@fourtwelve/protocol'
import { z } from 'zod'
import { duration } from './durations.ts'
import { nodeName } from './names.ts'
import type { SchemaContext } from './context.ts'
import { readExists } from '../model/body-fields.ts'
import { closestMatch } from '../problems/closest-match.ts'
import { union } from './union.ts'
import { NOTHING_EXPECTED, type BodyExpectation, type ReplyExpectation } from '../model/request-template.ts'
import { jsonValue, addIssue, strictObject } from './strict-object.ts'

export function replyExpectation(context: SchemaContext): z.ZodType<ReplyExpectation> {
  const short = status.transform((code): ReplyExpectation => ({ ...NOTHING_EXPECTED, status: [code] }))
  const cause = z.enum(FORWARD_CAUSES)
  const forwarded = union<boolean | ForwardCause>([z.boolean(), cause], (value) => {
    if (typeof value === 'boolean') return z.boolean()
    if (FORWARD_CAUSES.some((known) => known === value)) return cause
    const suggestion = typeof value === 'string' ? closestMatch(value, FORWARD_CAUSES) : null
    return { error: `must be true, false, or a cause: ${FORWARD_CAUSES.join(', ')}`, suggestion }
  })
  const statuses = z.array(status).min(1)
  const one = status.transform((code) => [code])
  const full = strictObject({
    status: union<number[]>([one, statuses], (value) => (Array.isArray(value) ? statuses : one))
      .optional()
      .describe('The expected status code, or a list of acceptable status codes. 0 stands for no response.'),
    error: z.string().min(1).optional().describe("Text that one of the response's errors must contain."),
    warning: z.string().min(1).optional().describe("Text that one of the response's warnings must contain."),
    body: z
      .record(z.string().min(1), jsonValue)
      .optional()
      .describe(
        'Maps fields of the body, such as auth.policies, to their expected values, or to {exists: true}. Write `${name}` to insert a saved value.',
      ),
    matches: z
      .record(z.string().min(1), pattern)
      .refine((fields) => Object.keys(fields).length > 0, 'must not be empty: name a field and its pattern')
      .optional()
      .describe(
        'Maps fields of the body to regular expressions that they must match, in the syntax of JavaScript. Saved values are not inserted.',
      ),
    served_by: nodeName(context)
      .optional()
      .describe('The node that must have handled the request, after any forwarding or redirect.'),
    forwarded: forwarded
      .optional()
      .describe(
        'Whether a standby must have forwarded the request: true, false, or the cause of the forwarding, such as `write`.',
      ),
    after: duration.optional().describe('The response must take at least this long.'),
    within: duration
      .optional()
      .describe(
        'The response must take at most this long. In a live run, a slower response makes the verdict UNKNOWN.',
      ),
  }).transform((raw, zod): ReplyExpectation => {
    if (Object.keys(raw).length === 0 && zod.issues.length === 0)
      return addIssue(zod, raw, 'must not be empty: add a status, for example')
    if (raw.after !== undefined && raw.within !== undefined && raw.after > raw.within) {
      return addIssue(zod, raw, '`after` must not be longer than `within`')
    }
    return {
      status: raw.status ?? [],
      error: raw.error ?? null,
      warning: raw.warning ?? null,
      body: [
        ...Object.entries(raw.body ?? {}).map(([path, wanted]) => bodyExpectation(path, wanted)),
        ...Object.entries(raw.matches ?? {}).map(([path, text]): BodyExpectation => ({
          path: path.split('.'),
          is: 'matching',
          pattern: text,
        })),
      ],
      servedBy: raw.served_by ?? null,
      forwarded: raw.forwarded ?? null,
      after: raw.after ?? null,
      within: raw.within ?? null,
    }
  })
  return union([short, full], (value) => {
    if (isMapping(value)) return full
    if (Array.isArray(value)) return { error: 'must be a status or a mapping, such as {status: [200, 412]}' }
    return short
  })
}

const [noResponse, httpStatus] = [z.literal(0), z.int().min(100).max(599)]
const status = union<number>([httpStatus, noResponse], (value) => (value === 0 ? noResponse : httpStatus))

const PATTERN_LENGTH_MAX = 1_000

const pattern: z.ZodType<string> = z
  .string()
  .min(1)
  .max(PATTERN_LENGTH_MAX)
  .transform((text, zod) => {
    try {
      return new RegExp(text).source
    } catch (error) {
      const reason = String(error).split(': ').at(-1)?.toLowerCase()
      return addIssue(zod, text, `"${text}" is not a regular expression (${reason}): use the syntax of JavaScript`)
    }
  })

function bodyExpectation(dotted: string, wanted: JsonValue): BodyExpectation {
  const path = dotted.split('.')
  const exists = readExists(wanted)
  if (exists !== undefined) return { path, is: exists ? 'present' : 'absent' }
  return { path, is: 'equal', to: wanted }
}
