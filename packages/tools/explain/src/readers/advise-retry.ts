/**
 * Decides whether a retry is safe for an error that `explain` has found. The advice is `unknown` if the pasted text
 * does not identify the error well enough.
 */

import { NO_REQUEST, type KnownError, type RetryAdvice } from '../catalog/known-error.ts'
import type { Evidence } from './passage.ts'

interface Found {
  readonly error: KnownError
  readonly evidence: Evidence
  readonly isFromVault: boolean
}

/**
 * The names of the known errors that an HTTP status alone cannot identify, because Vault or its load balancer uses the
 * same status for several errors.
 */
const AMBIGUOUS_STATUSES: ReadonlySet<string> = new Set([
  'internal-error',
  'login-denied',
  'no-response',
  'permission-denied',
  'too-many-requests',
  'unavailable',
])

export function adviseRetry({ error, evidence, isFromVault }: Found): readonly [RetryAdvice, string] {
  if (error.retry[0] === 'none') return error.retry
  if (evidence === 'server-log') return NO_REQUEST
  if (!isFromVault) return ['unknown', 'That depends on who has sent it. Add the URL of the request to the text.']
  const isGuess = evidence === 'status' && AMBIGUOUS_STATUSES.has(error.name)
  return isGuess ? ['unknown', 'The status alone does not tell. Look for the body of the response.'] : error.retry
}
