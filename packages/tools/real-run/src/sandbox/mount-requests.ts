/**
 * Requests to the run's own engines and auth methods.
 * Invariant: no field passes that makes the server contact another host, and no login works with a credential that is
 * in the file.
 */

import { getOrCreate, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { parsePublicKey, parseToken } from '@fourtwelve/vault-sdk/formats'
import { randomUUID } from 'node:crypto'
import { isAuthMount, type Mount } from './layout.ts'
import { Refusal, requireKeys } from './refusal.ts'
import {
  movePolicyNames,
  moveRoleId,
  readFlag,
  type ScenarioRequest,
  type SandboxedRequest,
  type SandboxState,
} from './state.ts'

const TOKEN_FIELDS = [
  'policies',
  'token_policies',
  'token_type',
  'token_ttl',
  'token_max_ttl',
  'token_explicit_max_ttl',
  'token_period',
  'token_num_uses',
  'token_no_default_policy',
  'token_bound_cidrs',
  'ttl',
  'max_ttl',
]
const APPROLE_FIELDS = ['role_id', 'bind_secret_id', 'secret_id_ttl', 'secret_id_num_uses', 'secret_id_bound_cidrs']
const JWT_FIELDS = [
  'role_type',
  'user_claim',
  'bound_audiences',
  'bound_subject',
  'bound_claims',
  'bound_claims_type',
  'claim_mappings',
  'clock_skew_leeway',
  'expiration_leeway',
  'not_before_leeway',
]
const KUBERNETES_FIELDS = [
  'bound_service_account_names',
  'bound_service_account_namespaces',
  'audience',
  'alias_name_source',
]
const SCRAMBLED: ReadonlySet<string> = new Set(['password', 'secret_id'])

interface Route {
  readonly path: RegExp
  readonly fields: readonly string[]
  readonly kind?: 'role' | 'login' | 'config'
}

const LIST: Route = { path: /^(?:role|users)\/?$/, fields: [] }
const ROLE = /^role\/[^/]+$/
const JWT_LOGIN: Route = { path: /^login$/, fields: ['role', 'jwt'], kind: 'login' }
const JWT_ROUTES: readonly Route[] = [
  {
    path: /^config$/,
    fields: ['jwt_validation_pubkeys', 'jwt_supported_algs', 'bound_issuer', 'default_role'],
    kind: 'config',
  },
  { path: ROLE, fields: [...TOKEN_FIELDS, ...JWT_FIELDS], kind: 'role' },
  JWT_LOGIN,
]
const AUTH_ROUTES: Readonly<Partial<Record<Mount['type'], readonly Route[]>>> = {
  userpass: [
    { path: /^users\/[^/]+(?:\/policies)?$/, fields: ['password', ...TOKEN_FIELDS], kind: 'role' },
    { path: /^users\/[^/]+\/password$/, fields: ['password'] },
    { path: /^login\/[^/]+$/, fields: ['password'], kind: 'login' },
  ],
  approle: [
    { path: ROLE, fields: [...TOKEN_FIELDS, ...APPROLE_FIELDS], kind: 'role' },
    { path: /^role\/[^/]+\/role-id$/, fields: ['role_id'] },
    {
      path: /^role\/[^/]+\/(?:custom-)?secret-id\/?$/,
      fields: ['secret_id', 'metadata', 'ttl', 'num_uses', 'cidr_list'],
    },
    { path: /^role\/[^/]+\/secret-id(?:-accessor)?\/(?:lookup|destroy)$/, fields: ['secret_id', 'secret_id_accessor'] },
    { path: /^login$/, fields: ['role_id', 'secret_id'], kind: 'login' },
  ],
  jwt: JWT_ROUTES,
  oidc: JWT_ROUTES,
  kubernetes: [
    { path: /^config$/, fields: ['kubernetes_host', 'kubernetes_ca_cert', 'disable_local_ca_jwt'], kind: 'config' },
    { path: ROLE, fields: [...TOKEN_FIELDS, ...KUBERNETES_FIELDS], kind: 'role' },
    JWT_LOGIN,
  ],
}

const TRANSIT_PATH =
  /^(?:keys(?:\/[^/]*(?:\/(?:rotate|config|trim))?)?|(?:encrypt|decrypt|rewrap|sign|verify|hmac|datakey|restore|backup|export)\/.+)$/
/** Matches a managed or external transit key, which is kept in a device or service outside the mount. */
const OUTSIDE_KEY = /"(?:managed|external)[-_]?key\w*":\s*(?!""|null)|"type":\s*"(?:managed|external)/i

export function moveMountRequest(
  asked: ScenarioRequest,
  path: string,
  mount: Mount,
  state: SandboxState,
): SandboxedRequest {
  const rest = path.slice(mount.path.length + 1)
  if (isAuthMount(mount)) return { path, mount, ...moveAuthRequest(asked, rest, mount, state) }
  const { body } = asked
  if (mount.type === 'transit') {
    if (!TRANSIT_PATH.test(rest)) throw new Refusal('of transit, only keys and their uses are allowed')
    if (OUTSIDE_KEY.test(JSON.stringify([body, readBackup(body['backup'])])))
      throw new Refusal('a managed key is outside the mount')
  }
  return { path, mount, body }
}

function readBackup(backup: JsonValue | undefined): unknown {
  try {
    return typeof backup === 'string' ? JSON.parse(Buffer.from(backup, 'base64').toString()) : null
  } catch {
    throw new Refusal('`backup` is not a backup of a key')
  }
}

function moveAuthRequest(
  asked: ScenarioRequest,
  rest: string,
  mount: Mount,
  state: SandboxState,
): Pick<SandboxedRequest, 'body' | 'login'> {
  const route = [LIST, ...(AUTH_ROUTES[mount.type] ?? [])].find(({ path }) => path.test(rest))
  if (route === undefined)
    throw new Refusal(`of ${mount.type}, only roles, users, their credentials and logins are allowed`)
  requireKeys(asked.body, asked.isWrite ? route.fields : [])
  const role = `${mount.path}/${rest.split('/', 2).join('/')}`.toLowerCase()
  if (route.kind === 'role' && asked.request.method === 'DELETE' && rest.split('/').length === 2)
    for (const known of [state.roles, state.roleIds]) known.delete(role)
  if (!asked.isWrite) return { body: {} }
  const body: Record<string, JsonValue> = Object.fromEntries(
    Object.entries(asked.body).map(([key, value]) => [
      key,
      key === 'role_id' ? moveRoleId(value, state) : SCRAMBLED.has(key) ? state.credentials.scramble(value) : value,
    ]),
  )
  if (route.kind !== 'login' && typeof body['role_id'] === 'string') state.roleIds.set(role, body['role_id'])
  if (route.kind === 'role' && mount.type === 'approle') {
    // The role ID is always set, because one that the server generates would lack the run's prefix.
    const id = getOrCreate(state.roleIds, role, () => state.layout.nameAlias(randomUUID()))
    body['role_id'] = id
  }
  if (route.kind === 'role') return { body: moveRole({ ...asked, body }, rest, mount, state) }
  if (route.kind === 'config') return { body: moveConfig(body, mount, state) }
  return route.kind === 'login' ? moveLogin(body, rest, mount, state) : { body }
}

/** Rewrites a role for the sandbox. Its TTLs stay as they are, because the mount limits the TTLs of its tokens. */
function moveRole(
  { body, namespace }: ScenarioRequest,
  rest: string,
  mount: Mount,
  { layout, roles }: SandboxState,
): JsonObject {
  const { policies, token_policies: named = policies, ...others } = body
  const role = `${mount.path}/${rest.split('/', 2).join('/')}`.toLowerCase()
  const keepsPolicies = named === undefined && roles.has(role)
  roles.add(role)
  const implied = readFlag(body, 'token_no_default_policy') ? [] : [layout.defaultPolicy]
  const moved = [...new Set([...movePolicyNames(named ?? null, namespace, layout), ...implied])]
  const claim = others['user_claim']
  const fields =
    mount.type === 'kubernetes'
      ? {
          ...Object.fromEntries(Object.entries(others).filter(([key]) => TOKEN_FIELDS.includes(key))),
          role_type: 'jwt',
          user_claim: 'sub',
          bound_audiences: [POD.aud],
        }
      : typeof claim === 'string' && claim !== ''
        ? { ...others, user_claim: layout.nameAlias(claim) }
        : others
  return {
    ...fields,
    ...(keepsPolicies ? {} : { token_policies: moved }),
    ...(rest.split('/').length > 2 ? {} : { token_no_default_policy: true }),
  }
}

function moveConfig(body: JsonObject, mount: Mount, { credentials, jwtKeys }: SandboxState): JsonObject {
  const own = { jwt_validation_pubkeys: [credentials.publicKey], jwt_supported_algs: ['ES256'] }
  if (mount.type === 'kubernetes') return own
  const given = body['jwt_validation_pubkeys'] ?? []
  const pems: readonly JsonValue[] = Array.isArray(given) ? given : [given]
  jwtKeys.set(
    mount.path,
    pems.flatMap((pem) => (typeof pem === 'string' ? (parsePublicKey(pem) ?? []) : [])),
  )
  return { ...body, ...own }
}

/** Kubernetes auth asks its API server at each login, so JWT auth stands in for it, with these claims. */
const POD = { aud: 'fourtwelve', sub: 'pod' } as const

function moveLogin(
  body: JsonObject,
  rest: string,
  mount: Mount,
  state: SandboxState,
): Pick<SandboxedRequest, 'body' | 'login'> {
  const { credentials, jwtKeys, layout } = state
  const named = (...names: readonly (JsonValue | undefined)[]): Pick<SandboxedRequest, 'login'> => ({
    login: { mount, names: names.filter((name): name is string => typeof name === 'string' && name !== '') },
  })
  if (mount.type === 'userpass') return { body, ...named(rest.slice('login/'.length).toLowerCase()) }
  if (mount.type === 'approle') return { body, ...named(body['role_id']) }
  if (mount.type === 'kubernetes') {
    const now = Math.floor(Date.now() / 1000)
    const sub = layout.nameAlias(POD.sub)
    const claims = { ...POD, sub, iat: now - layout.tokenSeconds, exp: now + layout.tokenSeconds }
    return { body: { ...body, jwt: credentials.sign(claims) }, ...named(sub) }
  }
  const jwt = typeof body['jwt'] === 'string' ? body['jwt'] : ''
  // Each claim gets a prefixed copy for the role's `user_claim`, so that the bound claims can stay unchanged.
  const copies = Object.fromEntries(
    Object.entries(parseToken(jwt)?.claims ?? {}).map(([claim, value]) => [
      layout.nameAlias(claim),
      typeof value === 'string' && value !== '' ? layout.nameAlias(value) : value,
    ]),
  )
  return {
    body: { ...body, jwt: credentials.signAgain(jwt, jwtKeys.get(mount.path) ?? [], copies) },
    ...named(...Object.values(copies)),
  }
}
