/** Every path of the API that a node supports, from the specs that it routes by. */

import { AUTH_METHODS, SECRETS_ENGINES } from '../packages/vault-node/dist/mounts/catalog.js'
import { NAMESPACE_TYPE_PREFIX } from '../packages/vault-node/dist/mounts/default-mounts.js'
import type { Mount } from '../packages/vault-node/dist/mounts/mount.js'
import type { PathSpec } from '../packages/vault-node/dist/mounts/path-spec.js'
import type { PathTable } from '../packages/vault-node/dist/mounts/path-table.js'
import type { Backend } from '../packages/vault-node/dist/mounts/plugin.js'
import { BACKENDS } from '../packages/vault-node/dist/mounts/router.js'
import { NODE_LOCAL_PATHS } from '../packages/vault-node/dist/sys/system.js'

export interface ApiPath {
  /** With its parameters: `auth/userpass/users/:username`. */
  readonly path: string
  readonly spec: PathSpec
}

const specsOf = ({ fixed, patterns }: PathTable): readonly PathSpec[] => [
  ...fixed.values(),
  ...patterns.map(({ spec }) => spec),
]

function pathsOf(mountPath: string, backend: Backend, options: Mount['options'] = null): readonly ApiPath[] {
  const mount: Mount = {
    namespace: '',
    path: mountPath,
    type: backend.type,
    accessor: '',
    uuid: '',
    description: '',
    options,
    defaultLeaseTtl: 0,
    maxLeaseTtl: 0,
    local: false,
    tokenType: 'default-service',
  }
  return specsOf(backend.paths(mount)).map((spec) => ({ path: mountPath + spec.path, spec }))
}

/**
 * Engines and methods are mounted at their type: version 1 of KV at `kv/`, and version 2 at `secret/` as by default.
 */
export const API_PATHS: readonly ApiPath[] = [
  ...specsOf(NODE_LOCAL_PATHS).map((spec) => ({ path: `sys/${spec.path}`, spec })),
  ...[...BACKENDS]
    .filter(([type]) => !type.startsWith(NAMESPACE_TYPE_PREFIX))
    .flatMap(([, backend]) => listPaths(backend)),
]

function listPaths(backend: Backend): readonly ApiPath[] {
  const { type } = backend
  if (type === 'system') return pathsOf('sys/', backend)
  if (type === 'token' || AUTH_METHODS.some((method) => method.type === type)) return pathsOf(`auth/${type}/`, backend)
  const hasVersion2 = SECRETS_ENGINES.some((engine) => engine.type === type && engine.versions?.includes('2'))
  return [...pathsOf(`${type}/`, backend), ...(hasVersion2 ? pathsOf('secret/', backend, { version: '2' }) : [])]
}
