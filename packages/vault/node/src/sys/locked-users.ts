/** Lists and unlocks users that failed logins have locked, and tunes that lockout (docs/vault/auth.md#user-lockout). */

import { micros, seconds, sumBy, type JsonObject, type JsonValue, type Micros } from '@fourtwelve/protocol'
import { goQuote, parseMicros, type Result } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, fieldsOf, readString, wrappedErrorOutcome, type ErrorResult } from '@fourtwelve/vault-sdk'
import { put, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { mountWithAccessor, type LockoutSettings, type Mount } from '../mounts/mount.ts'
import { shownNamespaceId } from '../namespaces/namespace.ts'
import { readFailures, resolveLockout, type LockedUser } from '../records/locked-user.ts'
import { LOCKED_USER_PREFIX, lockedUserKey } from '../storage/keys.ts'

const LIST_FIELDS = { mount_accessor: readString } as const
const UNLOCK_FIELDS = { ...LIST_FIELDS, alias_identifier: readString } as const

export const LOCKED_USERS_PATHS: readonly PathSpec[] = [
  { path: 'locked-users', fields: LIST_FIELDS, operations: { read: { on: 'any', handle: listLocked } } },
  {
    path: 'locked-users/:mount_accessor/unlock/:alias_identifier*',
    fields: UNLOCK_FIELDS,
    operations: { write: { on: 'active', handle: unlock } },
  },
]

/** Vault lists a lock that has ended until it cleans up, which it does this often. */
const CLEANUP_INTERVAL: Micros = seconds(900)

interface LockedOnMount {
  readonly namespace: string
  readonly accessor: string
  readonly names: readonly string[]
}

function findLocked({ turn: { node, now } }: RequestContext, accessor: string): LockedOnMount {
  const mount = mountWithAccessor(node, accessor)
  const { duration } = resolveLockout(mount ?? {})
  const prefix = lockedUserKey(accessor, '')
  const names = [...node.store.itemsUnder<LockedUser>(prefix)]
    .filter(({ value }) => now < readFailures(value).last + duration + CLEANUP_INTERVAL)
    .map((item) => (item.prefix + item.name).slice(prefix.length))
  return { namespace: mount?.namespace ?? '', accessor, names: names.toSorted() }
}

/** Lists the locked users, including those of child namespaces unless the request names a mount. */
function listLocked(context: RequestContext): Outcome {
  const { node } = context.turn
  const { namespace } = context.mount
  const { mount_accessor: named = '' } = fieldsOf(context.data, LIST_FIELDS)
  const findNamed = (): LockedOnMount => {
    const locked = findLocked(context, named)
    return locked.namespace === namespace ? locked : { namespace, accessor: named, names: [] }
  }
  const mounts =
    named === ''
      ? node.store
          .list(LOCKED_USER_PREFIX)
          .map((directory) => findLocked(context, directory.slice(0, -1)))
          .filter((locked) => locked.names.length > 0 && locked.namespace.startsWith(namespace))
      : [findNamed()]
  const byNamespace = [...new Set(mounts.map((locked) => locked.namespace))].map((path) => {
    const own = mounts.filter((locked) => locked.namespace === path)
    const accessors = own.map(({ accessor, names }) => ({
      mount_accessor: accessor,
      counts: names.length,
      alias_identifiers: names.length === 0 ? null : names,
    }))
    const where = { namespace_id: shownNamespaceId(node, path), namespace_path: path }
    return { ...where, counts: countLocked(own), mount_accessors: accessors.toSorted(byCounts) }
  })
  return { kind: 'data', data: { by_namespace: byNamespace.toSorted(byCounts), total: countLocked(mounts) } }
}

const countLocked = (mounts: readonly LockedOnMount[]): number => sumBy(mounts, ({ names }) => names.length)
const byCounts = (a: { readonly counts: number }, b: { readonly counts: number }): number => b.counts - a.counts

/** An unlock writes even if there is no lock, so that nodes call `forgetFailures` when they apply it. */
function unlock(context: RequestContext): Outcome {
  const { mount_accessor: accessor = '', alias_identifier: name = '' } = fieldsOf(context.data, UNLOCK_FIELDS)
  const mount = mountWithAccessor(context.turn.node, accessor)
  if ((mount?.namespace ?? '') === context.mount.namespace) put(context, lockedUserKey(accessor, name), null)
  return { kind: 'done' }
}

const TYPES_WITH_LOCKOUT: ReadonlySet<string> = new Set(['approle', 'userpass'])
const UNTUNED: LockoutSettings = { threshold: 0, duration: micros(0), counterReset: micros(0), isDisabled: false }

/** Applies `user_lockout_config` of a tune to the settings that a mount has. */
export function tuneLockout(given: JsonObject, mount: Mount): LockoutSettings | ErrorResult {
  const [threshold, duration, counterReset] = [
    readText(given['lockout_threshold']),
    readText(given['lockout_duration']),
    readText(given['lockout_counter_reset_duration']),
  ]
  const before = mount.lockout ?? UNTUNED
  const isDisabled = given['lockout_disable'] ?? before.isDisabled
  if (threshold === null || duration === null || counterReset === null || typeof isDisabled !== 'boolean')
    return errorOutcome(400, 'unable to convert given user lockout config information')
  if (!TYPES_WITH_LOCKOUT.has(mount.type))
    return errorOutcome(400, `tuning of user lockout configuration for auth type ${goQuote(mount.type)} not allowed`)
  if (!/^\d*$/.test(threshold) || Number(threshold) > 2 ** 64) {
    const why = `parsing ${goQuote(threshold)}: ${/^\d+$/.test(threshold) ? 'value out of range' : 'invalid syntax'}`
    return wrappedErrorOutcome(500, `unable to parse user lockout threshold: strconv.ParseUint: ${why}`)
  }
  const [lasts, resets] = [readDuration(duration, before.duration), readDuration(counterReset, before.counterReset)]
  if ('error' in lasts) return errorOutcome(400, lasts.error)
  if ('error' in resets) return errorOutcome(400, resets.error)
  return {
    threshold: threshold === '' ? before.threshold : Number(threshold),
    duration: lasts.value,
    counterReset: resets.value,
    isDisabled,
  }
}

const readText = (raw: JsonValue = null): string | null =>
  raw === null ? '' : typeof raw === 'string' || typeof raw === 'number' ? String(raw) : null

function readDuration(text: string, before: Micros): Result<Micros> {
  if (text === '') return { value: before }
  const read = parseMicros(text === 'system' ? '0' : text)
  return 'error' in read ? read : { value: read.value as Micros }
}
