/** Upgrades histories of the formats 2 to 6. Format 2 differs from format 3 in names only. */

import { HISTORY_VERSION } from './history.ts'
import type { Switches } from './switches.ts'
import { isMapping } from './json.ts'

export const OLDEST_HISTORY_VERSION = 2

/** These formats lack some switches, and formats 3 and 4 also lack the optional `keys` of replies. */
const VERSIONS_WITH_FEWER_FIELDS: readonly unknown[] = [3, 4, 5]

type Mapping = Readonly<Record<string, unknown>>

/** Maps each name of format 2 to today's. */
type Names = Readonly<Record<string, string>>

/** What was renamed in a value, or in each item of a list. Other places, such as users' data, are left alone. */
interface Renames {
  readonly keys?: Names
  readonly values?: Names
  /** The renames below each of today's keys. */
  readonly inside?: Readonly<Record<string, Renames>>
}

const TOKEN: Renames = { keys: { seal: 'macDigest' } }
const KIND: Renames = {
  values: {
    rest: 'final-state',
    'token-gone': 'token-deleted',
    'lease-gone': 'lease-deleted',
    'secret-gone': 'secret-deleted',
  },
}

const RECORD: Renames = {
  keys: {
    by: 'servedBy',
    appliedHere: 'nodeApplied',
    wrote: 'lastWritten',
    why: 'reason',
    received: 'persisted',
    unended: 'pending',
  },
  inside: {
    kind: KIND,
    token: TOKEN,
    bodyToken: TOKEN,
    facts: { keys: { most: 'maxTtl', left: 'ttl' }, inside: { what: KIND } },
    switches: {
      keys: { bad_index: 'invalid_index', bad_token: 'invalid_token', several_indexes: 'multiple_indexes' },
      inside: {
        lease_entry: { values: { same: 'combined' } },
        old_epoch: { values: { skips: 'ignored' } },
        epoch_on_restore: { values: { rises: 'incremented', keeps: 'unchanged' } },
      },
    },
  },
}

const findOwn = <T>(table: Readonly<Record<string, T>> | undefined, key: string): T | undefined =>
  table !== undefined && Object.hasOwn(table, key) ? table[key] : undefined

/** A record of format 2 can have a field under both names, if a later release has converted it back. */
function rename(value: unknown, renames: Renames | undefined): unknown {
  if (renames === undefined) return value
  if (typeof value === 'string') return findOwn(renames.values, value) ?? value
  if (Array.isArray(value)) return value.map((item: unknown) => rename(item, renames))
  if (!isMapping(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([written, inner]) => {
      const key = findOwn(renames.keys, written) ?? written
      return [key, rename(inner, findOwn(renames.inside, key))]
    }),
  )
}

/** Returns the switches that 1.9.0 and older did not store, with the values that describe how those releases ran. */
export const getUnstoredSwitches = (dialect: unknown): Pick<Switches, 'standby_writes'> => ({
  standby_writes: dialect === 'openbao' ? 'tried-first' : 'forwarded',
})

function upgradeRun(run: Mapping): Mapping {
  const { dialect, switches } = run
  // Invalid switches stay as they are, so that the reader reports them.
  const completed = isMapping(switches) ? { ...getUnstoredSwitches(dialect), ...switches } : switches
  return { ...run, version: HISTORY_VERSION, switches: completed }
}

/**
 * Returns a function that upgrades the records of a history, which it must get in order. Each run can have its own
 * format.
 */
export function createHistoryUpgrader(): (record: unknown) => unknown {
  let isFormat2 = false
  return (record) => {
    if (!isMapping(record) || record['kind'] !== 'run') return isFormat2 ? rename(record, RECORD) : record
    isFormat2 = record['version'] === OLDEST_HISTORY_VERSION
    if (isFormat2) return upgradeRun(rename(record, RECORD) as Mapping)
    // Format 6 lacks only `skippedWrite`, which is optional.
    if (record['version'] === 6) return { ...record, version: HISTORY_VERSION }
    return VERSIONS_WITH_FEWER_FIELDS.includes(record['version']) ? upgradeRun(record) : record
  }
}
