/** From the path of a request to its mount and its spec. Within a mount, a path without parameters comes first. */

import { tokenStore } from '../auth/token/token-store.ts'
import { identity } from '../identity/identity.ts'
import type { NodeState } from '../node-state.ts'
import { cubbyhole } from '../secrets/cubbyhole.ts'
import { NODE_LOCAL_PATHS, namespaceSystem, system } from '../sys/system.ts'
import { AUTH_METHODS, SECRETS_ENGINES } from './catalog.ts'
import { NAMESPACE_TYPE_PREFIX } from './default-mounts.ts'
import { longestFirst, mountOver, type Mount } from './mount.ts'
import type { PathSpec } from './path-spec.ts'
import { matchPath } from './path-table.ts'
import type { Backend } from './plugin.ts'

export const BACKENDS: ReadonlyMap<string, Backend> = new Map([
  ...[tokenStore, cubbyhole, identity, system, ...SECRETS_ENGINES, ...AUTH_METHODS].map(
    (one) => [one.type, one] as const,
  ),
  ...[tokenStore, cubbyhole, identity, namespaceSystem].map((one) => [NAMESPACE_TYPE_PREFIX + one.type, one] as const),
])

/** The mount of the paths that a node answers about itself, even if its store is empty. */
const SYS: Mount = {
  namespace: '',
  path: 'sys/',
  type: 'system',
  accessor: '',
  uuid: '',
  description: '',
  options: null,
  defaultLeaseTtl: 0,
  maxLeaseTtl: 0,
  local: true,
  tokenType: 'default-service',
}

export interface Route {
  readonly mount: Mount
  /** Null when the mount has no such path. */
  readonly spec: PathSpec | null
  readonly params: Readonly<Record<string, string>>
}

/** Relative to the mount, sorted. */
export function pathsBelow(mount: Mount): readonly string[] {
  const table = BACKENDS.get(mount.type)?.paths(mount)
  if (table === undefined) return []
  return [...table.fixed.keys(), ...table.patterns.map(({ spec }) => spec.path)].toSorted()
}

/** Paths whose routes are kept. Clients use the same few, and each request is routed several times. */
const ROUTES_KEPT = 1024
/** By the mounts that they were found in. A node with other mounts has another list of them. */
const routesOf = new WeakMap<readonly Mount[], Map<string, Route | null>>()

/** Null when nothing is mounted there. */
export function route(node: NodeState, path: string, isList = false): Route | null {
  if (isList) return findRoute(node, path, true)
  const mounts = longestFirst(node)
  let routes = routesOf.get(mounts)
  if (routes === undefined) routesOf.set(mounts, (routes = new Map()))
  let found = routes.get(path)
  if (found === undefined) {
    found = findRoute(node, path, false)
    if (routes.size >= ROUTES_KEPT) routes.clear()
    routes.set(path, found)
  }
  return found
}

/** A list is one of a directory, so its path gets a `/` at the end. */
function findRoute(node: NodeState, path: string, isList: boolean): Route | null {
  const local = path.startsWith(SYS.path) ? matchPath(NODE_LOCAL_PATHS, path.slice(SYS.path.length)) : null
  if (local !== null) return { mount: SYS, ...local }
  const directory = path.endsWith('/') ? path : `${path}/`
  const mount = mountOver(node, directory)
  const backend = mount === undefined ? undefined : BACKENDS.get(mount.type)
  if (mount === undefined || backend === undefined) return null
  const match = matchPath(backend.paths(mount), (isList ? directory : path).slice(mount.path.length))
  return { mount, spec: match?.spec ?? null, params: match?.params ?? {} }
}
