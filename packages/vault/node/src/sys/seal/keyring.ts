/** The encryption key of the barrier: `sys/key-status` and `sys/rotate` (docs/vault/system.md#keyring). */

import { goDuration, rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, fieldsOf, readBool, readInt, readSeconds, withoutEffect } from '@fourtwelve/vault-sdk'
import { put, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { keyringOf, OPERATIONS_MAX, type Keyring } from '../../records/keyring.ts'
import { KEYRING_KEY } from '../../storage/keys.ts'

const OPERATIONS_MIN = 1_000_000
const INTERVAL_MIN = 24 * 3600

const NO_ROTATION = { instead: 'the key rotates only on request' }

const CONFIG_FIELDS = {
  max_operations: withoutEffect(readInt, NO_ROTATION),
  interval: withoutEffect(readSeconds, NO_ROTATION),
  enabled: withoutEffect(readBool, NO_ROTATION),
} as const

export const KEYRING_PATHS: readonly PathSpec[] = [
  { path: 'key-status', inject: true, operations: { read: { on: 'any', handle: readStatus } } },
  {
    path: 'rotate',
    inject: true,
    sudo: true,
    operations: { write: { on: 'active', forwardsUntried: 'vault', handle: rotate } },
  },
  {
    path: 'rotate/config',
    fields: CONFIG_FIELDS,
    operations: {
      read: { on: 'any', handle: readConfig },
      write: { on: 'active', forwardsUntried: true, handle: writeConfig },
    },
  },
]

/** Each log entry since the key was installed counts as one encryption. */
function readStatus({ turn: { node } }: RequestContext): Outcome {
  const { term, installTime, after } = keyringOf(node)
  const encryptions = Math.max(0, node.localIndex - after)
  return { kind: 'data', data: { encryptions, install_time: rfc3339Nano(installTime), term } }
}

function rotate(context: RequestContext): Outcome {
  const { node, now } = context.turn
  const keyring = keyringOf(node)
  const next: Keyring = { ...keyring, term: keyring.term + 1, installTime: now, after: node.localIndex }
  put(context, KEYRING_KEY, next)
  return { kind: 'done' }
}

function readConfig({ turn }: RequestContext): Outcome {
  const { enabled, interval, maxOperations } = keyringOf(turn.node)
  const data = { enabled, interval: interval === 0 ? 0 : goDuration(interval), max_operations: maxOperations }
  return { kind: 'data', data }
}

function writeConfig(context: RequestContext): Outcome {
  const keyring = keyringOf(context.turn.node)
  const given = fieldsOf(context.data, CONFIG_FIELDS)
  const { max_operations: maxOperations = keyring.maxOperations } = given
  const { interval = keyring.interval, enabled = keyring.enabled } = given
  if (interval !== 0 && interval < INTERVAL_MIN)
    return errorOutcome(400, `interval must be greater or equal to ${goDuration(INTERVAL_MIN)}`)
  if (maxOperations < OPERATIONS_MIN || maxOperations > OPERATIONS_MAX)
    return errorOutcome(400, `max_operations must be in the range [${OPERATIONS_MIN},${OPERATIONS_MAX}]`)
  put(context, KEYRING_KEY, { ...keyring, maxOperations, interval, enabled })
  return { kind: 'done' }
}
