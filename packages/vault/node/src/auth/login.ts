/**
 * Creates the token of a successful login (docs/vault/auth.md#login). Only the active node stores a service token, also
 * for the clients of standbys. A batch token is sealed on the node that handled the login.
 * Invariant: the token has no parent, belongs to an entity, and is never a root token.
 */

import { goQuote } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  normalizePolicyNames,
  ROOT_POLICY_NAME,
  wrappedErrorOutcome,
  type ErrorResult,
  type Login,
  type TokenParameters,
} from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { ActiveResult, LoginDraft, LoginIdentity } from '../messages/active-call.ts'
import type { Outcome } from '../messages/outcome.ts'
import { NO_REQUEST, type RequestId } from '../messages/resolved-request.ts'
import { mountWithAccessor, nameIn, type Mount } from '../mounts/mount.ts'
import { NON_ASSIGNABLE_POLICIES } from '../policy/built-in-policies.ts'
import {
  createAlias,
  createEntity,
  entityOf,
  findEntityId,
  findOutdatedAlias,
  type Entity,
  type LoginAlias,
  type Metadata,
  type StoredAlias,
} from '../records/entity.ts'
import type { NewToken, TokenType } from '../records/token-entry.ts'
import { forgetFailures } from '../state/forget-failures.ts'
import { write, type Turn } from '../state/turn.ts'
import { aliasKey, entityKey, lockedUserKey } from '../storage/keys.ts'
import { grantToken, grantUnstoredToken, type UnstoredToken } from '../tokens/mint-token.ts'
import { calculateTtl, limitsOf, NEGATIVE_MAX_TTL } from '../tokens/ttl.ts'
import { refreshExternalGroups } from './external-groups.ts'

export function loginOutcome({ turn, mount, path }: RequestContext, login: Login): Outcome {
  const { meta, parameters } = login
  const alias = { mountAccessor: mount.accessor, name: login.alias }
  forgetFailures(turn.node, lockedUserKey(alias.mountAccessor, alias.name))
  const type = loginTokenType(mount, parameters)
  // Examples of display names are `userpass-ann`, `corp-users-ann` and `approle`.
  const displayName = (nameIn('auth', mount).replaceAll('/', '-') + login.displayName).replace(/-$/, '')
  const { groups = null, aliasMetadata: metadata = null } = login
  const limits = limitsOf(turn.node.config, mount)
  return {
    kind: 'login',
    draft: { type, namespace: mount.namespace, path, displayName, meta, parameters, limits, alias, metadata, groups },
  }
}

/**
 * A mount's `token_type` either forces a type, or is a default that the user or role can override
 * (docs/vault/auth.md#login-token-type).
 */
function loginTokenType({ tokenType }: Mount, { type }: TokenParameters): TokenType {
  switch (tokenType) {
    case 'service':
    case 'batch':
      return tokenType
    case 'default-service':
      return type === 'batch' ? 'batch' : 'service'
    case 'default-batch':
      return type === 'service' ? 'service' : 'batch'
  }
}

/** Creates the token of a login on the active node, and stores the user's entity if that is new. */
export const registerLogin = (turn: Turn, request: RequestId, draft: LoginDraft): ActiveResult =>
  rejectPolicies(draft) ??
  rejectMount(turn, draft) ??
  grantLogin(turn, request, draft, draft.entityId ?? refreshIdentity(turn, request, draft))

/** Seals the batch token of a login: nothing is written, so there is no request to name in the log. */
export const sealLogin = (turn: Turn, draft: LoginDraft, entityId: string): ActiveResult =>
  rejectPolicies(draft) ?? grantLogin(turn, NO_REQUEST, draft, entityId)

/** Rejects a login whose user or role has the root policy, or a policy that cannot be assigned. */
function rejectPolicies(draft: LoginDraft): ErrorResult | null {
  const policies = policiesOf(draft)
  if (policies.includes(ROOT_POLICY_NAME)) return errorOutcome(400, 'auth methods cannot create root tokens')
  const reserved = policies.find((name) => NON_ASSIGNABLE_POLICIES.has(name))
  return reserved === undefined ? null : errorOutcome(400, `cannot assign policy "${reserved}"`)
}

const policiesOf = ({ parameters }: LoginDraft): readonly string[] =>
  normalizePolicyNames(parameters.policies, !parameters.noDefaultPolicy)

function grantLogin(turn: Turn, request: RequestId, draft: LoginDraft, entityId: string): ActiveResult {
  const plan = planLogin(turn, draft, entityId)
  return plan.kind === 'error' ? plan : grantToken(turn, request, plan.token, plan.warnings)
}

/**
 * Creates the token of an inline login without storing it. Throws WriteOnStandby if a standby's identity data is
 * outdated.
 */
export function grantInlineLogin(turn: Turn, request: RequestId, draft: LoginDraft): UnstoredToken | ErrorResult {
  const plan = rejectPolicies(draft) ?? planLogin(turn, draft, refreshIdentity(turn, request, draft))
  return plan.kind === 'error' ? plan : grantUnstoredToken(turn, plan.token)
}

interface LoginPlan {
  readonly kind: 'planned'
  readonly token: NewToken
  readonly warnings: readonly string[]
}

function planLogin({ node, now }: Turn, draft: LoginDraft, entityId: string): LoginPlan | ErrorResult {
  if (entityOf(node, entityId)?.disabled === true) return errorOutcome(403, 'permission denied')
  const { type, namespace, path, displayName, meta, parameters, limits } = draft
  const { ttl, period, explicitMaxTtl, maxTtl, numUses } = parameters
  const grant = calculateTtl(limits, { backendTtl: ttl, backendMaxTtl: maxTtl, period, explicitMaxTtl, now })
  if (grant.kind === 'past-max') return errorOutcome(500, NEGATIVE_MAX_TTL)
  const isService = type === 'service'
  const token: NewToken = {
    type,
    namespace,
    customId: null,
    parent: '',
    policies: policiesOf(draft),
    path,
    meta,
    displayName,
    numUses,
    ttl: grant.ttl,
    maxTtl,
    explicitMaxTtl,
    period,
    renewable: isService,
    leased: isService,
    entityId,
    boundCidrs: parameters.boundCidrs,
    role: '',
  }
  return { kind: 'planned', token, warnings: grant.warnings }
}

/** Creates or updates the entity of a login on the active node, so that the caller can then create the token. */
export const ensureIdentity = (turn: Turn, request: RequestId, login: LoginIdentity): ActiveResult =>
  rejectMount(turn, login) ?? { kind: 'entity', entityId: refreshIdentity(turn, request, login) }

/**
 * Rejects a login whose mount is disabled, which a lagging standby may not know yet
 * (docs/vault/auth.md#disabled-mount).
 */
const rejectMount = ({ node }: Turn, { alias: { mountAccessor } }: LoginIdentity): ActiveResult | null =>
  mountWithAccessor(node, mountAccessor) === undefined
    ? wrappedErrorOutcome(500, `invalid mount accessor ${goQuote(mountAccessor)}`)
    : null

/** Creates or updates the entity of a login and its memberships in external groups, and returns the entity's id. */
function refreshIdentity(turn: Turn, request: RequestId, { alias, metadata, groups }: LoginIdentity): string {
  const entityId = ensureEntity(turn, request, alias, metadata)
  if (groups !== null) refreshExternalGroups(turn, request, { entityId, mountAccessor: alias.mountAccessor, groups })
  return entityId
}

/**
 * Returns the id of an alias's entity. The first login writes the entity and the alias, and a later one writes the
 * entity if the metadata differs (docs/vault/auth.md#alias-metadata). On a standby, such a write throws.
 */
export function ensureEntity(turn: Turn, request: RequestId, alias: LoginAlias, metadata: Metadata | null): string {
  const { node, crypto, now } = turn
  const known = findEntityId(node, alias)
  if (known !== null) {
    const entity = entityOf(node, known)
    const outdated = findOutdatedAlias(node, entity, alias, metadata)
    if (entity === undefined || outdated === undefined) return known
    const aliases = entity.aliases.map((one) => (one === outdated ? { ...one, metadata, lastUpdateTime: now } : one))
    write(turn, request, entityKey(entity.id), { ...entity, aliases })
    return known
  }
  const own = { ...createAlias(crypto, now, alias), metadata }
  const namespace = mountWithAccessor(node, alias.mountAccessor)?.namespace ?? ''
  const entity: Entity = { ...createEntity(crypto, now, namespace), aliases: [own] }
  const stored: StoredAlias = { id: own.id, entityId: entity.id }
  write(turn, request, entityKey(entity.id), entity)
  write(turn, request, aliasKey(alias.mountAccessor, alias.name), stored)
  return entity.id
}
