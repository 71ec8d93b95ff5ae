/**
 * How Vault describes a mount, and who may see it: `sys/internal/ui/mounts` (docs/vault/system.md#mount-visibility).
 * Invariant: a mount is visible to a token that may access something in it, or to everybody if its settings say so. A
 * missing mount and a forbidden one give the same response.
 */

import { wholeSeconds, type JsonObject } from '@fourtwelve/protocol'
import { errorOutcome } from '@fourtwelve/vault-sdk'
import { hasUnstoredToken } from '../auth/token/lookup.ts'
import { tokenOf, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { invalidToken, type Outcome } from '../messages/outcome.ts'
import {
  isAuthMount,
  mountOver,
  mountsIn,
  nameIn,
  pathWithin,
  sanitizePath,
  type Mount,
  type MountTable,
} from '../mounts/mount.ts'
import { aclOf } from '../policy/acl-cache.ts'
import { capabilities, type Acl } from '../policy/acl.ts'
import type { WildcardPattern } from '../policy/path-pattern.ts'
import type { Permissions } from '../policy/policy.ts'
import type { NodeState } from '../state/node-state.ts'
import { findToken } from '../tokens/find-token.ts'
import { builtinVersion } from '../state/version.ts'
import { limitsOf } from '../tokens/ttl.ts'

/** Vault shows these settings outside of `config`. */
const SHOWN_OUTSIDE_CONFIG: readonly string[] = ['external_entropy_access', 'seal_wrap']

/** The settings that `config` and `tune` show, with TTLs in seconds. */
export const shownConfig = (mount: Mount, defaultTtl: number, maxTtl: number): JsonObject => ({
  default_lease_ttl: defaultTtl,
  force_no_cache: false,
  max_lease_ttl: maxTtl,
  ...Object.fromEntries(Object.entries(mount.config ?? {}).filter(([name]) => !SHOWN_OUTSIDE_CONFIG.includes(name))),
  ...(isAuthMount(mount) ? { token_type: mount.tokenType } : {}),
})

/**
 * Returns the lockout fields for the top level of `tune`, or for a mount's `user_lockout_config`. There are none until
 * the lockout is tuned.
 */
export const shownLockout = ({ lockout }: Mount): JsonObject =>
  lockout === undefined
    ? {}
    : {
        user_lockout_counter_reset_duration: wholeSeconds(lockout.counterReset),
        user_lockout_disable: lockout.isDisabled,
        user_lockout_duration: wholeSeconds(lockout.duration),
        user_lockout_threshold: lockout.threshold,
      }

const describeConfig = (mount: Mount, defaultTtl: number, maxTtl: number): JsonObject => ({
  ...shownConfig(mount, defaultTtl, maxTtl),
  ...(mount.lockout === undefined ? {} : { user_lockout_config: shownLockout(mount) }),
})

/** A mount's entry in `sys/mounts` and `sys/auth`. Lease TTLs of 0 are the system's. */
export function mountInfo(node: NodeState, mount: Mount): JsonObject {
  const engine = node.catalog.secret.find(({ type }) => type === mount.type)
  const isInCatalog =
    engine === undefined ? node.catalog.auth.some(({ type }) => type === mount.type) : engine.isCore !== true
  const settings = mount.config ?? {}
  return {
    accessor: mount.accessor,
    config: describeConfig(mount, mount.defaultLeaseTtl, mount.maxLeaseTtl),
    ...(isInCatalog ? { deprecation_status: 'supported' } : {}),
    description: mount.description,
    external_entropy_access: settings['external_entropy_access'] ?? false,
    local: mount.local,
    options: mount.options,
    plugin_version: '',
    running_plugin_version: engine?.pluginVersion ?? builtinVersion(node.config),
    running_sha256: '',
    seal_wrap: settings['seal_wrap'] ?? false,
    type: mount.type,
    uuid: mount.uuid,
  }
}

/** Below `sys/internal/ui`, a lease TTL of 0 is replaced by the system's. */
function describeForUi(node: NodeState, mount: Mount): JsonObject {
  const { defaultTtl, maxTtl } = limitsOf(node.config, mount)
  return { ...mountInfo(node, mount), config: describeConfig(mount, defaultTtl, maxTtl) }
}

export const tableInfo = (
  node: NodeState,
  table: MountTable,
  namespace: string,
  only: (mount: Mount) => boolean = () => true,
  describe: (node: NodeState, mount: Mount) => JsonObject = mountInfo,
): JsonObject =>
  Object.fromEntries(
    mountsIn(node, table, namespace)
      .filter(only)
      .map((mount) => [nameIn(table, mount), describe(node, mount)]),
  )

/** Clients use these paths to find out which version of KV is mounted, before they send a request to it. */
export const UI_MOUNTS_PATHS: readonly PathSpec[] = [
  // If the request has a token, the list also includes the mounts that the token may access.
  { path: 'internal/ui/mounts', unauthenticated: true, operations: { read: { on: 'any', handle: readVisible } } },
  {
    path: 'internal/ui/mounts/:path*',
    ownPolicy: true,
    kvPreflight: true,
    operations: { read: { on: 'any', handle: readOne } },
  },
]

const isListed = (mount: Mount): boolean => mount.config?.['listing_visibility'] === 'unauth'

function readVisible(context: RequestContext): Outcome {
  const { node, crypto, now } = context.turn
  const presented = context.request.http.token
  if (presented === null || presented === '') {
    return { kind: 'data', data: { auth: listed(context, 'auth'), secret: listed(context, 'secret') } }
  }
  const found = findToken(node, crypto, now, presented)
  if (found.kind !== 'found') return errorOutcome(403, invalidToken(node.config))
  const acl = aclOf(node, found.token.entry)
  const visible = (mount: Mount): boolean => isListed(mount) || hasMountAccess(acl, mount.path)
  const infoOf = (table: MountTable): JsonObject =>
    tableInfo(node, table, context.mount.namespace, visible, describeForUi)
  return { kind: 'data', data: { auth: infoOf('auth'), secret: infoOf('secret') } }
}

/** Returns the mounts that a client without a token may see. */
const listed = (context: RequestContext, table: MountTable): JsonObject =>
  Object.fromEntries(
    mountsIn(context.turn.node, table, context.mount.namespace)
      .filter(isListed)
      .map((mount) => [
        nameIn(table, mount),
        { description: mount.description, options: mount.options, type: mount.type },
      ]),
  )

function readOne(context: RequestContext): Outcome {
  const { node } = context.turn
  if (hasUnstoredToken(context)) return errorOutcome(403, invalidToken(node.config))
  const path = sanitizePath(context.params['path'] ?? '')
  const { namespace } = context.mount
  const mount = mountOver(node, namespace + path)
  if (mount === undefined || !hasMountAccess(aclOf(node, tokenOf(context).entry), mount.path)) {
    const advice = "please ensure client's policies grant access to path"
    return errorOutcome(403, `preflight capability check returned 403, ${advice} "${path}"`)
  }
  return { kind: 'data', data: { ...describeForUi(node, mount), path: pathWithin(namespace, mount.path) } }
}

/** Whether the token may access anything in the mount. `path` ends in `/`. */
function hasMountAccess(acl: Acl, path: string): boolean {
  if (!capabilities(acl, path).includes('deny')) return true
  for (const [exact, permissions] of acl.exact) {
    if (exact.startsWith(path) && allowsAnything(permissions)) return true
  }
  const rules = [...acl.otherWildcards, ...[...acl.wildcards.values()].flat()]
  return rules.some(({ pattern, permissions }) => reaches(pattern, path) && allowsAnything(permissions))
}

const allowsAnything = ({ capabilities: held }: Permissions): boolean => held.size > 0 && !held.has('deny')

function reaches(pattern: WildcardPattern, path: string): boolean {
  if (pattern.segments === null) return pattern.path.startsWith(path)
  const mount = path.slice(0, -1).split('/')
  if (pattern.segments.length <= mount.length) return false
  return mount.every((segment, at) => pattern.segments?.[at] === '+' || pattern.segments?.[at] === segment)
}
