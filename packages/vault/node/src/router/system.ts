/** Collects the paths below `sys/`, including those that every node answers about itself. */

import { defineToolPaths } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import { compilePaths, type Backend, type PathTable } from '../backend/path-table.ts'
import { AUDIT_PATHS } from '../sys/audit/devices.ts'
import { AUDITED_HEADERS_PATHS } from '../sys/audit/headers.ts'
import { CAPABILITIES_PATHS } from '../sys/capabilities.ts'
import { CLUSTER_STATUS_PATHS } from '../sys/cluster-status.ts'
import { ENTERPRISE_PATHS } from '../sys/enterprise.ts'
import { EVENTS_SUBSCRIBE } from '../sys/events.ts'
import { HEALTH } from '../sys/health.ts'
import { HOST_INFO } from '../sys/host-info.ts'
import { LEADER } from '../sys/leader.ts'
import { LEASES_PATHS } from '../sys/leases.ts'
import { LOCKED_USERS_PATHS } from '../sys/locked-users.ts'
import { METRICS } from '../sys/metrics.ts'
import { UI_MOUNTS_PATHS } from '../sys/mount-info.ts'
import { MOUNT_PATHS } from '../sys/mounts.ts'
import { NAMESPACES_PATHS } from '../sys/namespaces.ts'
import { POLICY_PATHS } from '../sys/policies.ts'
import { QUOTA_PATHS } from '../sys/quotas.ts'
import { MEMBERSHIP_PATHS, RAFT_JOIN } from '../sys/raft/membership.ts'
import { SNAPSHOT_PATHS } from '../sys/raft/snapshot.ts'
import { REMOUNT_PATHS } from '../sys/remount.ts'
import { REPLICATION_PATHS } from '../sys/replication.ts'
import { GENERATE_ROOT_PATHS, RECOVERY_TOKEN_PATHS } from '../sys/seal/generate-root.ts'
import { KEYRING_PATHS } from '../sys/seal/keyring.ts'
import { REKEY_PATHS } from '../sys/seal/rekey.ts'
import { SEAL_PATHS } from '../sys/seal/seal.ts'
import { SERVER_INFO_PATHS } from '../sys/server-info.ts'
import { STORED_SETTINGS_PATHS } from '../sys/stored-settings.ts'
import { WRAPPING_PATHS } from '../sys/wrapping.ts'

/** The `sys/` paths that every namespace has. */
const IN_NAMESPACES = [
  ...POLICY_PATHS,
  ...MOUNT_PATHS,
  ...REMOUNT_PATHS,
  ...CAPABILITIES_PATHS,
  ...UI_MOUNTS_PATHS,
  ...NAMESPACES_PATHS,
  ...LEASES_PATHS,
  ...LOCKED_USERS_PATHS,
  ...WRAPPING_PATHS,
  EVENTS_SUBSCRIBE,
  ...defineToolPaths<RequestContext>('tools/', ({ turn }) => turn.crypto),
]

const PATHS = compilePaths([
  ...IN_NAMESPACES,
  ...CLUSTER_STATUS_PATHS,
  ...ENTERPRISE_PATHS,
  ...REPLICATION_PATHS.map((spec) => ({ ...spec, onlyIn: 'vault' as const })),
  ...GENERATE_ROOT_PATHS,
  ...REKEY_PATHS,
  ...KEYRING_PATHS,
  ...AUDIT_PATHS,
  ...AUDITED_HEADERS_PATHS,
  ...QUOTA_PATHS,
  ...SNAPSHOT_PATHS,
  ...MEMBERSHIP_PATHS,
  ...SERVER_INFO_PATHS,
  ...STORED_SETTINGS_PATHS,
  HOST_INFO,
  METRICS,
])
const NAMESPACE_PATHS = compilePaths(IN_NAMESPACES)

export const system: Backend = { type: 'system', paths: () => PATHS }
export const namespaceSystem: Backend = { type: 'system', paths: () => NAMESPACE_PATHS }

/**
 * A node runs the handlers of these paths in every condition, even when it is sealed
 * (docs/vault/requests.md#node-local-paths).
 */
export const NODE_LOCAL_PATHS: PathTable = compilePaths(
  [HEALTH, LEADER, RAFT_JOIN, ...SEAL_PATHS, ...RECOVERY_TOKEN_PATHS].map((spec) => ({ ...spec, nodeLocal: true })),
)
