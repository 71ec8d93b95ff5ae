/** The history record of a log entry. It has no secrets and no tokens: storage has salted ids only. */

import { asText } from './json.ts'
import type { EntryFact, EntryRecord } from './history.ts'
import { clampMicros, micros, MICROS_PER_SECOND, type Micros } from './micros.ts'
import type { Change, NodeId, StoredValue, WalEntry, WalIndex } from './wal.ts'

/** `node` is the active node that has written the entry. */
export function entryRecord(t: Micros, node: NodeId, entry: WalEntry): EntryRecord {
  const { term, index, request, changes, digest } = entry
  const [first] = changes
  const key = first?.key ?? ''
  const facts: EntryFact[] = []
  let primaryIndex: WalIndex | undefined
  for (const change of changes) {
    if (change.key === PRIMARY_POSITION && change.value !== null) primaryIndex = (change.value as Position).index
    const fact = factOf(change, entry.time)
    if (fact !== null) facts.push(fact)
  }
  const deleted = first?.value === null
  // The fields are listed one by one, because V8 takes ten times as long to spread an object.
  const record: { -readonly [K in keyof EntryRecord]: EntryRecord[K] } = {
    kind: 'entry',
    t,
    node,
    term,
    index,
    request,
    key,
    keys: changes.length,
    deleted,
    digest,
  }
  if (primaryIndex !== undefined) record.primaryIndex = primaryIndex
  if (facts.length > 0) record.facts = facts
  return record
}

/** Key prefixes in storage (`storage/keys.ts` of the node). */
const TOKENS = 'sys/token/id/'
const ACCESSORS = 'sys/token/accessor/'
const LEASES = 'sys/expire/id/'
const OWNED_LEASES = 'sys/expire/token/'
const MOUNTED = 'logical/'
const METADATA = '/metadata/'
/** The storage key that records how much of the primary's log a secondary has copied. */
const PRIMARY_POSITION = 'core/performance-replication/position'

interface Position {
  readonly index: WalIndex
}

/** A history keeps this many characters of a salted id: the prefix, and 64 bits in hexadecimal. */
const ID_LENGTH = 17

/** The fields of stored values from which an `EntryFact` is built. They can hold values of any type. */
interface Stored {
  readonly saltedId?: unknown
  readonly parent?: unknown
  readonly numUses?: unknown
  readonly creationTime?: unknown
  readonly explicitMaxTtl?: unknown
  readonly expireTime?: unknown
  readonly currentVersion?: unknown
  readonly versions?: Readonly<Record<string, StoredVersion | undefined>>
}
interface StoredVersion {
  readonly deletionTime?: unknown
  readonly destroyed?: unknown
}

function factOf({ key, value, scope }: Change, now: Micros): EntryFact | null {
  if (key.startsWith('sys/')) {
    if (key.startsWith(TOKENS)) return tokenFact(key.slice(TOKENS.length, TOKENS.length + ID_LENGTH), value, now)
    if (key.startsWith(LEASES)) return leaseFact(nameIn(key), value, now)
    if (key.startsWith(OWNED_LEASES)) return ownedLeaseFact(key, value)
    if (value === null || !key.startsWith(ACCESSORS)) return null
    return { what: 'accessor', id: asText((value as Stored).saltedId).slice(0, ID_LENGTH) }
  }
  if (!key.startsWith(MOUNTED) || key.indexOf(METADATA, MOUNTED.length) < 0) return null
  const fact: SecretFact | null =
    value === null ? { what: 'secret-deleted', key } : secretFact(key, value as Stored, now)
  return fact !== null && scope === 'local' ? { ...fact, local: true } : fact
}

type SecretFact = Extract<EntryFact, { readonly what: 'secret' | 'secret-deleted' }>

/** Checks the type of each field, because a KV version 1 secret below `metadata/` can hold anything in them. */
function secretFact(key: string, { currentVersion, versions }: Stored, now: Micros): SecretFact | null {
  if (typeof currentVersion !== 'number') return null
  const { deletionTime, destroyed } = versions?.[currentVersion] ?? NOT_DELETED
  if (destroyed === true) return { what: 'secret', key, version: currentVersion, destroyed: true }
  if (typeof deletionTime !== 'number' || !Number.isSafeInteger(deletionTime - now))
    return { what: 'secret', key, version: currentVersion }
  return { what: 'secret', key, version: currentVersion, until: clampMicros(deletionTime - now) }
}

const NOT_DELETED: StoredVersion = {}

function tokenFact(id: string, value: StoredValue | null, now: Micros): EntryFact {
  if (value === null) return { what: 'token-deleted', id }
  const { parent, numUses, creationTime, explicitMaxTtl } = value as Stored
  return {
    what: 'token',
    id,
    parent: asText(parent).slice(0, ID_LENGTH),
    uses: numberOf(numUses),
    age: micros(now - numberOf(creationTime)),
    maxTtl: clampMicros(numberOf(explicitMaxTtl) * MICROS_PER_SECOND),
  }
}

/** Returns the last segment of a lease's key, which is the salted id for a token and a random name for a secret. */
const nameIn = (key: string): string => key.slice(key.lastIndexOf('/') + 1)

const SALTED_ID = /^h(?:[0-9a-f]{16}|[0-9a-f]{64})$/

/** Returns the fact for the lease of a token. Leases of secrets are covered by `ownedLeaseFact`. */
function leaseFact(name: string, value: StoredValue | null, now: Micros): EntryFact | null {
  if (!SALTED_ID.test(name)) return null
  const id = name.slice(0, ID_LENGTH)
  if (value === null) return { what: 'lease-deleted', id }
  const { expireTime } = value as Stored
  return { what: 'lease', id, ttl: typeof expireTime === 'number' ? clampMicros(expireTime - now) : null }
}

function ownedLeaseFact(key: string, value: StoredValue | null): EntryFact {
  const id = key.slice(OWNED_LEASES.length, OWNED_LEASES.length + ID_LENGTH)
  return { what: value === null ? 'secret-lease-deleted' : 'secret-lease', id, lease: nameIn(key) }
}

const numberOf = (value: unknown): number => (typeof value === 'number' ? value : 0)
