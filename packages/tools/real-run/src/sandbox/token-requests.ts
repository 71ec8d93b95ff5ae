/**
 * Requests below `auth/token/`.
 * Invariant: every service token is below the run's first token or comes from a login, so one revocation or the
 * removal of a mount ends it, even if its response was lost. No token has a policy that the run did not name.
 */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import { Refusal, requireKeys } from './refusal.ts'
import {
  limitTtl,
  movePolicyNames,
  readFlag,
  ROOT,
  type ScenarioRequest,
  type SandboxedRequest,
  type SandboxState,
} from './state.ts'

const CREATION_FIELDS = [
  'policies',
  'type',
  'ttl',
  'explicit_max_ttl',
  'num_uses',
  'renewable',
  'display_name',
  'meta',
  'no_default_policy',
  'no_parent',
]

export function moveTokenRequest(asked: ScenarioRequest, state: SandboxState): SandboxedRequest {
  const { path, request } = asked
  const name = path.slice('auth/token/'.length)
  if (name === 'create' || name === 'create-orphan') return moveCreation(asked, state)
  const [, target] = /^(?:lookup|renew|revoke)(|-self|-accessor)$/.exec(name) ?? []
  if (target === undefined)
    throw new Refusal("below auth/token/, it may only create, look up, renew and revoke the run's own tokens")
  const key = target === '' ? 'token' : 'accessor'
  requireKeys(asked.body, target === '-self' ? ['increment'] : [key, 'increment'])
  const { increment } = asked.body
  const body = increment === undefined ? asked.body : { ...asked.body, increment: limitIncrement(increment, state) }
  if (target === '-self') return { path, body }
  const moved = { path, body: { ...body, [key]: state.credentials.find(key, body[key]) } }
  return key === 'accessor' && request.token === ROOT ? { ...moved, sender: 'user' } : moved
}

/** Caps the increment of a renewal. Zero is kept, because it asks for the token's original TTL. */
const limitIncrement = (increment: JsonValue, { layout }: SandboxState): JsonValue =>
  increment === 0 ? 0 : limitTtl(increment, layout)

function moveCreation(
  { path, namespace, body: written, request, isGiven }: ScenarioRequest,
  state: SandboxState,
): SandboxedRequest {
  const { layout } = state
  const { id, no_parent: _, ...body } = written
  if (id !== undefined && !(isGiven && typeof id === 'string'))
    throw new Refusal('a token with an `id` is known to every reader of the file: remove the `id`')
  if ('period' in body) throw new Refusal('a periodic token needs sudo, which no token of the run has: remove `period`')
  requireKeys(body, CREATION_FIELDS)
  const isOrphan = path.endsWith('orphan') || readFlag(written, 'no_parent')
  if (isOrphan && body['type'] !== 'batch')
    throw new Refusal('an orphan service token would remain if its response were lost: give it a parent')
  const isRoot = request.token === ROOT
  const named = movePolicyNames(body['policies'] ?? null, namespace, layout)
  if (isRoot && named.length === 0)
    throw new Refusal('without `policies` it would create a root token: add policies: [default]')
  // The run's first token holds the policies that it gives away, but it cannot hold one for each job.
  const hasJobPolicy = named.some((name) => layout.isJobPolicy(name))
  if (hasJobPolicy && !(isRoot && isOrphan))
    throw new Refusal('only an orphan batch token from the root token may have a policy with ${session} in its name')
  const hasDefault = !readFlag(body, 'no_default_policy') && !state.withoutDefault.has(request.token ?? '')
  const others = named.filter((name) => name !== layout.defaultPolicy)
  const policies = hasDefault || others.length === 0 ? [...others, layout.defaultPolicy] : others
  const limited: JsonObject = {
    ...body,
    ...(named.length === 0 ? {} : { policies }),
    no_default_policy: true,
    ttl: limitTtl(body['ttl'], layout),
  }
  if (hasJobPolicy) return { path: 'auth/token/create', body: { ...limited, no_parent: true }, sender: 'user' }
  return {
    // For the root token, `create-orphan` is used because, unlike `no_parent`, it needs no sudo.
    path: isOrphan && isRoot ? 'auth/token/create-orphan' : path,
    body: isOrphan && !isRoot ? { ...limited, no_parent: true } : limited,
    ...(isRoot ? { sender: 'parent' } : {}),
    ...(typeof id === 'string' ? { alias: id } : {}),
  }
}
