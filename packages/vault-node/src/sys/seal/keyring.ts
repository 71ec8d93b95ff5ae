/** The encryption key of the barrier: `sys/key-status` and `sys/rotate` (BEHAVIOR.md#keyring). */

import { NO_INDEX, type Micros, type WalIndex } from '@fourtwelve/protocol'
import { goDuration, rfc3339Nano } from '@fourtwelve/vault-formats'
import type { PathSpec } from '../../mounts/path-spec.ts'
import type { NodeState } from '../../node-state.ts'
import { put, type RequestContext } from '../../request/context.ts'
import { fieldsOf, readBool, readInt, readSeconds } from '../../request/fields.ts'
import { errorOutcome, type Outcome } from '../../request/outcome.ts'
import { KEYRING_KEY } from '../../storage/keys.ts'

/** Stored at KEYRING_KEY. Nothing is encrypted with it: only its description is simulated. */
interface Keyring {
  readonly term: number
  readonly installTime: Micros
  /** When the cluster was created. */
  readonly created: Micros
  /** The last entry before it. */
  readonly after: WalIndex
  /** Vault rotates the key on its own after so many encryptions. */
  readonly maxOperations: number
  /** Seconds; 0 for never. */
  readonly interval: number
  readonly enabled: boolean
}

const FIRST_TERM = 1
const [OPERATIONS_MIN, OPERATIONS_MAX] = [1_000_000, 3_865_470_566] as const
const INTERVAL_MIN = 24 * 3600

/** Of a new cluster. */
export const newKeyring = (now: Micros): Keyring => ({
  term: FIRST_TERM,
  installTime: now,
  created: now,
  after: NO_INDEX,
  maxOperations: OPERATIONS_MAX,
  interval: 0,
  enabled: true,
})

export function keyringOf({ store }: NodeState): Keyring {
  const keyring = store.get<Keyring>(KEYRING_KEY)
  if (keyring === undefined) throw new Error(`the store lacks ${KEYRING_KEY}, which every cluster starts with`)
  return keyring
}

/** Of the key that new batch tokens are sealed with. A node that has not got it yet cannot open them. */
export const keyTermOf = ({ store }: NodeState): number => store.get<Keyring>(KEYRING_KEY)?.term ?? FIRST_TERM

const CONFIG_FIELDS = { max_operations: readInt, interval: readSeconds, enabled: readBool } as const

export const KEYRING_PATHS: readonly PathSpec[] = [
  { path: 'key-status', inject: true, operations: { read: { on: 'any', handle: readStatus } } },
  { path: 'rotate', inject: true, sudo: true, operations: { write: { on: 'active', handle: rotate } } },
  {
    path: 'rotate/config',
    fields: CONFIG_FIELDS,
    operations: { read: { on: 'any', handle: readConfig }, write: { on: 'active', handle: writeConfig } },
  },
]

/** Every entry counts as one encryption. */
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
