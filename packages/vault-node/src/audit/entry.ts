/** The entries of an audit log, with Vault's keys. Empty values are omitted, as Go does. */

import type { JsonObject, JsonValue, VaultReply, VaultRequest } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-formats'
import { requestedPath, type ResolvedRequest } from '../messages/resolved-request.ts'
import { isAuthMount, type Mount } from '../mounts/mount.ts'
import { namespaceIdOf } from '../namespaces/namespace.ts'
import type { AuditDevice, AuditedHeaders } from '../records/audit-device.ts'
import { settingsOf } from '../records/settings.ts'
import type { TokenEntry } from '../records/token-entry.ts'
import type { Turn } from '../state/turn.ts'
import { hashData, hashesOf, hashFields, type Hash } from './hash.ts'

/** `auth` and `request`, which both kinds of entries have. */
export function describeRequest(turn: Turn, request: ResolvedRequest, device: AuditDevice): JsonObject {
  const { http, route, audit, operation, given } = request
  const { secret, accessor } = hashesOf(turn.crypto, device)
  const token = audit?.token?.entry
  const mount = route?.mount
  const clientToken = secret(http.token ?? '')
  const clientAccessor = accessor(token?.accessor ?? '')
  return {
    auth:
      token === undefined
        ? { token_type: 'default' }
        : withoutEmpty({ client_token: clientToken, accessor: clientAccessor, ...describeToken(token) }),
    request: withoutEmpty({
      id: audit?.id ?? '',
      client_id: token?.entityId ?? '',
      operation: operation === 'write' ? 'update' : operation,
      ...describeMount(mount),
      client_token: clientToken,
      client_token_accessor: clientAccessor,
      namespace: describeNamespace(turn, mount),
      path: requestedPath(request),
      data: hashData(given, { hash: secret, plainKeys: plainKeysOf(mount, 'request'), hashesNumbers: true }),
      remote_address: http.remoteAddress,
      headers: describeHeaders(settingsOf(turn.node).auditedHeaders, http, secret),
    }),
  }
}

/** A node knows only the headers that it needs. */
function describeHeaders(audited: AuditedHeaders, http: VaultRequest, hash: Hash): JsonObject {
  const known = new Map<string, readonly string[]>([
    ['x-vault-forward', [http.forward]],
    ['x-vault-inconsistent', [http.inconsistent]],
    ['x-vault-index', http.index],
    ['x-vault-wrap-ttl', [http.wrapTtl]],
  ])
  const logged = Object.entries(audited).map(([name, { hmac }]): [string, readonly string[]] => {
    const values = (known.get(name) ?? []).filter((value) => value !== '')
    return [name, hmac ? values.map(hash) : values]
  })
  return withoutEmpty(Object.fromEntries(logged))
}

const describeToken = (token: TokenEntry): JsonObject => ({
  display_name: token.displayName,
  policies: token.policies,
  token_policies: token.policies,
  metadata: token.meta,
  entity_id: token.entityId,
  token_type: token.type,
  token_ttl: token.ttl,
  token_issue_time: rfc3339Nano(token.creationTime),
})

export function describeResponse(
  { crypto }: Turn,
  { route }: ResolvedRequest,
  { body }: VaultReply,
  device: AuditDevice,
): JsonObject {
  const { secret, accessor } = hashesOf(crypto, device)
  const part = (name: string): JsonObject => (body?.[name] ?? {}) as JsonObject
  const plainKeys = plainKeysOf(route?.mount, 'response')
  return withoutEmpty({
    ...describeMount(route?.mount),
    auth: withoutEmpty(hashFields(part('auth'), { client_token: secret, accessor })),
    secret: withoutEmpty({ lease_id: body?.['lease_id'] ?? '' }),
    data: hashData(part('data'), { hash: secret, plainKeys, hashesNumbers: false }),
    warnings: body?.['warnings'] ?? null,
    wrap_info: hashFields(part('wrap_info'), { token: secret, accessor }),
  })
}

const describeMount = (mount: Mount | undefined): JsonObject =>
  mount === undefined
    ? {}
    : {
        mount_point: mount.path,
        mount_type: mount.type,
        mount_accessor: mount.accessor,
        mount_class: isAuthMount(mount) ? 'auth' : 'secret',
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

const withoutEmpty = (fields: JsonObject): JsonObject =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmpty(value)))

const isEmpty = (value: JsonValue): boolean =>
  value === null || value === '' || value === 0 || (typeof value === 'object' && Object.keys(value).length === 0)
