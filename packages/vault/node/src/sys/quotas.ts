/** Rate limit quotas: `sys/quotas` (docs/vault/system.md#rate-limits). */

import {
  errorOutcome,
  fieldsOf,
  quietly,
  readBool,
  readFloat,
  readSeconds,
  readString,
  readStrings,
  withoutEffect,
} from '@fourtwelve/vault-sdk'
import { put, type Change, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { mountOver, sanitizePath } from '../mounts/mount.ts'
import { namespaceAt } from '../namespaces/namespace.ts'
import type { QuotaConfig, RateLimitQuota } from '../records/quota.ts'
import { settingsOf } from '../records/settings.ts'
import type { NodeState } from '../state/node-state.ts'
import { QUOTA_CONFIG_KEY, QUOTA_PREFIX } from '../storage/keys.ts'

const QUOTA_FIELDS = {
  type: withoutEffect(readString, quietly('the path decides the type, as in Vault')),
  name: readString,
  path: readString,
  role: readString,
  rate: readFloat,
  interval: readSeconds,
  block_interval: readSeconds,
  inheritable: readBool,
} as const
const CONFIG_FIELDS = {
  absolute_rate_limit_exempt_paths: readStrings,
  enable_rate_limit_audit_logging: withoutEffect(readBool, { instead: 'rejected requests are not in the audit log' }),
  enable_rate_limit_response_headers: readBool,
  rate_limit_exempt_paths: readStrings,
} as const

export const QUOTA_PATHS: readonly PathSpec[] = [
  {
    path: 'quotas/config',
    fields: CONFIG_FIELDS,
    operations: {
      read: { on: 'any', handle: ({ turn }) => ({ kind: 'data', data: { ...settingsOf(turn.node).quotaConfig } }) },
      write: { on: 'active', handle: writeConfig },
    },
  },
  {
    path: 'quotas/rate-limit',
    operations: {
      list: { on: 'any', handle: ({ turn }) => ({ kind: 'keys', keys: turn.node.store.list(QUOTA_PREFIX) }) },
    },
  },
  {
    path: 'quotas/rate-limit/:name',
    fields: QUOTA_FIELDS,
    operations: {
      read: { on: 'any', handle: readQuota },
      write: { on: 'active', handle: writeQuota },
      delete: { on: 'active', handle: deleteQuota },
    },
  },
]

/** Replaces the whole configuration, so omitted fields become empty or false. */
function writeConfig(context: RequestContext): Outcome {
  const given = fieldsOf(context.data, CONFIG_FIELDS)
  const config: QuotaConfig = {
    absolute_rate_limit_exempt_paths: given.absolute_rate_limit_exempt_paths ?? [],
    enable_rate_limit_audit_logging: given.enable_rate_limit_audit_logging ?? false,
    enable_rate_limit_response_headers: given.enable_rate_limit_response_headers ?? false,
    rate_limit_exempt_paths: given.rate_limit_exempt_paths ?? [],
  }
  put(context, QUOTA_CONFIG_KEY, config)
  return { kind: 'done' }
}

const keyOf = ({ params }: RequestContext): string => QUOTA_PREFIX + (params['name'] ?? '')

function readQuota(context: RequestContext): Outcome {
  const quota = context.turn.node.store.get<RateLimitQuota>(keyOf(context))
  if (quota === undefined) return { kind: 'missing' }
  const { blockInterval: block_interval, ...shown } = quota
  return { kind: 'data', data: { ...shown, block_interval, role: '', type: 'rate-limit' } }
}

function writeQuota(context: RequestContext): Outcome {
  const { node } = context.turn
  const {
    name = '',
    path: given = '',
    role = '',
    rate = 0,
    interval,
    block_interval,
    inheritable,
  } = fieldsOf(context.data, QUOTA_FIELDS)
  if (rate <= 0) return errorOutcome(400, "'rate' is invalid")
  if (role !== '') return errorOutcome(400, 'quotas for roles are not simulated: omit the role')
  const path = limitedPath(node, given)
  if (path === null) return errorOutcome(400, `invalid mount path "${sanitizePath(given)}"`)
  if (inheritable === false && path === '') return errorOutcome(400, 'all global quotas must be inheritable')
  if (inheritable === true && path !== '' && namespaceAt(node, path) === undefined)
    return errorOutcome(400, 'only namespace quotas can be configured as inheritable')
  const similar = settingsOf(node).quotas.find((quota) => quota.path === path && quota.name !== name)
  if (similar !== undefined)
    return errorOutcome(400, `quota rule with similar properties exists under the name "${similar.name}"`)
  const quota: RateLimitQuota = {
    name,
    path,
    rate,
    interval: interval || 1,
    blockInterval: block_interval ?? 0,
    inheritable: inheritable ?? path === '',
  }
  put(context, keyOf(context), quota)
  return { kind: 'done' }
}

/** Converts a path to the form of `RateLimitQuota.path`. Returns null if it is neither a namespace nor in a mount. */
function limitedPath(node: NodeState, given: string): string | null {
  if (given === '') return ''
  const path = sanitizePath(given)
  const mount = mountOver(node, path)
  if (mount === undefined) return namespaceAt(node, path) === undefined ? null : path
  return path === mount.path ? path : path.slice(0, -1)
}

/** As in Vault, the deletion is written even if there is no such quota, so a standby always forwards it. */
function deleteQuota(context: RequestContext): Outcome {
  put(context, keyOf(context), null)
  return { kind: 'done' }
}

/**
 * Returns the changes that move the quotas of a mount or namespace to a new path, or that delete them if `to` is null.
 */
export const movedQuotas = (node: NodeState, from: string, to: string | null): readonly Change[] =>
  settingsOf(node)
    .quotas.filter(({ path }) => path.startsWith(from))
    .map((quota) => [
      QUOTA_PREFIX + quota.name,
      to === null ? null : { ...quota, path: to + quota.path.slice(from.length) },
    ])
