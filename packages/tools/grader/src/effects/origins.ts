/** Finds out whether a value that a program writes was copied from one of Vault's responses. */

import type { JsonValue } from '@fourtwelve/protocol'
import { isReceived, listLeaves, type Leaf, type Recording, type Scalar } from './recording.ts'

/**
 * The minimum length of a response value that is looked for in what a program writes. A shorter one could appear in a
 * generated value by chance.
 */
export const TRACED_LENGTH_MIN = 6
/**
 * Matches the names of fields that hold a version or a TTL. Vault returns other numbers in these fields when a write is
 * repeated or a retry takes time.
 */
const COUNTER = /version|revision|ttl|lease_duration|(?:^|[._])(?:cas|rev)$/i

const cache = new WeakMap<Recording, readonly Leaf[]>()

/** Lists the values in the responses that the program received, except for strings that it had sent to Vault itself. */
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

/**
 * Returns the names of the fields of Vault's responses whose values are part of the string `value`, such as
 * `client_token`. Only strings of TRACED_LENGTH_MIN or more characters are looked for.
 */
export function findOrigins(value: Scalar, run: Recording): readonly string[] {
  if (typeof value !== 'string') return []
  const isPart = (part: Scalar): boolean =>
    typeof part === 'string' && part.length >= TRACED_LENGTH_MIN && value.includes(part)
  return listReceived(run).flatMap((leaf) => (isPart(leaf.value) ? leaf.keys.slice(-1) : []))
}

/**
 * Returns whether a field holds a version or a TTL that the program copied from a Vault response. Each value must
 * appear in a response before it appears in a request. Otherwise it may be the program's own counter, which can happen
 * to equal the version that Vault returns for the write.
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
