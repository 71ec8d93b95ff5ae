/** Names what a write changes and what a refused request needs, so that the two can be matched. */

import { NO_TOKEN } from '../log/digest.ts'
import { isKv, isRead, type Operation } from '../log/operation.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { hideIds } from '../log/safe-text.ts'
import { listAccessRules, nameChangedRule } from './access-rules.ts'

/**
 * Identifies what a write changes. It is a number (a hash) for a token, a path or a name, and a string for a whole
 * mount or for all policies.
 */
export type Subject = number | string

const ACCESS_RULES = 'access rules'

const nameMountSetup = ({ namespace, mount }: Operation): Subject => `mounted ${namespace} ${hideIds(mount)}`

/** Lists everything that a refused request may depend on. */
export function listNeeded(log: RequestLog, request: LoggedRequest): readonly Subject[] {
  const { row, token, path, operation, refusal } = request
  const { name, isTokenKnown } = log.detailsAt(row)
  const { namespace, mount, engine } = operation
  const subjects: Subject[] = [path, nameMountSetup(operation)]
  if (token !== NO_TOKEN && (!isTokenKnown || refusal === 'permission denied')) subjects.push(token)
  // A KV secret depends on no other secret. In any other engine, a request may need anything that was written to its
  // mount.
  if (engine === '' || !isKv(operation)) subjects.push(name, `in ${namespace} ${mount}`)
  if (refusal !== 'not found' && refusal !== 'invalid request') subjects.push(ACCESS_RULES)
  return subjects
}

/**
 * Lists what a lagging node may not have applied yet when it refused a request. For example, the list leaves out the
 * request's token if the audit log shows that the node knew that token.
 */
export function listPossiblyMissing(log: RequestLog, request: LoggedRequest): readonly Subject[] {
  const subjects = new Set(listNeeded(log, request))
  // A node that knows a token has applied its login, and no policy applies to a request without a token.
  if (log.detailsAt(request.row).isTokenKnown) subjects.delete(request.token)
  if (request.token === NO_TOKEN) subjects.delete(ACCESS_RULES)
  return [...subjects]
}

/** Lists what a refusal directly depends on, such as the token's policies for a 403. */
export function listDeciding(log: RequestLog, request: LoggedRequest): readonly Subject[] {
  const { row, refusal, path, operation } = request
  if (refusal === 'permission denied') return [nameMountSetup(operation), ...listAccessRules(request)]
  // Outside KV, a write to another path with the same name also counts. For example, `issue/web` needs `roles/web`.
  return [nameMountSetup(operation), path, ...(isKv(operation) ? [] : [log.detailsAt(row).name])]
}

export function listWritten(log: RequestLog, request: LoggedRequest): readonly Subject[] {
  const { row, refusal, operation, issued, wrapping, path, folders } = request
  if (refusal !== null) return []
  const { action, namespace, mount, key, engine } = operation
  const subjects: Subject[] = [issued, wrapping].filter((token) => token !== NO_TOKEN)
  if (isRead(action) || action === 'login' || action === 'renew' || action === 'revoke') return subjects
  subjects.push(path, ...folders, log.detailsAt(row).name, `in ${namespace} ${mount}`)
  // A request below `sys/leases` needs the lease that another mount has issued.
  if (action === 'lease') subjects.push(`in ${namespace} sys`)
  const rule = nameChangedRule(operation)
  if (rule !== null) subjects.push(rule)
  const mounted = mount === 'sys' ? /^(?:mounts\/|(?=auth\/))(.+?)(?:\/tune)?$/.exec(key)?.[1] : undefined
  if (mounted !== undefined) subjects.push(`mounted ${namespace} ${mounted}`)
  else if (engine === 'identity' || (mount === 'sys' && !key.startsWith('wrapping/'))) subjects.push(ACCESS_RULES)
  else if (isKv(operation) && key === 'config') subjects.push(nameMountSetup(operation))
  return subjects
}
