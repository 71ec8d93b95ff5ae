/**
 * The few requests below `sys/` and `identity/` that a scenario may send. Most need the user's token, because a token
 * of the run that could write a policy could give itself everything.
 */

import { isJsonObject, type JsonObject } from '@fourtwelve/protocol'
import { AUTH_TYPES, isAuthMount, systemPathOf, type Layout, type Mount } from './layout.ts'
import { movePolicy } from './policy-text.ts'
import {
  limitTtl,
  movePolicyNames,
  moveRoleId,
  ROOT,
  type ScenarioRequest,
  type SandboxedRequest,
  type SandboxState,
} from './state.ts'
import { Refusal, requireKeys } from './refusal.ts'

/** Matches the status endpoints, which exist only in the root namespace. */
export const STATUS_PATH: RegExp = /^sys\/(?:health|leader|seal-status)$/
const TTL_FIELDS = ['default_lease_ttl', 'max_lease_ttl']
const TUNING_FIELDS = [...TTL_FIELDS, 'token_type', 'description', 'user_lockout_config']

export function moveSystemRequest(asked: ScenarioRequest, state: SandboxState): SandboxedRequest {
  const { path, namespace, body, request } = asked
  const { layout } = state
  const below = (start: RegExp): string | null => (start.test(path) ? path.replace(start, '') : null)
  const checked = below(/^sys\/internal\/ui\/mounts\//)
  if (request.method === 'GET' && STATUS_PATH.test(path)) return { path, body: {} }
  if (request.method === 'GET' && checked !== null) {
    const moved = layout.move({ namespace, path: checked })
    if (layout.findMount(moved) !== null) return { path: `sys/internal/ui/mounts/${moved}`, body: {} }
  }
  if (/^sys\/wrapping\/(?:wrap|lookup|unwrap)$/.test(path)) return moveWrappingRequest(asked, state)
  const policy = below(/^sys\/(?:policies\/acl|policy)\//)
  const mount = below(/^sys\/(?:mounts\/(?!auth\/)|(?=auth\/))/)
  const entity = below(/^identity\/entity\/id\//)
  const [, accessor, alias] = /^sys\/locked-users\/([^/]+)\/unlock\/([^/]+)$/.exec(path) ?? []
  if (policy === null && mount === null && entity === null && alias === undefined)
    throw new Refusal("it is outside the run's own mounts, policies and tokens")
  if (request.token !== ROOT) throw new Refusal('only the root token of the scenario may send it')
  if (policy !== null) return { ...movePolicyRequest(asked, policy, state), sender: 'user' }
  if (mount !== null) return { ...moveMounting(asked, mount.replace(/\/$/, ''), layout), sender: 'user' }
  if (entity !== null) return { ...moveEntityRequest(asked, entity, state), sender: 'user' }
  requireKeys(body, [])
  const real = state.credentials.find('mount-accessor', accessor)
  const name = real.includes('approle') ? moveRoleId(alias ?? '', state) : layout.nameAlias(alias ?? '')
  return { path: `sys/locked-users/${real}/unlock/${name}`, body, sender: 'user' }
}

/** A request can open only a wrapping token that the run has received, and so only a response to the run. */
function moveWrappingRequest(
  { path, body, request }: ScenarioRequest,
  { credentials }: SandboxState,
): SandboxedRequest {
  if (request.token === null) throw new Refusal('it has no token, so a proxy could add its own: name a token')
  if (path.endsWith('/wrap')) return { path, body }
  requireKeys(body, ['token'])
  const { token: named } = body
  const moved = { path, body: named === undefined ? {} : { token: credentials.find('token', named) } }
  return path.endsWith('/unwrap') ? { ...moved, unwraps: typeof named === 'string' ? named : request.token } : moved
}

function movePolicyRequest(
  { namespace, body, isWrite }: ScenarioRequest,
  name: string,
  state: SandboxState,
): SandboxedRequest {
  const { layout } = state
  const policy = layout.addPolicy(namespace, name, layout.policies)
  const path = `sys/policies/acl/${policy}`
  requireKeys(body, isWrite ? ['policy'] : [])
  if (!isWrite) return { path, body }
  const text = body['policy']
  if (typeof text !== 'string') throw new Refusal('`policy` must be the text of a policy')
  const moved = movePolicy(text, namespace, layout)
  state.policyTexts.set(moved, text)
  return { path, body: { policy: moved }, creates: { policy } }
}

function moveMounting(
  { namespace, body, isWrite, request }: ScenarioRequest,
  path: string,
  layout: Layout,
): SandboxedRequest {
  if (isWrite && !path.endsWith('/tune'))
    return enable(layout.addMount({ namespace, path }, readType(path, body)), body, layout)
  const moved = layout.move({ namespace, path: path.replace(/\/tune$/, '') })
  const mount = layout.findMount(moved)
  if (mount?.path !== moved) throw new Refusal('the scenario has no such mount')
  if (request.method === 'DELETE' && isAuthMount(mount))
    throw new Refusal('an auth method must stay until the end, so that the run can find the entities of its logins')
  requireKeys(body, isWrite ? TUNING_FIELDS : [])
  const limited = TTL_FIELDS.flatMap((key) => (key in body ? [[key, limitTtl(body[key], layout)] as const] : []))
  const end = path.endsWith('/tune') ? '/tune' : ''
  return { path: systemPathOf(mount) + end, body: { ...body, ...Object.fromEntries(limited) }, mount }
}

function readType(path: string, { type, options }: JsonObject): Mount['type'] {
  const isSecondVersion = isJsonObject(options) && [2, '2'].some((version) => version === options['version'])
  const engines = new Map<unknown, Mount['type']>([
    ['kv', isSecondVersion ? 'kv2' : 'kv1'],
    ['kv-v2', 'kv2'],
    ['transit', 'transit'],
  ])
  const found = path.startsWith('auth/') ? AUTH_TYPES.find((known) => known === type) : engines.get(type)
  if (found !== undefined) return found
  throw new Refusal(
    type === 'database'
      ? 'the database engine would make the server contact another host: remove it, and the requests to it'
      : `only these can be mounted: kv, kv-v2, transit, ${AUTH_TYPES.join(', ')}`,
  )
}

export function enable(mount: Mount, body: JsonObject, layout: Layout): SandboxedRequest {
  requireKeys(body, ['type', 'description', 'options', 'config'])
  const { options = {}, config = {} } = body
  if (!isJsonObject(options) || !isJsonObject(config)) throw new Refusal('`options` and `config` must be mappings')
  requireKeys(options, ['version'], 'option')
  requireKeys(config, TUNING_FIELDS)
  const max = limitTtl(config['max_lease_ttl'], layout)
  const ttls = { default_lease_ttl: limitTtl(config['default_lease_ttl'] ?? max, layout), max_lease_ttl: max }
  const kind =
    mount.type === 'kv1' || mount.type === 'kv2'
      ? { type: 'kv', options: { version: mount.type.slice(-1) } }
      : { type: mount.type === 'kubernetes' ? 'jwt' : mount.type }
  const description = body['description'] ?? 'Temporary: fourtwelve run --against removes it'
  return {
    path: systemPathOf(mount),
    body: { ...kind, description, config: isAuthMount(mount) ? { ...config, ...ttls } : config },
    mount,
    creates: { mount },
  }
}

function moveEntityRequest(
  { namespace, body, request }: ScenarioRequest,
  alias: string,
  { credentials, layout }: SandboxState,
): SandboxedRequest {
  if (request.method === 'DELETE') throw new Refusal('an entity must stay until the end: disable it')
  requireKeys(body, ['policies', 'disabled', 'metadata'])
  const { policies } = body
  return {
    path: `identity/entity/id/${credentials.find('entity', alias)}`,
    body: policies === undefined ? body : { ...body, policies: movePolicyNames(policies, namespace, layout) },
  }
}
