/** Compares a refusal with the writes around it, to find out whether the node lacked a secret or a token. */

import { isDeletion } from '../log/operation.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { LATEST } from '../log/versions.ts'
import { CLOSE, LAG_MAX, type RelatedWrites } from './related-writes.ts'
import type { TokenUses } from './token-uses.ts'

interface Sources {
  readonly log: RequestLog
  readonly writes: RelatedWrites
  readonly tokens: TokenUses
}

/** Whether a request correctly got a 404, because its path had been deleted, or was created only later. */
export function isRightlyNotFound(request: LoggedRequest, { writes }: Sources): boolean {
  if (request.refusal !== 'not found') return false
  const { before, after } = writes.findAround(request.path, request.began)
  if (before !== null) return isDeletion(before.operation)
  // The next write counts as the creation, because many engines log a creation as an update. Only a KV version above
  // 1 shows that the secret existed before.
  return after !== null && !isDeletion(after.operation) && !(after.version > 1)
}

/** Whether a request wrongly got a 404, because the active node had already confirmed a write to exactly that path. */
export function lacksSecret(request: LoggedRequest, { writes }: Sources): boolean {
  const { refusal, method, operation, wantedVersion, began, ended, path } = request
  if (refusal !== 'not found' || method === 'list' || wantedVersion !== LATEST) return false
  // Each token has its own cubbyhole, so a write to the same path may have gone to another token's cubbyhole.
  if (operation.engine === 'cubbyhole') return false
  const { before, after } = writes.findAround(path, began)
  if (before === null || before.ended > began || began - before.ended > LAG_MAX) return false
  if (isDeletion(before.operation) || (after !== null && after.began <= ended)) return false
  return before.operation.key === operation.key
}

/**
 * Whether the node that handled a request did not know its token, although that token had been issued at most
 * `CLOSE.timeMax` milliseconds earlier, and nothing suggests that it was revoked or used up.
 */
export function lacksToken(request: LoggedRequest, { log, writes, tokens }: Sources): boolean {
  if (log.detailsAt(request.row).isTokenKnown || tokens.mayBeSpent(request)) return false
  const { before } = writes.findAround(request.token, request.began)
  return before !== null && request.began - before.ended <= CLOSE.timeMax
}
