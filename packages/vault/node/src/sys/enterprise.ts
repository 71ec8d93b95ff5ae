/** Reports the license, and restricts handlers to Vault Enterprise (docs/vault/system.md#metrics). */

import type { JsonObject } from '@fourtwelve/protocol'
import { wrappedErrorOutcome } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { isEnterprise } from '../state/version.ts'

const LICENSE_END = '2099-12-31T00:00:00Z'

const LICENSE: JsonObject = {
  expiration_time: LICENSE_END,
  features: ['Performance Standby'],
  license_id: '00000000-0000-0000-0000-000000000000',
  performance_standby_count: 9999,
  start_time: '2020-01-01T00:00:00Z',
  termination_time: LICENSE_END,
}

/** The license as `sys/health` reports it. */
export const LICENSE_IN_HEALTH: JsonObject = { state: 'autoloaded', expiry_time: LICENSE_END, terminated: false }

export const ENTERPRISE_PATHS: readonly PathSpec[] = [
  {
    path: 'license/status',
    operations: {
      read: {
        on: 'any',
        handle: onEnterprise(() => ({ kind: 'data', data: { autoloading_used: true, autoloaded: LICENSE } })),
      },
    },
  },
]

export function onEnterprise(handle: (context: RequestContext) => Outcome): (context: RequestContext) => Outcome {
  return (context) =>
    isEnterprise(context.turn.node.config) ? handle(context) : wrappedErrorOutcome(404, 'unsupported path')
}
