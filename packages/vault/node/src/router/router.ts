/**
 * Finds the mount and the `PathSpec` for a request's path. Within a mount, a path without parameters takes precedence.
 */

import type { PathSpec } from '../backend/path-spec.ts'
import { matchPath } from '../backend/path-table.ts'
import { longestFirst, mountOver, type Mount } from '../mounts/mount.ts'
import type { NodeState } from '../state/node-state.ts'
import { isAmong, isEnterprise } from '../state/version.ts'
import { findPaths } from './registry.ts'
import { NODE_LOCAL_PATHS } from './system.ts'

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
  /** The real server of this dialect lacks the path too, so it is not reported as missing from the simulation. */
  readonly isAbsent?: true
  readonly params: Readonly<Record<string, string>>
}

/** The maximum number of cached routes. Clients use the same few paths, and each request is routed several times. */
const ROUTES_KEPT = 1024
/** The route cache for each list of mounts. When a mount changes, the node has a new list, and thus an empty cache. */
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

/** A LIST refers to a directory, so its path is matched with a trailing `/`. */
function findRoute(node: NodeState, path: string, isList: boolean): Route | null {
  const local = path.startsWith(SYS.path) ? matchPath(NODE_LOCAL_PATHS, path.slice(SYS.path.length)) : null
  if (local !== null) return { mount: SYS, ...local }
  const directory = path.endsWith('/') ? path : `${path}/`
  const mount = mountOver(node, directory)
  const paths = mount === undefined ? undefined : findPaths(node.catalog, mount)
  if (mount === undefined || paths === undefined) return null
  const match = matchPath(paths, (isList ? directory : path).slice(mount.path.length))
  if (!isAmong(node.config, match?.spec.onlyIn ?? true)) return { mount, spec: null, params: {}, isAbsent: true }
  if (match?.spec.enterpriseOnly === true && !isEnterprise(node.config)) return { mount, spec: null, params: {} }
  return { mount, spec: match?.spec ?? null, params: match?.params ?? {} }
}
