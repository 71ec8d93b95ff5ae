/** The entries of an audit log, with Vault's keys. Empty values are omitted, as Go does. */

import {
  decodeServiceToken,
  isConsistentToken,
  micros,
  MICROS_PER_SECOND,
  type JsonObject,
  type JsonValue,
  type VaultReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { parseSeconds, rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import { requestedPath, type ResolvedRequest } from '../messages/resolved-request.ts'
import { isAuthMount, pathWithin, type Mount } from '../mounts/mount.ts'
import { namespaceIdOf } from '../namespaces/namespace.ts'
import type { AuditDevice, AuditedHeaders } from '../records/audit-device.ts'
import { settingsOf } from '../records/settings.ts'
import { REVOCATION_PENDING, type TokenEntry } from '../records/token-entry.ts'
import { addressOf } from '../state/node-state.ts'
import type { Turn } from '../state/turn.ts'
import { builtinVersion, isEnterprise } from '../state/version.ts'
import { hashData, hashesOf, hashFields, type Hash } from './hash.ts'

/** Returns the fields that the entries for a request and for its response share, such as `auth` and `request`. */
export function describeRequest(turn: Turn, request: ResolvedRequest, device: AuditDevice): JsonObject {
  const { http, route, audit, operation, given, origin } = request
  const { data, secret, accessor } = hashesOf(turn.crypto, device)
  const token = audit?.token?.entry
  const mount = route?.mount
  const clientAccessor = accessor(token?.accessor ?? '')
  const isAllowed = audit?.isAllowed === true
  const wrapTtl = parseSeconds(http.wrapTtl)
  const own =
    token === undefined
      ? { token_type: 'default' }
      : { client_token: secret(http.token ?? ''), accessor: clientAccessor, ...describeToken(token) }
  const isFromStandby = origin.kind === 'standby' && isEnterprise(turn.node.config)
  return omitZeroValues({
    auth: token === undefined && !isAllowed ? null : omitZeroValues({ ...own, policy_results: { allowed: isAllowed } }),
    forwarded_from: isFromStandby ? findHost(addressOf(turn.node, origin.node).api) : '',
    request: omitZeroValues({
      id: audit?.id ?? '',
      client_id: token?.entityId ?? '',
      operation: operation === 'write' ? (audit?.isCreating === true ? 'create' : 'update') : operation,
      ...describeMount(turn, mount, 'mount_running_version'),
      client_token: secret(findTokenId(http.token ?? '')),
      client_token_accessor: clientAccessor,
      namespace: describeNamespace(turn, mount),
      path: pathWithin(mount?.namespace ?? '', requestedPath(request)),
      request_uri: describeUri(http),
      data: hashData(given, { hash: data, plainKeys: plainKeysOf(mount, 'request'), hashesNumbers: true }),
      remote_address: http.remoteAddress,
      remote_port: http.remotePort ?? 0,
      wrap_ttl: 'value' in wrapTtl ? wrapTtl.value : 0,
      headers: describeHeaders(settingsOf(turn.node).auditedHeaders, http, secret),
    }),
  })
}

const findHost = (url: string): string => url.split('/')[2] ?? url

/**
 * Returns a token's inner id. Vault logs that id in `request` and the whole token in `auth`, so the two hashes differ.
 */
function findTokenId(token: string): string {
  const decoded = isConsistentToken(token) ? decodeServiceToken(token) : token
  return typeof decoded === 'string' ? token : decoded.inner
}

/** Returns the `request_uri`, which is logged only for a request with a query. */
function describeUri({ path, headerNamespace, query }: VaultRequest): string {
  const pairs = Object.entries(query).flatMap(([name, values]) => [values].flat().map((value) => `${name}=${value}`))
  return pairs.length === 0 ? '' : `/v1/${path.slice(headerNamespace.length)}?${pairs.join('&')}`
}

/** Returns the audited headers. Only the few headers that `VaultRequest` carries can be logged. */
function describeHeaders(audited: AuditedHeaders, http: VaultRequest, hash: Hash): JsonObject {
  const known = new Map<string, readonly string[]>([
    ['user-agent', [http.userAgent ?? '']],
    ['x-vault-forward', [http.forward]],
    ['x-vault-inconsistent', [http.inconsistent]],
    ['x-vault-index', http.index],
    ['x-vault-wrap-ttl', [http.wrapTtl]],
  ])
  const logged = Object.entries(audited).map(([name, { hmac }]): [string, readonly string[]] => {
    const values = (known.get(name) ?? []).filter((value) => value !== '')
    return [name, hmac ? values.map(hash) : values]
  })
  return omitZeroValues(Object.fromEntries(logged))
}

const describeToken = (token: TokenEntry): JsonObject => ({
  display_name: token.displayName,
  policies: token.policies,
  token_policies: token.policies,
  metadata: token.meta,
  entity_id: token.entityId,
  remaining_uses: token.numUses === REVOCATION_PENDING ? 1 : token.numUses,
  token_type: token.type,
  token_ttl: token.ttl,
  token_issue_time: rfc3339Nano(micros(token.creationTime - (token.creationTime % MICROS_PER_SECOND))),
})

/**
 * Returns the field `response` of an audit entry, unless the response is empty. For a login, also returns `auth`, which
 * then describes the new token, if any.
 */
export function describeResponse(
  turn: Turn,
  { route, audit }: ResolvedRequest,
  { body }: VaultReply,
  device: AuditDevice,
): JsonObject {
  const { data, secret, accessor } = hashesOf(turn.crypto, device)
  const part = (name: string): JsonObject => (body?.[name] ?? {}) as JsonObject
  const plainKeys = plainKeysOf(route?.mount, 'response')
  const [error] = (body?.['errors'] ?? []) as readonly string[]
  const granted = hashFields(part('auth'), { client_token: secret, accessor })
  const auth = omitZeroValues({
    ...Object.fromEntries(GRANT_KEYS.map((key) => [key, granted[key] ?? null])),
    display_name: audit?.displayName ?? '',
    token_ttl: granted['lease_duration'] ?? 0,
  })
  const content = omitZeroValues({
    auth,
    secret: omitZeroValues({ lease_id: body?.['lease_id'] ?? '' }),
    data: hashData(error === undefined ? part('data') : { error }, { hash: data, plainKeys, hashesNumbers: false }),
    warnings: body?.['warnings'] ?? null,
    wrap_info: omitZeroValues(hashFields(part('wrap_info'), { token: secret, accessor, wrapped_accessor: accessor })),
  })
  if (isEmpty(content)) return {}
  const response = { ...describeMount(turn, route?.mount, 'mount_running_plugin_version'), ...content }
  return audit?.token === null && (!isEmpty(auth) || error !== undefined) ? { auth, response } : { response }
}

/** The keys of a response's `auth` that the log has, too. */
const GRANT_KEYS = `client_token accessor policies token_policies identity_policies metadata entity_id token_type
  num_uses`.split(/\s+/)

function describeMount({ node }: Turn, mount: Mount | undefined, versionKey: string): JsonObject {
  if (mount === undefined) return {}
  const engine = isAuthMount(mount) ? undefined : node.catalog.secret.find(({ type }) => type === mount.type)
  return {
    mount_point: mount.path,
    mount_type: mount.type,
    mount_accessor: mount.accessor,
    mount_class: isAuthMount(mount) ? 'auth' : 'secret',
    [versionKey]: engine?.pluginVersion ?? builtinVersion(node.config),
  }
}

function describeNamespace({ node }: Turn, mount: Mount | undefined): JsonObject {
  const path = mount?.namespace ?? ''
  return path === '' ? { id: 'root' } : { id: namespaceIdOf(node, path), path }
}

/** A mount can name keys whose values are not secret. */
function plainKeysOf(mount: Mount | undefined, side: 'request' | 'response'): readonly string[] {
  const keys = mount?.config?.[`audit_non_hmac_${side}_keys`]
  return Array.isArray(keys) ? (keys as readonly string[]) : []
}

export const omitZeroValues = (fields: JsonObject): JsonObject =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmpty(value)))

const isEmpty = (value: JsonValue): boolean =>
  value === null || value === '' || value === 0 || (typeof value === 'object' && Object.keys(value).length === 0)
