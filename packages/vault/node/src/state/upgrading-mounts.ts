/**
 * A node that may not write a new KV version 2 mount waits for the active node to mark it as upgraded, and looks for
 * that mark only after a second (docs/vault/secrets.md#new-kv2-mount).
 * Invariant: the wait is in memory, and begins only on a node that serves requests. So whatever a node starts with, or
 * catches up on, is ready.
 */

import { micros, seconds, type Micros } from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import { errorOutcome, type ErrorResult } from '@fourtwelve/vault-sdk'
import { mountWithAccessor, type Mount } from '../mounts/mount.ts'
import { isSecondary } from '../records/replication-role.ts'
import { MOUNT_PREFIX } from '../storage/keys.ts'
import type { Turn } from './turn.ts'

const POLL_INTERVAL: Micros = seconds(1)

export const WAITING_FOR_UPGRADE: ErrorResult = errorOutcome(
  400,
  'Waiting for the primary to upgrade from non-versioned to versioned data. This backend will be unavailable for a ' +
    'brief period and will resume service when the primary is finished.',
)

const isVersioned = (mount: Mount | undefined): boolean => mount?.type === 'kv' && mount.options?.['version'] === '2'

/**
 * Starts the wait if a change creates or upgrades a KV version 2 mount. Call this before the change is applied, because
 * it compares the old mount.
 */
export function noteUpgrade({ node, monotonicNow }: Turn, { key, value }: KeyChange): void {
  if (value === null || !key.startsWith(MOUNT_PREFIX) || node.config.switches.new_kv2_mount === 'ready') return
  const mount = value as Mount
  const waits = node.role === 'performance-standby' || (node.role === 'active' && !mount.local && isSecondary(node))
  // After a restart of the cluster, a standby serves requests while it applies what earlier terms have stored.
  const isStored = node.raft.log.appliedTerm < node.raft.term
  if (!waits || isStored || !isVersioned(mount) || isVersioned(mountWithAccessor(node, mount.accessor))) return
  for (const [uuid, readyAt] of node.upgradingMounts) if (readyAt <= monotonicNow) node.upgradingMounts.delete(uuid)
  node.upgradingMounts.set(mount.uuid, micros(monotonicNow + POLL_INTERVAL))
}

export const isUpgrading = ({ node, monotonicNow }: Turn, { uuid }: Mount): boolean =>
  monotonicNow < (node.upgradingMounts.get(uuid) ?? 0)
