/**
 * Upgrades histories of the formats 2 to 5, and converts records back to format 2. Release 0.1.0 wrote format 2, which
 * differs from format 3 in names only.
 */

import { HISTORY_VERSION, type HistoryRecord } from './history.ts'
import { LEGACY_SWITCHES, type LEGACY_SWITCH_NAMES } from './legacy-names.ts'
import { addLegacyFields, downgradeNames, upgradeValue, type LegacyFields, type Renames } from './legacy-renames.ts'
import type { Switches } from './switches.ts'

export const LEGACY_HISTORY_VERSION = 2

/** Returns the switches that 1.9.0 and older did not store, with the values that describe how those releases ran. */
export const getLegacySwitches = (dialect: unknown): Pick<Switches, 'standby_writes'> => ({
  standby_writes: dialect === 'openbao' ? 'tried-first' : 'forwarded',
})

function upgradeRun(run: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const { dialect, switches } = run
  // Invalid switches stay as they are, so that the reader reports them.
  const isMapping = typeof switches === 'object' && switches !== null && !Array.isArray(switches)
  const completed = isMapping ? { ...getLegacySwitches(dialect), ...switches } : switches
  return { ...run, version: HISTORY_VERSION, switches: completed }
}

const RECORD_KEYS = {
  by: 'servedBy',
  appliedHere: 'nodeApplied',
  wrote: 'lastWritten',
  why: 'reason',
  received: 'persisted',
  unended: 'pending',
} as const
const TOKEN_KEYS = { seal: 'macDigest' } as const
const FACT_KEYS = { most: 'maxTtl', left: 'ttl' } as const
const KINDS = {
  rest: 'final-state',
  'token-gone': 'token-deleted',
  'lease-gone': 'lease-deleted',
  'secret-gone': 'secret-deleted',
} as const

const WITHOUT_SWITCHES: Renames = {
  keys: RECORD_KEYS,
  inside: {
    kind: { values: KINDS },
    token: { keys: TOKEN_KEYS },
    bodyToken: { keys: TOKEN_KEYS },
    facts: { keys: FACT_KEYS, inside: { what: { values: KINDS } } },
  },
}

/** @deprecated Use the fields and kinds to which the tables above map the old ones, such as `servedBy` for `by`. */
export const LEGACY_RECORD: Renames = {
  keys: RECORD_KEYS,
  inside: { ...WITHOUT_SWITCHES.inside, switches: LEGACY_SWITCHES },
  upgrade: (record) => (record['kind'] === 'run' ? upgradeRun(record) : record),
}

type Keys = typeof RECORD_KEYS & typeof TOKEN_KEYS & typeof FACT_KEYS & typeof LEGACY_SWITCH_NAMES
type Widened<T> = T extends string
  ? T | keyof LegacyFields<Record<T, true>, typeof KINDS>
  : T extends number | bigint | boolean | null | undefined
    ? T
    : T extends readonly (infer Item)[]
      ? readonly Widened<Item>[]
      : {
          readonly [Key in keyof T]: Key extends 'kind' | 'what' | 'token' | 'bodyToken' | 'facts' | 'switches'
            ? Widened<T[Key]>
            : T[Key]
        } & LegacyFields<T, Keys>

/** A record that can be read by the names of either format. */
export type LegacyRecord = Widened<HistoryRecord>

/** These formats lack some switches, and formats 3 and 4 also lack the optional `keys` of replies. */
const VERSIONS_WITH_FEWER_FIELDS: readonly unknown[] = [3, 4, 5]

/**
 * Returns a function that upgrades the records of a history, which it must get in order. Each run can have its own
 * format.
 */
export function createHistoryUpgrader(): (record: unknown) => unknown {
  let isLegacy = false
  return (record) => {
    if (typeof record === 'object' && record !== null && 'kind' in record && record.kind === 'run') {
      const version = 'version' in record ? record.version : null
      isLegacy = version === LEGACY_HISTORY_VERSION
      if (VERSIONS_WITH_FEWER_FIELDS.includes(version)) return upgradeRun(record)
    }
    return isLegacy ? upgradeValue(record, LEGACY_RECORD) : record
  }
}

/** Returns the record in format 2, for functions that only release 0.1.0 had. Today's keys stay as well. */
export function downgradeRecord(record: HistoryRecord): LegacyRecord {
  const versioned = record.kind === 'run' ? { ...record, version: LEGACY_HISTORY_VERSION } : record
  return downgradeNames(versioned, LEGACY_RECORD, 'keys') as LegacyRecord
}

/**
 * Adds the field names of format 2 to a record, except for switches. The result is still valid in today's format, whose
 * readers ignore unknown fields but reject unknown switches.
 */
export const addLegacyRecordFields = (record: HistoryRecord): HistoryRecord & LegacyRecord =>
  addLegacyFields(record, WITHOUT_SWITCHES) as HistoryRecord & LegacyRecord
