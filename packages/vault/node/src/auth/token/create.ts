/**
 * `auth/token/create`, `create-orphan` and `create/:role_name` (docs/vault/tokens.md#token-create).
 *
 * Invariant: a standby checks everything on its own state, and can seal a batch token itself. For a service token or a
 * new entity it needs the active node, which checks the request again.
 */

import {
  errorOutcome,
  forName,
  quietly,
  readBool,
  readString,
  withoutEffect,
  type ErrorResult,
} from '@fourtwelve/vault-sdk'
import { tokenOf, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { ActiveCall, ActiveResult } from '../../messages/active-call.ts'
import type { Outcome } from '../../messages/outcome.ts'
import type { RequestId } from '../../messages/resolved-request.ts'
import { mountAt, type Mount } from '../../mounts/mount.ts'
import { entityOf, findEntityId, type LoginAlias } from '../../records/entity.ts'
import { isSecondary } from '../../records/replication-role.ts'
import type { TokenEntry } from '../../records/token-entry.ts'
import { admitWrite, OVERLOADED_BY_TOKENS } from '../../state/overload.ts'
import type { Turn } from '../../state/turn.ts'
import { policyKey, tokenKey } from '../../storage/keys.ts'
import { findBySaltedId } from '../../tokens/find-token.ts'
import { grantToken, type GrantedToken } from '../../tokens/mint-token.ts'
import { limitsOf } from '../../tokens/ttl.ts'
import { ensureEntity } from '../login.ts'
import { CREATE_FIELDS } from './create-request.ts'
import { hasUnstoredToken } from './lookup.ts'
import { planToken, type Planned, type TokenPlan } from './plan-token.ts'
import { findTokenRole } from './token-roles.ts'

/** `create-orphan` needs no sudo, because a policy must grant that path separately. */
export const CREATE_PATHS: readonly PathSpec[] = [
  {
    path: 'create',
    fields: CREATE_FIELDS,
    operations: { write: { on: 'shared', handle: (context) => create(context, {}) } },
  },
  {
    path: 'create-orphan',
    fields: {
      ...CREATE_FIELDS,
      no_parent: withoutEffect(readBool, quietly('the token is an orphan anyway, as in Vault')),
    },
    operations: { write: { on: 'shared', handle: (context) => create(context, { orphan: true }) } },
  },
  {
    path: 'create/:role_name',
    fields: {
      ...CREATE_FIELDS,
      role_name: readString,
      no_parent: withoutEffect(readBool, quietly('the role decides, as in Vault')),
    },
    operations: {
      write: { on: 'shared', handle: forName('role_name', (context, role) => create(context, { role }), 'any') },
    },
  },
]

type CreateCall = Extract<ActiveCall, { readonly kind: 'create-token' }>

const NO_PARENT = errorOutcome(400, 'parent token lookup failed: no parent found')

function create(context: RequestContext, { orphan = false, role = '' }: Partial<CreateCall>): Outcome {
  if (hasUnstoredToken(context)) return NO_PARENT
  const { turn, request, mount, path, sudo, data } = context
  const { namespace } = mount
  const parent = tokenOf(context).entry
  const checked = { role, parent: parent.saltedId, namespace, path, orphan, sudo, data }
  const plan = planCall(turn, parent, mount, checked)
  if (plan.kind === 'error') return plan
  const alias = plan.alias === null ? null : aliasOn(mount, plan.alias)
  const entityId = alias === null ? plan.token.entityId : findEntityId(turn.node, alias)
  const isActive = turn.node.role === 'active'
  // Only the primary stores a new entity, and the token stays in this cluster.
  const needsPrimary = entityId === null && isSecondary(turn.node)
  if (isActive && !needsPrimary) {
    const writes = plan.token.type === 'service' || entityId === null
    return writes && !admitWrite(turn) ? OVERLOADED_BY_TOKENS : grantPlanned(turn, request.id, plan, mount)
  }
  if (isActive || plan.token.type === 'service')
    return { kind: 'call-active', call: { kind: 'create-token', ...checked, alias } }
  return entityId === null ? { kind: 'forward' } : grantTo(turn, request.id, plan, entityId)
}

const aliasOn = ({ accessor }: Mount, name: string): LoginAlias => ({ mountAccessor: accessor, name })

/** Creates a planned token. This must run on the active node, because the token's entity may be new. */
function grantPlanned(turn: Turn, request: RequestId, plan: Planned, mount: Mount): GrantedToken | ErrorResult {
  const entityId =
    plan.alias === null ? plan.token.entityId : ensureEntity(turn, request, aliasOn(mount, plan.alias), null)
  return grantTo(turn, request, plan, entityId)
}

function grantTo(
  turn: Turn,
  request: RequestId,
  { alias, token, warnings }: Planned,
  entityId: string,
): GrantedToken | ErrorResult {
  return alias !== null && entityOf(turn.node, entityId)?.disabled === true
    ? errorOutcome(403, 'entity from given entity alias is disabled')
    : grantToken(turn, request, entityId === token.entityId ? token : { ...token, entityId }, warnings)
}

/** Creates a token for a call to the active node, and repeats the checks on that node's own state. */
export function createToken(turn: Turn, request: RequestId, call: CreateCall): ActiveResult {
  const parent = findBySaltedId(turn.node, turn.now, call.parent)
  if (parent.kind !== 'found') return NO_PARENT
  const mount = mountAt(turn.node, `${call.namespace}auth/token/`)
  if (mount === undefined) return errorOutcome(400, 'auth token mount accessor not found')
  const plan = planCall(turn, parent.token.entry, mount, call)
  if (plan.kind === 'error') return plan
  return call.entityId === undefined
    ? grantPlanned(turn, request, plan, mount)
    : grantTo(turn, request, plan, call.entityId)
}

function planCall(
  { node, crypto, now }: Turn,
  parent: TokenEntry,
  mount: Mount,
  { namespace, path, orphan, sudo, data, role: roleName }: Omit<CreateCall, 'kind' | 'alias'>,
): TokenPlan {
  const { store, config } = node
  const role = roleName === '' ? null : findTokenRole(node, namespace, roleName)
  if (role === undefined) return errorOutcome(400, `unknown role ${roleName}`)
  return planToken(parent, data, {
    role,
    path,
    orphan,
    sudo,
    now,
    namespace,
    limits: limitsOf(config, mount),
    policyExists: (name) => name === 'root' || store.has(policyKey(namespace, name)),
    // A token that is being revoked counts, because a new one under its id would be revoked with it.
    idTaken: (id) => store.has(tokenKey(crypto.saltedId(id))),
  })
}
