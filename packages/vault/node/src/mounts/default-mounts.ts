/** The mounts of a new cluster or namespace (docs/vault/system.md#mounts). */

import { hex, randomUuid, type CryptoPort, type JsonObject } from '@fourtwelve/protocol'
import type { Mount } from './mount.ts'

interface DefaultMount {
  readonly path: string
  readonly type: string
  readonly description: string
  readonly local?: true
  readonly options?: Readonly<Record<string, string>>
  readonly config?: JsonObject
}

const DEFAULT_MOUNTS: readonly DefaultMount[] = [
  { path: 'auth/token/', type: 'token', description: 'token based credentials' },
  { path: 'cubbyhole/', type: 'cubbyhole', description: 'per-token private secret storage', local: true },
  {
    path: 'identity/',
    type: 'identity',
    description: 'identity store',
    config: { passthrough_request_headers: ['Authorization'] },
  },
  { path: 'secret/', type: 'kv', description: 'key/value secret storage', options: { version: '2' } },
  {
    path: 'sys/',
    type: 'system',
    description: 'system endpoints used for control, policy and debugging',
    config: { passthrough_request_headers: ['Accept'], seal_wrap: true },
  },
]

/**
 * Creates the default mounts in the order in which they are written. `namespace` is a path, which is empty for the root
 * namespace. `hasSecret` adds `secret/`, as in dev mode.
 */
export const defaultMounts = (crypto: CryptoPort, namespace: string, hasSecret: boolean): readonly Mount[] =>
  DEFAULT_MOUNTS.filter(({ path }) => hasSecret || path !== 'secret/').map((mount) =>
    createMount(crypto, namespace, mount),
  )

function createMount(crypto: CryptoPort, namespace: string, mount: DefaultMount): Mount {
  const { path, description, local, options, config } = mount
  const type = namespace === '' ? mount.type : NAMESPACE_TYPE_PREFIX + mount.type
  return {
    namespace,
    path: namespace + path,
    type,
    accessor: newAccessor(crypto, path, type),
    uuid: randomUuid(crypto),
    description,
    options: options ?? null,
    defaultLeaseTtl: 0,
    maxLeaseTtl: 0,
    local: local ?? false,
    tokenType: 'default-service',
    ...(config === undefined ? {} : { config }),
  }
}

/** Within a namespace, Vault's built-in mounts have types with this prefix, such as `ns_token`. */
export const NAMESPACE_TYPE_PREFIX = 'ns_'

/**
 * Returns an accessor such as `kv_1a2b3c4d` or `auth_userpass_1a2b3c4d`. `path` is relative to the mount's namespace.
 */
export const newAccessor = (crypto: CryptoPort, path: string, type: string): string =>
  `${path.startsWith('auth/') ? 'auth_' : ''}${type}_${hex(crypto.random(4))}`
