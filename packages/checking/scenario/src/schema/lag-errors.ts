/**
 * Defines the scenario keys for what a real cluster's audit logs show: `lag_errors` lists the errors that lag has
 * caused, and `unsimulated_reads` lists reads that lag may have made stale.
 */

import { z } from 'zod'
import type { LoggedLagError, UnsimulatedRead } from '../model/scenario.ts'
import { duration } from './durations.ts'
import { identifier } from './names.ts'
import { strictObject } from './strict-object.ts'

/** A scenario file may list at most this many kinds of requests under each of these keys. */
export const LAG_ERRORS_MAX = 100
const REQUEST_LENGTH_MAX = 1_000

const request = z
  .string()
  .max(REQUEST_LENGTH_MAX)
  .regex(/^(?:GET|LIST|POST|PUT|PATCH|DELETE) [^\s\p{C}]+$/u, 'must be a method and a path, such as "GET pki/cert/*"')

const ownWrite = z
  .boolean()
  .optional()
  .describe('True if one program sent both the write and this request, and got an index for the write.')

const simulatedRequests = z
  .array(
    strictObject({
      client: identifier.describe('A client of this file.'),
      request: request.describe('The method and the path, as written in its flow.'),
      after: request.optional().describe('The request of a flow that stands for the change before it.'),
      writer: identifier.optional().describe('The client that hands that change over. Default: the job itself.'),
    }),
  )
  .max(LAG_ERRORS_MAX)
  .optional()

const lagError: z.ZodType<LoggedLagError> = strictObject({
  client: identifier.describe('The client or role that got the errors.'),
  request: request.describe('The method and the path in the log, with * for a part that varies.'),
  errors: z.int().min(1).describe('The requests that failed because of lag.'),
  retried: z.int().min(0).optional().describe('The errors that the client retried with success. Default: 0.'),
  requests: z.int().min(1).describe('All such requests in the log.'),
  certain: z.boolean().optional().describe('False if the log does not prove that lag is the cause. Default: true.'),
  silent: z
    .boolean()
    .optional()
    .describe('True if standbys accepted these requests, but may have lost them or returned stale data.'),
  own_write: ownWrite,
  after: request.optional().describe('For silent requests: the method and the path of the change before them.'),
  pause: duration.optional().describe('For silent requests: the shortest time since that change.'),
  simulated_as: simulatedRequests.describe(
    'The requests of flows that stand for it. Default: those of `client` that match `request`.',
  ),
})
  .refine(({ errors, retried = 0 }) => retried <= errors, 'retried must not exceed errors')
  .refine(({ errors, requests }) => errors <= requests, 'errors must not exceed requests')
  .refine(({ silent, pause }) => silent === true || pause === undefined, 'pause needs silent: true')
  .transform(
    ({ certain = true, silent = false, own_write: isOwnWrite = false, simulated_as: simulatedAs, ...counts }) => ({
      ...counts,
      isCertain: certain,
      isSilent: silent,
      isOwnWrite,
      simulatedAs: simulatedAs ?? [{ client: counts.client, request: counts.request }],
    }),
  )

export const lagErrors: z.ZodType<readonly LoggedLagError[]> = z.array(lagError).max(LAG_ERRORS_MAX)

export const unsimulatedReads: z.ZodType<readonly UnsimulatedRead[]> = z
  .array(
    strictObject({
      client: identifier.describe('The client or role that sent the reads.'),
      request: request.describe('The method and the path of the read, with * for a part that varies.'),
      after: request.describe('The method and the path of the change before the read.'),
      pause: duration.describe('The shortest time between the change and the read.'),
      own_write: ownWrite,
      simulated_as: simulatedRequests.describe('The requests of flows that may stand for it, which compare checks.'),
    }).transform(({ own_write: isOwnWrite = false, simulated_as: simulatedAs, ...read }) => ({
      ...read,
      isOwnWrite,
      ...(simulatedAs === undefined ? {} : { simulatedAs }),
    })),
  )
  .max(LAG_ERRORS_MAX)
