/**
 * Validates the records of a history file, so that invariants can rely on their types.
 * ROWS has a check for each field of each kind of record. If one is missing, it does not compile.
 */

import { FAULT_NAMES } from '@fourtwelve/runtime-contract'
import {
  DIALECT_NAMES,
  FALLBACK_BEHAVIORS,
  FORWARD_CAUSES,
  HISTORY_VERSION,
  isMapping,
  OLDEST_HISTORY_VERSION,
  SWITCHES,
  type EntryFact,
  type FinalStateRecord,
  type ForwardingAllowed,
  type HistoryRecord,
  type ListenerStanza,
  type RenumberRecord,
  type ReplicatedCluster,
  type RunRecord,
  type TokenGrant,
  type TokenRecord,
} from '@fourtwelve/protocol'
import {
  byTag,
  check,
  strictObjectOf,
  exactly,
  FLAG,
  INTEGER,
  integer,
  listOf,
  NUMBER,
  objectOf,
  oneOf,
  orAbsent,
  orNull,
  ROUNDED,
  TEXT,
  TRUE_OR_ABSENT,
  UINT64,
  type Check,
} from './record-checks.ts'

/** A check for every field except `Tag`. */
type FieldsOf<Kind, Tag extends string> = { readonly [Field in Exclude<keyof Kind, Tag>]-?: Check }
type RowsOf<Kinds, Tag extends keyof Kinds & string> = {
  readonly [Word in Kinds[Tag] & string]: FieldsOf<Extract<Kinds, Readonly<Record<Tag, Word>>>, Tag>
}

/** Accepts the members of a union of strings. They are passed as a record, so that the compiler finds missing ones. */
const valuesOf = <Value extends string>(values: Readonly<Record<Value, true>>): Check => oneOf(Object.keys(values))

const FROM_0 = integer(0)
const FROM_1 = integer(1)
const DIGEST = integer(0, 2 ** 32 - 1)

const TOKEN_ID = { id: orAbsent(TEXT) }
const TOKEN_ROWS: { readonly [Type in TokenRecord['type']]: FieldsOf<Extract<TokenRecord, { type: Type }>, 'type'> } = {
  none: {},
  other: {},
  short: TOKEN_ID,
  batch: TOKEN_ID,
  service: { index: UINT64, epoch: UINT64, id: TEXT, macDigest: orAbsent(DIGEST) },
}
const TOKEN = byTag('type', TOKEN_ROWS)

const GRANT_FIELDS: FieldsOf<TokenGrant, ''> = { ttl: FROM_0, uses: FROM_0, orphan: FLAG }
const FORWARDING_FIELDS: FieldsOf<ForwardingAllowed, ''> = { header: FLAG, token: FLAG }
const LISTENER_FIELDS: FieldsOf<ListenerStanza, ''> = {
  consistency_max_index_wait: FROM_0,
  consistency_fallback_behavior: oneOf(FALLBACK_BEHAVIORS),
  consistency_missing_header_forward: FLAG,
}
const CLUSTER_FIELDS: FieldsOf<ReplicatedCluster, ''> = { name: TEXT, cluster: TEXT }

/** A secret of KV version 1 can look like one of version 2, with any number as `version`. */
const ANY_VERSION = NUMBER

const FACT_ROWS: RowsOf<EntryFact, 'what'> = {
  accessor: { id: TEXT },
  token: { id: TEXT, parent: TEXT, uses: INTEGER, age: INTEGER, maxTtl: INTEGER },
  'token-deleted': { id: TEXT },
  lease: { id: TEXT, ttl: orNull(INTEGER) },
  'lease-deleted': { id: TEXT },
  'secret-lease': { id: TEXT, lease: TEXT },
  'secret-lease-deleted': { id: TEXT, lease: TEXT },
  secret: {
    key: TEXT,
    version: ANY_VERSION,
    until: orAbsent(INTEGER),
    destroyed: TRUE_OR_ABSENT,
    local: TRUE_OR_ABSENT,
  },
  'secret-deleted': { key: TEXT, local: TRUE_OR_ABSENT },
}

/** A missing switch has its default (`reader.ts`). */
const SWITCHES_CHECK = strictObjectOf(
  Object.fromEntries(Object.entries(SWITCHES).map(([name, { values }]) => [name, orAbsent(oneOf(values))])),
  `absent: it is not one of the switches ${Object.keys(SWITCHES).join(', ')}`,
)

/** The status 0 means no response. The range is wide, because `sys/health` returns any status that is asked for. */
const STATUS = check(
  '0, or an integer from 100 to 999',
  (status) =>
    typeof status === 'number' && Number.isInteger(status) && (status === 0 || (status >= 100 && status <= 999)),
)

const t = FROM_0
const PLACE = { t, node: TEXT, index: FROM_0 }

const ROWS: RowsOf<HistoryRecord, 'kind'> = {
  run: {
    t,
    version: exactly(HISTORY_VERSION),
    scenario: TEXT,
    seed: FROM_0,
    runtime: valuesOf<RunRecord['runtime']>({ simulation: true, live: true }),
    cluster: TEXT,
    nodes: listOf(TEXT),
    switches: SWITCHES_CHECK,
    forwarding: orAbsent(objectOf(FORWARDING_FIELDS)),
    dialect: orAbsent(oneOf(DIALECT_NAMES)),
    listener: orAbsent(objectOf(LISTENER_FIELDS)),
    clusters: orAbsent(listOf(objectOf(CLUSTER_FIELDS))),
  },
  call: {
    t,
    id: FROM_1,
    op: FROM_0,
    attempt: FROM_1,
    session: TEXT,
    node: TEXT,
    method: TEXT,
    path: TEXT,
    token: TOKEN,
    bodyToken: orAbsent(TOKEN),
    index: listOf(TEXT),
    forward: oneOf(['', 'forward', 'inconsistent']),
    inconsistent: orAbsent(listOf(TEXT)),
    remembers: TRUE_OR_ABSENT,
    tampered: TRUE_OR_ABSENT,
  },
  reply: {
    t,
    id: FROM_1,
    status: STATUS,
    errors: listOf(TEXT),
    behind: TRUE_OR_ABSENT,
    index: orNull(TEXT),
    token: orNull(TOKEN),
    grant: orAbsent(objectOf(GRANT_FIELDS)),
    version: orAbsent(ANY_VERSION),
    node: orAbsent(TEXT),
    servedBy: orAbsent(TEXT),
    applied: orAbsent(FROM_0),
    nodeApplied: orAbsent(FROM_0),
    // A forged token can require an index of 64 bits.
    required: orAbsent(ROUNDED),
    epoch: orAbsent(FROM_0),
    forwarded: orAbsent(orNull(oneOf(FORWARD_CAUSES))),
    lastWritten: orAbsent(FROM_0),
    keys: orAbsent(listOf(DIGEST)),
    primaryApplied: orAbsent(FROM_0),
    waitTimedOut: orAbsent(FLAG),
    skippedWrite: TRUE_OR_ABSENT,
    unsupported: orAbsent(TEXT),
  },
  entry: {
    t,
    node: TEXT,
    term: FROM_0,
    index: FROM_1,
    request: TEXT,
    key: TEXT,
    keys: FROM_0,
    deleted: FLAG,
    digest: DIGEST,
    facts: orAbsent(listOf(byTag('what', FACT_ROWS))),
    primaryIndex: orAbsent(FROM_1),
  },
  commit: PLACE,
  apply: { ...PLACE, from: FROM_0, chain: DIGEST },
  lead: { ...PLACE, term: FROM_0 },
  resign: { ...PLACE, term: FROM_0, chain: DIGEST },
  recover: { ...PLACE, term: FROM_0, chain: DIGEST },
  renumber: { t, reason: valuesOf<RenumberRecord['reason']>({ promote: true, restore: true }), epoch: FROM_0 },
  'final-state': {
    t,
    node: TEXT,
    running: FLAG,
    role: valuesOf<FinalStateRecord['role']>({ active: true, 'performance-standby': true, standby: true }),
    term: FROM_0,
    persisted: FROM_0,
    applied: FROM_0,
    chain: DIGEST,
    pending: FROM_0,
  },
  fault: { t, fault: oneOf(FAULT_NAMES), target: TEXT, note: TEXT },
}

const CHECKS = new Map<unknown, Check>(Object.entries(ROWS).map(([kind, fields]) => [kind, objectOf(fields)]))

/** Returns what is wrong with a record, or null. `isFirst` is true for the first record of the file. */
export function validateRecord(record: unknown, isFirst: boolean): string | null {
  if (!isMapping(record)) return 'a record must be an object'
  const { kind, version } = record
  const row = CHECKS.get(kind)
  if (row === undefined) return `unknown kind of record: ${describeValue(kind)}`
  if (isFirst && kind !== 'run') return `a history must start with a \`run\` record, not \`${String(kind)}\``
  if (kind === 'run' && version !== HISTORY_VERSION) {
    return (
      `this history has format version ${describeValue(version)}, but a version from ${OLDEST_HISTORY_VERSION} to ${HISTORY_VERSION} is required: ` +
      'record it again, or use the fourtwelve that wrote it'
    )
  }
  const error = row(record)
  return error === null ? null : `\`${String(kind)}\` record: \`${error.path}\` must be ${error.expected}`
}

function describeValue(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 40))
  return Array.isArray(value) ? 'a list' : isMapping(value) ? 'an object' : String(value)
}
