/**
 * Moves a mount to another path: `sys/remount` (docs/vault/system.md#remount).
 * Invariant: its data and its accessor stay. What it has issued is revoked: tokens and leases name the old path.
 */

import { randomUuid, type JsonObject } from '@fourtwelve/protocol'
import { errorOutcome, fieldsOf, readString } from '@fourtwelve/vault-sdk'
import { putAll, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { AUTH_PREFIX, mountAt, pathWithin, sanitizePath, type Mount, type MountTable } from '../mounts/mount.ts'
import { namespaceOver } from '../namespaces/namespace.ts'
import { canRevoke, createCleanupJob, leasesUnder, TOO_MANY_REVOCATIONS } from '../state/revoke-job.ts'
import { migrationKey, mountKey } from '../storage/keys.ts'
import { startJob } from '../tokens/revoke-tree.ts'
import { pathInUse, PROTECTED_PATHS } from './enable-mount.ts'
import { movedQuotas } from './quotas.ts'

const FIELDS = { from: readString, to: readString } as const

export const REMOUNT_PATHS: readonly PathSpec[] = [
  {
    path: 'remount',
    inject: true,
    sudo: true,
    forwardsUnchecked: 'vault',
    fields: FIELDS,
    operations: { write: { on: 'active', handle: remount } },
  },
  {
    path: 'remount/status/:migration_id',
    forwardsUnchecked: 'vault',
    operations: { read: { on: 'any', handle: readMigration } },
  },
]

/** Stored at `migrationKey(id)`, with the names of the API. */
interface Migration {
  readonly source_mount: string
  readonly target_mount: string
  readonly status: 'success'
}

function remount(context: RequestContext): Outcome {
  const { turn, data, mount: system } = context
  const { node } = turn
  const { from = '', to = '' } = fieldsOf(data, FIELDS)
  const invalid = pathError(from, to)
  if (invalid !== null) return errorOutcome(400, invalid)
  const [oldPath, path] = [system.namespace + sanitizePath(from), system.namespace + sanitizePath(to)]
  const namespace = namespaceOver(node, path)
  const name = pathWithin(namespace, path)
  const forbidden = protectionError(pathWithin(namespaceOver(node, oldPath), oldPath), name)
  if (forbidden !== null) return errorOutcome(400, forbidden)
  const mount = mountAt(node, oldPath)
  if (mount === undefined) return errorOutcome(400, `no matching mount at "${sanitizePath(from)}"`)
  const [table, prefix]: readonly [MountTable, string] = name.startsWith(AUTH_PREFIX)
    ? ['auth', AUTH_PREFIX]
    : ['secret', '']
  const taken = pathInUse(node, table, namespace, name.slice(prefix.length))
  if (taken !== undefined) {
    const shown = pathWithin(system.namespace, namespace) + prefix + taken
    return errorOutcome(400, `path already in use at "${shown}"`)
  }
  return canRevoke(node) ? move(context, mount, { ...mount, namespace, path }) : TOO_MANY_REVOCATIONS
}

function move(context: RequestContext, { path: oldPath }: Mount, moved: Mount): Outcome {
  const { turn, mount: system } = context
  const { node, crypto, now } = turn
  const id = randomUuid(crypto)
  const migration: Migration = {
    source_mount: pathWithin(system.namespace, oldPath),
    target_mount: pathWithin(system.namespace, moved.path),
    status: 'success',
  }
  putAll(context, [
    // The new path is written before the old one is deleted, so that a standby does not mistake the mount for a new
    // one.
    [mountKey(moved.path), moved],
    [mountKey(oldPath), null],
    [migrationKey(id), migration],
    ...movedQuotas(node, oldPath, moved.path),
  ])
  startJob(turn, createCleanupJob([], leasesUnder(node.store, oldPath, now), null))
  return { kind: 'data', data: { migration_id: id }, warnings: [QUEUED] }
}

const QUEUED =
  "Mount move has been queued. Progress will be reported in Vault's server log, tagged with the returned migration_id"

function pathError(from: string, to: string): string | null {
  if (from === '' || to === '') return "both 'from' and 'to' path must be specified as a string"
  if (from !== from.trim()) return "'from' path cannot contain trailing whitespace"
  if (to !== to.trim()) return "'to' path cannot contain trailing whitespace"
  const target = sanitizePath(to)
  const clean = target.replaceAll(/\/{2,}/g, '/')
  return target === clean ? null : `invalid destination mount: path '${target}' does not match cleaned path '${clean}'`
}

/** The token store and Vault's own mounts stay where they are. */
function protectionError(source: string, target: string): string | null {
  if (source.startsWith(AUTH_PREFIX)) {
    if (!target.startsWith(AUTH_PREFIX)) return `cannot remount auth mount to non-auth mount "${target}"`
    if (source.startsWith(TOKEN_STORE)) return `cannot remount "${source}"`
    return target.startsWith(TOKEN_STORE) ? `cannot remount to destination "${target}"` : null
  }
  const path = PROTECTED_PATHS.find((one) => source.startsWith(one) || target.startsWith(one))
  if (path === undefined) return null
  return source.startsWith(path) ? `cannot remount "${source}"` : `cannot remount to destination ${target}`
}

const TOKEN_STORE = `${AUTH_PREFIX}token/`

function readMigration({ turn, params }: RequestContext): Outcome {
  const id = params['migration_id'] ?? ''
  const info = turn.node.store.get<Migration & JsonObject>(migrationKey(id))
  return info === undefined ? { kind: 'missing' } : { kind: 'data', data: { migration_id: id, migration_info: info } }
}
