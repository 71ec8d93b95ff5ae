/** Lists all errors and log lines that `explain` knows, in the order in which they are matched. */

import { AUTH_ERRORS } from './auth-errors.ts'
import { BACKGROUND_EVENTS, REVOCATION_FAILED, ROUTINE_EVENTS } from './background-events.ts'
import { CLUSTER_ERRORS } from './cluster-errors.ts'
import { CONNECTION_ERRORS } from './connection-errors.ts'
import { FORWARDING_ERRORS } from './forwarding-errors.ts'
import { HEALTH_CODES, isMovedByQuery } from './health-codes.ts'
import type { KnownError } from './known-error.ts'
import { LEASE_ERRORS } from './lease-errors.ts'
import { BACKGROUND_WRITE, LOG_EVENTS } from './log-events.ts'
import { OUTAGE_ERRORS, SERVER_CALL_FAILED } from './outage-errors.ts'
import { EVENT_STREAM_FAILED, PROXY_UNAVAILABLE } from './proxy-errors.ts'
import { REQUEST_ERRORS } from './request-errors.ts'
import { STALE_DATA_ERRORS } from './stale-data-errors.ts'

export const KNOWN_ERRORS: readonly KnownError[] = [
  EVENT_STREAM_FAILED,
  ...LOG_EVENTS,
  ...BACKGROUND_EVENTS,
  BACKGROUND_WRITE,
  REVOCATION_FAILED,
  ...REQUEST_ERRORS,
  ...LEASE_ERRORS,
  ...AUTH_ERRORS,
  ...CLUSTER_ERRORS,
  ...HEALTH_CODES,
  ...FORWARDING_ERRORS,
  ...OUTAGE_ERRORS,
  ...CONNECTION_ERRORS,
  ...STALE_DATA_ERRORS,
  PROXY_UNAVAILABLE,
  SERVER_CALL_FAILED,
  ...ROUTINE_EVENTS,
]

/**
 * Returns the known error that explains an HTTP status without a message, or undefined if there is none. A 504 is
 * explained like a 502. `request` is any text that contains the path of the request.
 */
export const findByStatus = (status: number, request: string): KnownError | undefined =>
  KNOWN_ERRORS.find(
    (error) =>
      error.explainsStatus === true &&
      error.status === (status === 504 ? 502 : status) &&
      error.near?.test(request) !== false &&
      !(HEALTH_CODES.includes(error) && isMovedByQuery(status, request)),
  )
