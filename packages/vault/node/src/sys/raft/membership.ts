/** The paths for Raft membership. The nodes of a cluster are fixed here (docs/vault/system.md#raft-membership). */

import { quietly, readBool, readString, withoutEffect } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { joinInitialized } from '../../state/apply-change.ts'
import { onRaft } from '../cluster-status.ts'

const FIXED = quietly('a node joins its own cluster, at once')

export const MEMBERSHIP_PATHS: readonly PathSpec[] = [
  {
    path: 'storage/raft/autopilot/configuration',
    operations: {
      read: { on: 'any', forwardsUntried: 'openbao', handle: onRaft(() => ({ kind: 'data', data: AUTOPILOT })) },
    },
  },
]

/** Each node answers this path itself. */
export const RAFT_JOIN: PathSpec = {
  path: 'storage/raft/join',
  fields: { leader_api_addr: withoutEffect(readString, FIXED), retry: withoutEffect(readBool, FIXED) },
  struct: 'JoinRequest',
  operations: { write: { on: 'any', handle: join } },
}

/** Vault's defaults. */
const AUTOPILOT = {
  cleanup_dead_servers: false,
  dead_server_last_contact_threshold: '24h0m0s',
  disable_upgrade_migration: false,
  last_contact_threshold: '10s',
  max_trailing_logs: 1000,
  min_quorum: 0,
  server_stabilization_time: '10s',
}

/** Changes an uninitialized node to sealed. The node only acts uninitialized, so it already has the cluster's data. */
function join({ turn: { node } }: RequestContext): Outcome {
  joinInitialized(node)
  return { kind: 'plain', status: 200, body: { joined: true } }
}
