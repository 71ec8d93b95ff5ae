/** Chooses the policies of a new token (Vault 1.14.8, vault/token_store.go). */

import { goQuote, matchesGlob, type Result } from '@fourtwelve/vault-sdk/formats'
import { normalizePolicyNames } from '@fourtwelve/vault-sdk'
import { NON_ASSIGNABLE_POLICIES } from '../../policy/built-in-policies.ts'
import { isRoot, type TokenEntry, type TokenType } from '../../records/token-entry.ts'
import type { CreateRequest } from './create-request.ts'
import type { TokenRole } from './token-roles.ts'

interface PolicyOptions {
  readonly namespace: string
  readonly sudo: boolean
  readonly role: TokenRole | null
}

export function choosePolicies(
  parent: TokenEntry,
  request: CreateRequest,
  type: TokenType,
  { namespace, sudo, role }: PolicyOptions,
): Result<readonly string[]> {
  const wanted =
    role !== null && hasPolicies(role)
      ? policiesByRole(parent, request, role)
      : wantedPolicies(parent, request, namespace, sudo)
  if ('error' in wanted) return wanted
  // `no_default_policy` removes `default` even if the request names it or the parent has it.
  const policies = request.noDefaultPolicy ? wanted.value.filter((name) => name !== 'default') : wanted.value
  const reserved = policies.find((name) => NON_ASSIGNABLE_POLICIES.has(name))
  if (reserved !== undefined) return { error: `cannot assign policy "${reserved}"` }
  if (policies.includes('root')) {
    if (namespace !== parent.namespace) return { error: 'root tokens may not be created from a parent namespace' }
    if (!isRoot(parent)) return { error: 'root tokens may not be created without parent token being root' }
    // A batch token with the root policy could never be revoked.
    if (type === 'batch') return { error: 'batch tokens cannot be root tokens' }
  }
  return { value: policies }
}

function wantedPolicies(
  parent: TokenEntry,
  request: CreateRequest,
  namespace: string,
  sudo: boolean,
): Result<readonly string[]> {
  // The names of the parent's policies would refer to other policies in a child namespace.
  if (namespace !== parent.namespace) return { value: normalizePolicyNames(request.policies, !request.noDefaultPolicy) }
  if (request.policies.length === 0) return { value: normalizePolicyNames(parent.policies, false) }
  if (sudo) return { value: normalizePolicyNames(request.policies, !request.noDefaultPolicy) }
  const held = normalizePolicyNames(parent.policies, false)
  if (!normalizePolicyNames(request.policies, false).every((name) => held.includes(name))) {
    return { error: 'child policies must be subset of parent' }
  }
  return { value: normalizePolicyNames(request.policies, !request.noDefaultPolicy && held.includes('default')) }
}

/** If a role allows or disallows policies, its lists replace the rule that a child has only policies of its parent. */
const hasPolicies = (role: TokenRole): boolean => isLimited(role) || isDisallowing(role)

const isLimited = ({ allowedPolicies, allowedPoliciesGlob }: TokenRole): boolean =>
  allowedPolicies.length > 0 || allowedPoliciesGlob.length > 0

const isDisallowing = ({ disallowedPolicies, disallowedPoliciesGlob }: TokenRole): boolean =>
  disallowedPolicies.length > 0 || disallowedPoliciesGlob.length > 0

function policiesByRole(parent: TokenEntry, request: CreateRequest, role: TokenRole): Result<readonly string[]> {
  const isDisallowed = (name: string): boolean =>
    role.disallowedPolicies.includes(name) || matchesGlob(role.disallowedPoliciesGlob, name)
  const addDefault = !request.noDefaultPolicy && !role.noDefaultPolicy && !isDisallowed('default')
  const given = request.policies.length === 0 ? [] : normalizePolicyNames(request.policies, addDefault)
  const allowed = normalizePolicyNames(role.allowedPolicies, addDefault)
  const isAllowed = (name: string): boolean => allowed.includes(name) || matchesGlob(role.allowedPoliciesGlob, name)
  if (isLimited(role) && !given.every(isAllowed)) {
    const [wanted, names, globs] = [given, allowed, role.allowedPoliciesGlob].map((list) => quoted(list))
    return {
      error: `token policies (${wanted}) must be subset of the role's allowed policies (${names}) or glob policies (${globs})`,
    }
  }
  const byDefault = isLimited(role) ? allowed : normalizePolicyNames(parent.policies, addDefault)
  const policies = given.length === 0 ? byDefault : given
  const disallowed = policies.find(isDisallowed)
  return disallowed === undefined
    ? { value: policies }
    : { error: `token policy ${goQuote(disallowed)} is disallowed by this role` }
}

const quoted = (names: readonly string[]): string => `[${names.map((name) => goQuote(name)).join(' ')}]`
