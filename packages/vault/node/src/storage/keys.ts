/**
 * The keys of everything that is stored, most of them named as in Vault. All keys of one pattern have the same type of
 * value.
 *
 * Invariant: a token's id appears in a key only in its salted form.
 */

import type { StorageScope } from '@fourtwelve/protocol'

/** Escapes a path so that it is a single segment of a key. Different paths always give different segments. */
const flat = (path: string): string => path.replaceAll('%', '%25').replaceAll('|', '%7C').replaceAll('/', '|')

export const MOUNT_PREFIX = 'core/mounts/'
export const LOCKED_USER_PREFIX = 'core/login/locked-users/'

/** The key that records a remount, for `sys/remount/status`. */
export const migrationKey = (id: string): string => `core/mount-migrations/${id}`

export const mountKey = (path: string): string => MOUNT_PREFIX + flat(path)

/** Mounts that could not be enabled, because their type is not simulated. */
export const UNSUPPORTED_MOUNT_PREFIX = 'core/unsupported-mounts/'
export const unsupportedMountKey = (path: string): string => UNSUPPORTED_MOUNT_PREFIX + flat(path)

/** Returns the prefix of a namespace's policies and token roles. `namespace` is a path such as `team/app/`. */
export const namespacePrefix = (namespace: string): string => (namespace === '' ? '' : `namespaces/${flat(namespace)}/`)
export const policyPrefix = (namespace: string): string => `${namespacePrefix(namespace)}sys/policy/`
export const policyKey = (namespace: string, name: string): string => policyPrefix(namespace) + name

export const NAMESPACE_PREFIX = 'core/namespaces/'
export const namespaceKey = (id: string): string => `${NAMESPACE_PREFIX}${id}`

export const tokenRolePrefix = (namespace: string): string => `${namespacePrefix(namespace)}sys/token/roles/`

export const TOKEN_PREFIX = 'sys/token/id/'
export const tokenKey = (saltedId: string): string => `${TOKEN_PREFIX}${saltedId}`
export const accessorKey = (accessor: string): string => `sys/token/accessor/${accessor}`
export const ACCESSOR_PREFIX = 'sys/token/accessor/'
export const CHILD_PREFIX = 'sys/token/parent/'
/** The names below this prefix are the salted ids of a token's children. */
export const childPrefix = (saltedParent: string): string => `${CHILD_PREFIX}${saltedParent}/`

export const LEASE_PREFIX = 'sys/expire/id/'
/** `path` is the path of the request that created the leases, including its namespace. */
export const leasePrefix = (path: string): string => `${LEASE_PREFIX}${path}/`
/** `name` is the salted id for a token's lease, and random for a secret's lease. */
export const leaseKey = (path: string, name: string): string => leasePrefix(path) + name
export const tokenLeaseKey = ({ path, saltedId }: { readonly path: string; readonly saltedId: string }): string =>
  leaseKey(path, saltedId)
/** The names below this prefix are those of the leased secrets that a token owns. */
export const ownedLeasePrefix = (saltedOwner: string): string => `sys/expire/token/${saltedOwner}/`

/** The first entry of each term names its leader. */
export const LEADER_KEY = 'core/leader'

/** Quotas and audit devices: settings that nodes look at with every request. */
export const SETTINGS_PREFIX = 'core/settings/'
export const AUDIT_PREFIX = 'core/settings/audit/'
export const auditKey = (path: string): string => AUDIT_PREFIX + flat(path)
export const AUDITED_HEADERS_KEY = 'core/settings/audited-headers'
export const QUOTA_CONFIG_KEY = 'core/settings/quota-config'
export const QUOTA_PREFIX = 'core/settings/quotas/'

/** `path` is the setting's API path below `sys/`. */
export const storedSettingKey = (path: string, name: string): string => `core/stored-settings/${flat(path)}/${name}`

/** How many key shares unseal the cluster. */
export const SEAL_KEY = 'core/seal-config'
/** The encryption key of the barrier: its term and age. */
export const KEYRING_KEY = 'core/keyring'

/** The clock of the active node, by default written once a second (docs/vault/system.md#canary). */
export const CANARY_KEY = 'core/replication/canary'

/** The generation counter of consistent tokens (docs/vault/replication.md#epoch). */
export const GENERATION_KEY = 'core/sscGenCounter'

/** The prefix of a cluster's own state in performance replication. See `records/replication-role.ts`. */
export const REPLICATION_PREFIX = 'core/performance-replication/'
export const REPLICATION_ROLE_KEY: string = `${REPLICATION_PREFIX}role`
/** The term in which the log of this cluster was renumbered; absent for its first log. */
export const LOG_START_KEY: string = `${REPLICATION_PREFIX}log-start`
/**
 * This key records how much of the primary's log a secondary has copied. `entryRecord` also reads it, for histories.
 */
export const PRIMARY_POSITION_KEY: string = `${REPLICATION_PREFIX}position`
/** What the primary hides from a secondary. */
export const pathsFilterKey = (secondary: string): string => `${REPLICATION_PREFIX}filters/${secondary}`

export const cubbyholePrefix = (saltedId: string): string => `sys/cubbyhole/${saltedId}/`
/** Returns the prefix of a mount's data. The data of a local mount is not replicated to other clusters. */
export const mountPrefix = ({ uuid, local }: { readonly uuid: string; readonly local: boolean }): string =>
  `logical/${local ? 'local-' : ''}${uuid}/`

export const ENTITY_PREFIX = 'identity/entity/'
export const entityKey = (entityId: string): string => `${ENTITY_PREFIX}${entityId}`
/** This key redirects the id of a merged entity, because its tokens still carry that id. */
export const mergedEntityKey = (entityId: string): string => `identity/merged-entity/${entityId}`
export const GROUP_PREFIX = 'identity/group/'
export const groupKey = (groupId: string): string => `${GROUP_PREFIX}${groupId}`
/** This key maps a user of an auth mount to an entity. The user's name is not case-sensitive. */
export const aliasKey = (mountAccessor: string, name: string): string => aliasPrefix(mountAccessor) + name.toLowerCase()
export const aliasPrefix = (mountAccessor: string): string => `identity/alias/${mountAccessor}/`
export const lockedUserKey = (mountAccessor: string, name: string): string =>
  `${LOCKED_USER_PREFIX}${mountAccessor}/${name}`

/**
 * A node caches what it derives from all keys below each of these prefixes, so a read of the cache depends on all those
 * keys.
 */
export const DERIVED_PREFIXES: readonly string[] = [MOUNT_PREFIX, NAMESPACE_PREFIX, SETTINGS_PREFIX, GROUP_PREFIX]

/**
 * Not replicated to performance secondaries: tokens, leases, cubbyholes, locks, and what a cluster knows of itself
 * (docs/vault/replication.md#performance-replication).
 */
const LOCAL_PREFIXES: readonly string[] = [
  'sys/token/id/',
  'sys/token/accessor/',
  'sys/token/parent/',
  'sys/expire/',
  'sys/cubbyhole/',
  'core/login/',
  LEADER_KEY,
  SEAL_KEY,
  GENERATION_KEY,
  REPLICATION_PREFIX,
]
/** Matches the data of local mounts, and the secret ids of AppRole roles with `local_secret_ids`. */
const LOCAL_IN_MOUNTS = 'logical/(?:local-|[^/]+/(?:secret_id|accessor)_local/)'
const LOCAL = new RegExp(`^(?:${[...LOCAL_PREFIXES, LOCAL_IN_MOUNTS].join('|')})`)

export const scopeOf = (key: string): StorageScope => (LOCAL.test(key) ? 'local' : 'replicated')
