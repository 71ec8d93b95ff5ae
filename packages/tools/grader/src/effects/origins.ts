/** Finds out whether a value that a program writes has come from Vault. */

import type { JsonValue } from '@fourtwelve/protocol'
import { isReceived, listLeaves, type Leaf, type Recording, type Scalar } from './recording.ts'

/** A shorter text may be part of a generated value by chance. */
const TRACED_LENGTH_MIN = 6
/** Vault's numbers under these names change when a write is repeated, or when a retry takes time. */
const COUNTER = /version|revision|ttl|lease_duration|(?:^|[._])(?:cas|rev)$/i

const cache = new WeakMap<Recording, readonly Leaf[]>()

/** Lists the values that the program got from Vault, except for those that it had sent before. */
function listReceived(run: Recording): readonly Leaf[] {
  const known = cache.get(run)
  if (known !== undefined) return known
  const own = new Set<Scalar>()
  const received = new Map<string, Leaf>()
  for (const transfer of run.transfers) {
    for (const { value } of listLeaves(transfer.sent)) if (typeof value === 'string') own.add(value)
    if (!isReceived(transfer)) continue
    for (const leaf of listLeaves(transfer.returned))
      if (!own.has(leaf.value)) received.set(`${leaf.keys.at(-1)} ${leaf.value}`, leaf)
  }
  const leaves = [...received.values()]
  cache.set(run, leaves)
  return leaves
}

/** Returns the names of the fields of Vault's responses whose values are part of `value`, such as `client_token`. */
export function findOrigins(value: Scalar, run: Recording): readonly string[] {
  if (typeof value !== 'string') return []
  const isPart = (part: Scalar): boolean =>
    typeof part === 'string' && part.length >= TRACED_LENGTH_MIN && value.includes(part)
  return listReceived(run).flatMap((leaf) => (isPart(leaf.value) ? leaf.keys.slice(-1) : []))
}

/**
 * Whether the field holds a version or a TTL that the program has copied from Vault. Vault must have returned the
 * number before the program wrote it, because a counter of the program's own can equal the version of its write.
 */
export function isVaultsCounter(field: string, values: readonly Scalar[], { transfers }: Recording): boolean {
  if (!COUNTER.test(field)) return false
  const hasCounter = (body: JsonValue, wanted: Scalar): boolean =>
    listLeaves(body).some(({ keys, value }) => String(value) === String(wanted) && COUNTER.test(keys.at(-1) ?? ''))
  return values.every((value) => {
    const first = transfers.find(
      (transfer) => hasCounter(transfer.sent, value) || (isReceived(transfer) && hasCounter(transfer.returned, value)),
    )
    return first !== undefined && !hasCounter(first.sent, value)
  })
}
