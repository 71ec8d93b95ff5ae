/**
 * `sys/mounts` (secrets engines) and `sys/auth` (auth methods): lists, enables, tunes and disables
 * (docs/vault/system.md#mounts).
 */

import { errorOutcome } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { AUTH_PREFIX, isTokenStore, mountAt, mountOver, sanitizePath, type MountTable } from '../mounts/mount.ts'
import { disableMount, disableNothing, enableMount, MOUNT_FIELDS, PROTECTED_PATHS } from './enable-mount.ts'
import { mountInfo, tableInfo } from './mount-info.ts'
import { readTune, TUNE_FIELDS, writeTune } from './mount-tune.ts'

const tablePath = (path: string, table: MountTable): PathSpec => ({
  path,
  inject: true,
  operations: {
    read: {
      on: 'any',
      handle: ({ turn, mount }) => ({ kind: 'data', data: tableInfo(turn.node, table, mount.namespace) }),
    },
  },
})

/** The name of a mount may have several segments. */
export const MOUNT_PATHS: readonly PathSpec[] = [
  tablePath('mounts', 'secret'),
  {
    path: 'mounts/:path*/tune',
    inject: true,
    fields: TUNE_FIELDS,
    operations: {
      read: { on: 'any', handle: (context) => readTune(context, nameOf(context)) },
      write: { on: 'active', handle: (context) => writeTune(context, nameOf(context)) },
    },
  },
  {
    path: 'mounts/:path*',
    enables: 'secret',
    inject: true,
    fields: MOUNT_FIELDS,
    operations: {
      read: { on: 'any', handle: readMount },
      write: { on: 'active', handle: (context) => enableMount(context, 'secret', nameOf(context)) },
      delete: { on: 'active', handle: deleteMount },
    },
  },
  tablePath('auth', 'auth'),
  {
    path: 'auth/:path*/tune',
    inject: true,
    sudo: true,
    fields: TUNE_FIELDS,
    operations: {
      read: { on: 'any', handle: (context) => readTune(context, AUTH_PREFIX + nameOf(context)) },
      write: { on: 'active', handle: (context) => writeTune(context, AUTH_PREFIX + nameOf(context)) },
    },
  },
  {
    path: 'auth/:path*',
    enables: 'auth',
    inject: true,
    sudo: true,
    fields: MOUNT_FIELDS,
    operations: {
      read: { on: 'any', handle: readAuthMount },
      write: { on: 'active', handle: (context) => enableMount(context, 'auth', nameOf(context)) },
      delete: { on: 'active', handle: deleteAuthMount },
    },
  },
]

const nameOf = (context: RequestContext): string => sanitizePath(context.params['path'] ?? '')

function readMount(context: RequestContext): Outcome {
  const { node } = context.turn
  const mount = mountOver(node, context.mount.namespace + nameOf(context))
  return mount === undefined
    ? errorOutcome(400, `No secret engine mount at ${nameOf(context)}`)
    : { kind: 'data', data: mountInfo(node, mount) }
}

function readAuthMount(context: RequestContext): Outcome {
  const { node } = context.turn
  const mount = mountAt(node, context.mount.namespace + AUTH_PREFIX + nameOf(context))
  return mount === undefined
    ? errorOutcome(400, `No auth engine at ${nameOf(context)}`)
    : { kind: 'data', data: mountInfo(node, mount) }
}

function deleteMount(context: RequestContext): Outcome {
  const path = nameOf(context)
  const mount = mountAt(context.turn.node, context.mount.namespace + path)
  if (mount === undefined) return disableNothing(context, path)
  if (PROTECTED_PATHS.some((start) => path.startsWith(start))) return errorOutcome(400, `cannot unmount "${path}"`)
  // The mount belongs to a child namespace, which has its own mount table.
  if (mount.namespace !== context.mount.namespace) return errorOutcome(400, 'failed to taint entry in mounts table')
  return disableMount(context, mount)
}

function deleteAuthMount(context: RequestContext): Outcome {
  const path = AUTH_PREFIX + nameOf(context)
  const mount = mountAt(context.turn.node, context.mount.namespace + path)
  if (mount === undefined) return disableNothing(context, path)
  if (isTokenStore(mount)) return errorOutcome(400, 'token credential backend cannot be disabled')
  return disableMount(context, mount)
}
