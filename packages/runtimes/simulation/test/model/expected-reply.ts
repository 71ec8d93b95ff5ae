/**
 * The model: what a node must reply, from the log that it has applied and its clock. It uses no code of the node. The
 * order of the checks is Vault's (docs/vault/requests.md#request-order).
 */

import type { VaultRequest } from '@fourtwelve/protocol'
import { find, gate, hasState, type Found, type Moment } from './token-validity.ts'
import { capabilitiesAt, type Capability } from './capabilities.ts'
import { FORWARD, status, type Expected } from './expected.ts'
import { expectedLogin } from './expected-tokens.ts'
import { pathModel, type PathModel } from './expected-paths.ts'
import { hasEntity } from './replayed-state.ts'

const HEALTH = { active: 200, 'performance-standby': 473, standby: 429 } as const

export function expectedReply(moment: Moment, request: VaultRequest): Expected {
  const { role, config } = moment
  const { path, method, index, forward, inconsistent } = request
  if (path === 'sys/health') return status(HEALTH[role])
  const isAhead = !hasState(moment, index)
  if (forward !== '' || inconsistent !== '') {
    if (!config.replication.allow_forwarding_via_header) return status(400)
    if (role !== 'active' && (forward !== '' || isAhead)) return FORWARD
  }
  if (role === 'standby') return FORWARD
  if (method === 'POST' && path.endsWith('/')) return status(400)
  if (isAhead) return status(412)
  if (path.startsWith('auth/userpass/login/')) return expectedLogin(moment, request)
  if (request.token === null) return status(403)
  const rejection = gateReply(moment, request.token)
  return rejection ?? replyToToken(moment, request, find(moment, request.token))
}

/** The reply to a token with a missing index or an invalid MAC; null if the token can be looked up. */
function gateReply(moment: Moment, presented: string): Expected | null {
  switch (gate(moment, presented)) {
    case 'open':
      return null
    case 'forged':
      return status(403)
    case 'ahead':
      return moment.config.replication.allow_forwarding_via_token === 'new_token' && moment.role !== 'active'
        ? FORWARD
        : status(412)
  }
}

function replyToToken(moment: Moment, request: VaultRequest, found: Found): Expected {
  if (found.kind === 'absent') return status(403)
  if (found.kind === 'no-lease') return status(500)
  const { token, lease } = found
  if (token.numUses > 0 && moment.role !== 'active') return FORWARD
  // This use is counted before the other checks. The last one leaves -1.
  const numUses = token.numUses === 1 ? -1 : Math.max(0, token.numUses - 1)
  const model = pathModel(request)
  const named = model?.namesToken === true ? namedToken(request) : ''
  const rejection = named === '' ? null : gateReply(moment, named)
  if (rejection !== null) return rejection
  if (moment.role !== 'active' && token.entityId !== '' && !hasEntity(moment.state, token.entityId)) return FORWARD
  return replyToPath(moment, request, model, { token: { ...token, numUses }, lease, named })
}

function replyToPath(
  moment: Moment,
  request: VaultRequest,
  model: PathModel | null,
  caller: Pick<Extract<Found, { kind: 'alive' }>, 'token' | 'lease'> & { readonly named: string },
): Expected {
  const { path, method } = request
  const policyPath = method === 'LIST' && !path.endsWith('/') ? `${path}/` : path
  const capabilities = capabilitiesAt(moment.state, caller.token.policies, policyPath)
  const needs: Capability =
    method === 'GET'
      ? 'read'
      : method === 'LIST'
        ? 'list'
        : method === 'DELETE'
          ? 'delete'
          : model?.exists?.(moment, request, caller.token) === false
            ? 'create'
            : 'update'
  if (!capabilities.has(needs)) return status(403)
  if (model === null) return status(404)
  if (model.needsSudo === true && !capabilities.has('sudo')) return status(403)
  const allowed = { ...caller, moment, request, sudo: capabilities.has('sudo') }
  const reply = model.reply(allowed)
  if (!model.changes || moment.role === 'active') return reply
  // A standby answers a write itself if it finds nothing to store (docs/vault/requests.md#tried-first).
  const stores = reply.kind !== 'forward' && reply.status < 300 && (model.stores?.(allowed) ?? true)
  return stores || moment.config.switches.standby_writes === 'forwarded' ? FORWARD : reply
}

function namedToken({ body }: VaultRequest): string {
  const named = body.kind === 'json' ? body.value['token'] : undefined
  return typeof named === 'string' ? named : ''
}
