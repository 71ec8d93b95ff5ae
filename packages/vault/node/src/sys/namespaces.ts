/**
 * `sys/namespaces`: creates, lists and deletes the namespaces directly below the one of the request
 * (docs/vault/system.md#namespaces).
 * Invariant: a deleted namespace is unreachable from the response on. The deletion of its contents may take longer.
 */

import { randomBase62, type JsonObject } from '@fourtwelve/protocol'
import { weakStringMap } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  quietly,
  readMap,
  readString,
  ROOT_POLICY_NAME,
  withoutEffect,
} from '@fourtwelve/vault-sdk'
import { put, putAll, type Change, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { listWithInfo, type Outcome } from '../messages/outcome.ts'
import { defaultMounts } from '../mounts/default-mounts.ts'
import { allMounts, sanitizePath } from '../mounts/mount.ts'
import { allNamespaces, namespaceAt, namespacesBelow, type Namespace } from '../namespaces/namespace.ts'
import { BUILT_IN_POLICIES } from '../policy/built-in-policies.ts'
import { entitiesIn } from '../records/entity.ts'
import { groupIndex } from '../records/group.ts'
import { canRevoke, createCleanupJob, leasesUnder, TOO_MANY_REVOCATIONS } from '../state/revoke-job.ts'
import {
  aliasPrefix,
  entityKey,
  groupKey,
  mountKey,
  mountPrefix,
  namespaceKey,
  namespacePrefix,
  policyKey,
} from '../storage/keys.ts'
import { startJob } from '../tokens/revoke-tree.ts'
import { onEnterprise } from './enterprise.ts'
import { movedQuotas } from './quotas.ts'

const FIELDS = {
  path: withoutEffect(readString, quietly('the URL names the namespace')),
  custom_metadata: readMap,
} as const

export const NAMESPACES_PATHS: readonly PathSpec[] = [
  { path: 'namespaces', operations: { list: { on: 'any', handle: withNamespaces(list) } } },
  {
    path: 'namespaces/:name*',
    except: /^namespaces\/api-lock\//,
    fields: FIELDS,
    operations: {
      read: { on: 'any', handle: withNamespaces(forNamespace(read)) },
      write: { on: 'active', handle: withNamespaces(forNamespace(create)) },
      patch: { on: 'active', handle: withNamespaces(forNamespace(patch)) },
      delete: { on: 'active', handle: withNamespaces(forNamespace(remove)) },
    },
  },
]

/** Vault rejects these names for a namespace, because it uses them itself. */
const RESERVED_NAMES: ReadonlySet<string> = new Set(['root', 'sys', 'audit', 'auth', 'cubbyhole', 'identity'])

/** Passes on the whole path of the namespace that the request names, after Vault's checks of the name. */
function forNamespace(
  handle: (context: RequestContext, path: string) => Outcome,
): (context: RequestContext) => Outcome {
  return (context) => {
    const name = sanitizePath(context.params['name'] ?? '').slice(0, -1)
    if (name.includes('/')) return errorOutcome(400, '"/" is not allowed in namespace names')
    if (RESERVED_NAMES.has(name))
      return errorOutcome(400, `"${name}" is a reserved path and cannot be used as a namespace`)
    return handle(context, `${context.mount.namespace}${name}/`)
  }
}

const infoOf = ({ id, path, customMetadata }: Namespace): JsonObject => ({ custom_metadata: customMetadata, id, path })

function list({ turn: { node }, mount }: RequestContext): Outcome {
  const rows = namespacesBelow(node, mount.namespace).flatMap((key) => {
    const namespace = namespaceAt(node, mount.namespace + key)
    return namespace === undefined ? [] : { key, info: infoOf(namespace) }
  })
  return listWithInfo(rows)
}

function read({ turn: { node } }: RequestContext, path: string): Outcome {
  const namespace = namespaceAt(node, path)
  return namespace === undefined ? { kind: 'missing' } : { kind: 'data', data: infoOf(namespace) }
}

/** Creates a namespace. If it already exists, only its metadata changes. */
function create(context: RequestContext, path: string): Outcome {
  const { node, crypto } = context.turn
  const given = fieldsOf(context.data, FIELDS)
  const metadata = weakStringMap('custom_metadata', given.custom_metadata ?? {})
  if ('error' in metadata) return errorOutcome(400, metadata.error)
  const customMetadata = metadata.value
  const existing = namespaceAt(node, path)
  if (existing !== undefined) return store(context, { ...existing, customMetadata })
  const conflict = allMounts(node).find((mount) => path.startsWith(mount.path) || mount.path.startsWith(path))
  if (conflict !== undefined) return errorOutcome(400, `new namespace conflicts with existing mount: ${conflict.path}`)
  const namespace: Namespace = { id: newId(context), path, customMetadata }
  const policies = BUILT_IN_POLICIES.filter(({ name }) => name !== ROOT_POLICY_NAME)
  putAll(context, [
    ...defaultMounts(crypto, path, false).map((mount): Change => [mountKey(mount.path), mount]),
    ...policies.map((policy): Change => [policyKey(path, policy.name), policy]),
    [namespaceKey(namespace.id), namespace],
  ])
  return { kind: 'data', data: infoOf(namespace) }
}

const ID_LENGTH = 5

/** Draws random ids until one is unused, because ids this short can collide. */
function newId(context: RequestContext): string {
  const { node, crypto } = context.turn
  const taken = new Set(allNamespaces(node).map(({ id }) => id))
  let id = randomBase62(crypto, ID_LENGTH)
  while (taken.has(id)) id = randomBase62(crypto, ID_LENGTH)
  return id
}

function patch(context: RequestContext, path: string): Outcome {
  const existing = namespaceAt(context.turn.node, path)
  if (existing === undefined) return { kind: 'missing' }
  const given = fieldsOf(context.data, FIELDS)
  // The metadata is collected in a Map, because an object would drop the name `__proto__`.
  const customMetadata = new Map(Object.entries(existing.customMetadata))
  for (const [key, value] of Object.entries(given.custom_metadata ?? {})) {
    if (value === null) customMetadata.delete(key)
    else if (typeof value === 'string') customMetadata.set(key, value)
    else return errorOutcome(400, 'custom_metadata values must be strings')
  }
  return store(context, { ...existing, customMetadata: Object.fromEntries(customMetadata) })
}

function store(context: RequestContext, namespace: Namespace): Outcome {
  put(context, namespaceKey(namespace.id), namespace)
  return { kind: 'data', data: infoOf(namespace) }
}

/** Vault responds first and deletes later. */
function remove(context: RequestContext, path: string): Outcome {
  const { turn } = context
  const { node, now } = turn
  const namespace = namespaceAt(node, path)
  if (namespace === undefined) return { kind: 'done', warnings: ['requested namespace does not exist'] }
  if (namespacesBelow(node, path).length > 0)
    return errorOutcome(400, `cannot delete namespace "${path}": it contains child namespaces`)
  if (!canRevoke(node)) return TOO_MANY_REVOCATIONS
  const mounts = allMounts(node).filter((mount) => mount.namespace === path)
  const groups = groupIndex(node).all.filter((group) => group.namespace === path)
  const deleted = [
    ...mounts.map((mount) => mountKey(mount.path)),
    ...entitiesIn(node, path).map(({ id }) => entityKey(id)),
    ...groups.map(({ id }) => groupKey(id)),
    namespaceKey(namespace.id),
  ]
  putAll(context, [...deleted.map((key): Change => [key, null]), ...movedQuotas(node, path, null)])
  const ofMounts = mounts.flatMap((mount) => [mountPrefix(mount), aliasPrefix(mount.accessor)])
  const prefixes = [namespacePrefix(path), ...ofMounts]
  startJob(turn, createCleanupJob(prefixes, leasesUnder(node.store, path, now), null))
  // OpenBao's command line prints that the namespace does not exist if there is no status.
  return { kind: 'data', data: { status: 'in-progress' }, warnings: [DELETION_QUEUED] }
}

const DELETION_QUEUED =
  "Namespace deletion has been queued. Progress will be reported in debug-level logs in Vault's server log."

/** OpenBao has namespaces, too, but Vault's Community edition has not. */
function withNamespaces(handle: (context: RequestContext) => Outcome): (context: RequestContext) => Outcome {
  return (context) => (context.turn.node.config.dialect === 'openbao' ? handle : onEnterprise(handle))(context)
}
