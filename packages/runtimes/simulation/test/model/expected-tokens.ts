/** The model's replies for token paths and logins. */

import type { JsonObject, JsonValue, VaultRequest } from '@fourtwelve/protocol'
import { find, type Found, type Moment } from './token-validity.ts'
import { FORWARD, status, type Expected } from './expected.ts'
import type { AllowedRequest } from './expected-paths.ts'
import { endOf, grantedTtl, secondsOf, timeText, wholeSeconds } from './ttl.ts'
import { entityOfUser, tokenIn, userIn, type StoredLease } from './replayed-state.ts'

type Alive = Pick<Extract<Found, { kind: 'alive' }>, 'token' | 'lease'>

export const expectedLookupSelf = ({ moment, request, token, lease }: AllowedRequest): Expected =>
  status(200, { data: tokenFields(moment, { token, lease }, request.token ?? '') })

/** Also finds a token without remaining uses. */
export function expectedLookup({ moment, named }: AllowedRequest): Expected {
  const found = find(moment, named, true)
  if (found.kind === 'absent') return status(403)
  return found.kind === 'no-lease' ? status(400) : status(200, { data: tokenFields(moment, found, named) })
}

function tokenFields({ now }: Moment, { token, lease }: Alive, presented: string): JsonObject {
  const end = endOf(token, lease)
  return {
    id: presented,
    accessor: token.accessor,
    policies: token.policies,
    num_uses: token.numUses,
    orphan: token.parent === '',
    entity_id: token.entityId,
    type: token.type,
    path: token.path,
    meta: token.meta,
    display_name: token.displayName,
    creation_time: wholeSeconds(token.creationTime),
    creation_ttl: token.ttl,
    explicit_max_ttl: token.explicitMaxTtl,
    ttl: end === null ? 0 : wholeSeconds(end - now),
    expire_time: end === null ? null : timeText(end),
    ...(token.period > 0 ? { period: token.period } : {}),
    ...(lease === null ? {} : leaseFields(lease)),
  }
}

const leaseFields = ({ issueTime, renewable, lastRenewal }: StoredLease): JsonObject => ({
  issue_time: timeText(issueTime),
  renewable,
  ...(lastRenewal === null
    ? {}
    : { last_renewal: timeText(lastRenewal), last_renewal_time: wholeSeconds(lastRenewal) }),
})

/** `auth/token/create` and `create-orphan`. */
export function expectedCreation(
  { moment, request, token: parent, sudo }: AllowedRequest,
  isOrphan: boolean,
): Expected {
  const body = bodyOf(request)
  // Batch tokens and tokens with limited uses cannot have children.
  if (parent.numUses !== 0 || parent.type === 'batch') return status(400)
  const { id } = body
  const isCustom = typeof id === 'string'
  if (isCustom && (!sudo || tokenIn(moment.state, moment.crypto.saltedId(id)) !== null)) return status(400)
  const wanted = body['policies'] as readonly string[]
  if (!sudo && !wanted.every((name) => parent.policies.includes(name))) return status(400)
  if (!sudo && body['period'] !== undefined) return status(400)
  const isBatch = body['type'] === 'batch'
  const ttl = grantedTtl(moment.config, {
    ttl: secondsOf(body['ttl']),
    defaultTtl: 0,
    period: secondsOf(body['period']),
    explicitMax: secondsOf(body['explicit_max_ttl']),
    methodMax: 0,
    age: 0,
  })
  // With `forward`, a standby forwards the whole request instead of a part of it.
  if (!isBatch && moment.role !== 'active' && moment.config.switches.token_create === 'forward') return FORWARD
  const hasDefault = sudo || parent.policies.includes('default')
  return status(200, {
    auth: {
      policies: [...new Set(hasDefault ? [...wanted, 'default'] : wanted)].sort(),
      lease_duration: ttl ?? Number.NaN,
      renewable: !isBatch,
      token_type: isBatch ? 'batch' : 'service',
      orphan: isOrphan,
      entity_id: isOrphan ? '' : parent.entityId,
      num_uses: (body['num_uses'] as number | undefined) ?? 0,
      ...(isCustom ? { client_token: id } : {}),
    },
  })
}

/** The password of every user in every plan. */
const PASSWORD = 'pw'

export function expectedLogin(moment: Moment, request: VaultRequest): Expected {
  const name = request.path.slice(request.path.lastIndexOf('/') + 1)
  const user = userIn(moment.state, name)
  if (user === null || bodyOf(request)['password'] !== PASSWORD) return status(400)
  const { policies, ttl, maxTtl, period, explicitMaxTtl, numUses } = user.token
  const isBatch = (user.token as JsonObject)['type'] === 'batch'
  const entity = entityOfUser(moment.state, name)
  const lease = grantedTtl(moment.config, {
    ttl: 0,
    defaultTtl: ttl,
    period,
    explicitMax: explicitMaxTtl,
    methodMax: maxTtl,
    age: 0,
  })
  return status(200, {
    auth: {
      policies: [...policies, 'default'].sort(),
      lease_duration: lease ?? Number.NaN,
      renewable: !isBatch,
      token_type: isBatch ? 'batch' : 'service',
      orphan: true,
      num_uses: numUses,
      metadata: { username: name },
      ...(entity === null ? {} : { entity_id: entity }),
    },
  })
}

export function expectedRenewal(allowed: AllowedRequest, which: 'own' | 'named'): Expected {
  const { moment, request, token, lease, named } = allowed
  const own: Found = token.numUses < 0 ? { kind: 'absent' } : { kind: 'alive', token, lease }
  const found = which === 'own' ? own : find(moment, named)
  if (found.kind === 'no-lease') return status(500)
  if (found.kind !== 'alive' || found.token.type === 'batch') return status(400)
  const renewed = found.lease
  if (renewed === null || renewed.expireTime === null || !renewed.renewable) return status(400)
  const user = userIn(moment.state, found.token.meta?.['username'] ?? '')?.token
  const ttl = grantedTtl(moment.config, {
    ttl: secondsOf(bodyOf(request)['increment']),
    defaultTtl: user?.ttl ?? renewed.grantedTtl,
    period: user?.period ?? found.token.period,
    explicitMax: found.token.explicitMaxTtl,
    methodMax: user?.maxTtl ?? renewed.maxTtl,
    age: wholeSeconds(moment.now) - wholeSeconds(renewed.issueTime),
  })
  if (ttl === null) return status(500)
  const { policies, parent, entityId } = found.token
  const auth = {
    lease_duration: ttl,
    renewable: true,
    policies,
    num_uses: renewed.numUses,
    orphan: parent === '',
    entity_id: entityId,
  }
  return status(200, { auth })
}

/** A token that does not exist counts as revoked, except for `revoke-orphan`. */
export function expectedRevocation(
  { moment, token, named }: AllowedRequest,
  which: 'own' | 'named' | 'orphan',
): Expected {
  if (which === 'own') return status(token.type === 'batch' ? 400 : 204)
  const found = find(moment, named)
  if (found.kind === 'no-lease') return status(500)
  if (which === 'orphan' && found.kind !== 'alive') return status(400)
  return status(found.kind === 'alive' && found.token.type === 'batch' ? 400 : 204)
}

const bodyOf = ({ body }: VaultRequest): Readonly<Record<string, JsonValue | undefined>> =>
  body.kind === 'json' ? body.value : {}
