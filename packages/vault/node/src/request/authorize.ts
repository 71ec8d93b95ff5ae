/**
 * Checks a token's policies, by this node's own state (docs/vault/auth.md#create-or-update).
 *
 * Invariant: a token without permission gets a 403 instead of a 404, so it cannot find out which paths exist.
 */

import { errorList } from '@fourtwelve/vault-sdk/formats'
import { validateFields } from '@fourtwelve/vault-sdk'
import { rejectAfterLookup, type Decision } from '../messages/outcome.ts'
import { requestedPath } from '../messages/resolved-request.ts'
import { pathWithin } from '../mounts/mount.ts'
import { aclOf } from '../policy/acl-cache.ts'
import { decide, type Acl, type AclOperation } from '../policy/acl.ts'
import type { PresentedToken } from '../records/token-entry.ts'
import type { Turn } from '../state/turn.ts'
import { wrapTtlOf } from '../wrapping/wrap-ttl.ts'
import { isWrappingToken } from '../wrapping/wrapping-token.ts'
import type { RoutedRequest } from './resolve.ts'
import { findSubjectNamespace, findTargetNamespace } from './subject.ts'

/** The result of the policy check. `sudo` says whether the token has that capability on the path. */
export type Permission = { readonly kind: 'granted'; readonly sudo: boolean } | Decision

/** The handler of a path with `ownPolicy` checks policies itself. */
const OWN_POLICY: Permission = { kind: 'granted', sudo: false }
const DENIED: Permission = rejectAfterLookup(403, errorList('permission denied'))

/** `otherAcl` replaces the ACL that the token has on this node. */
export function authorize(turn: Turn, request: RoutedRequest, token: PresentedToken, otherAcl?: Acl): Permission {
  const { route, given, http } = request
  if (route?.spec?.ownPolicy === true || request.operation === 'help') return OWN_POLICY
  const invalid = fieldErrorOfWrite(request)
  if (invalid !== null) return rejectAfterLookup(400, invalid)
  const acl = otherAcl ?? aclOf(turn.node, token.entry)
  const capability = capabilityFor(turn, request, token)
  if (capability === null && !acl.isRoot) return DENIED
  const isUnwrapping = route?.spec?.wrappingToken === true && isWrappingToken(token.entry)
  // A wrapping token works in every namespace, as if the request was sent to the token's own.
  const target = isUnwrapping ? token.entry.namespace : findTargetNamespace(turn, request, token.entry)
  let { allowed, sudo } = decide(acl, capability ?? 'read', movePath(request, target), given, wrapTtlOf(http))
  const owner = findSubjectNamespace(turn, request)
  if (owner !== undefined && owner !== (target ?? route?.mount.namespace)) {
    const there = decide(acl, capability ?? 'read', movePath(request, owner), given, wrapTtlOf(http))
    allowed &&= there.allowed
    sudo &&= there.sudo
  }
  const needsSudo = route?.spec?.sudo === true || route?.spec?.sudo === turn.node.config.dialect
  return allowed && (sudo || !needsSudo) ? { kind: 'granted', sudo } : DENIED
}

/** Returns the full path that the request would have in `namespace`, which defaults to the request's own. */
function movePath(request: RoutedRequest, namespace: string | undefined): string {
  const { route } = request
  const path = requestedPath(request)
  return route === null || namespace === undefined ? path : namespace + pathWithin(route.mount.namespace, path)
}

/**
 * Validates the fields of a write to a path with an existence check, because Vault runs that check before the policies.
 */
const fieldErrorOfWrite = ({ route, operation, data }: RoutedRequest): string | null =>
  operation === 'write' && route?.spec?.exists !== undefined ? validateFields(route.spec.fields ?? {}, data) : null

export const isCreating = (turn: Turn, request: RoutedRequest, token: PresentedToken | null): boolean =>
  token !== null && capabilityFor(turn, request, token) === 'create'

/**
 * Returns the capability that a request needs. A write needs `create` if the path's existence check finds nothing, and
 * `update` otherwise. Returns null for methods such as HEAD and OPTIONS, which only a root token may use
 * (Vault 1.14.8, http/logical.go).
 */
function capabilityFor(turn: Turn, request: RoutedRequest, token: PresentedToken): AclOperation | null {
  const { route, operation, http, data } = request
  switch (operation) {
    case 'write': {
      const exists = route?.spec?.exists
      if (route === null || exists === undefined) return 'update'
      const { mount, params } = route
      const context = { turn, request, mount, path: http.path, params, data, token, sudo: false }
      return exists(context) ? 'update' : 'create'
    }
    case 'unsupported':
      return null
    case 'help':
    case 'bad-list-parameter':
      return 'read'
    case 'read':
    case 'list':
    case 'delete':
    case 'patch':
      return operation
  }
}
