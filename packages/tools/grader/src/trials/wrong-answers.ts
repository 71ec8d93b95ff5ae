/** Recognizes a response that a standby has given only because it lacked one of the client's writes. */

import { isSuccessStatus, missesWrite, type NodeId } from '@fourtwelve/protocol'
import { hasBatchToken, hasWritten, isStored, type Exchange } from '../gateway/exchanges.ts'
import { isRefusedBy } from './lagging-standby.ts'

/** Returns whether a request only reads. This includes a POST that stores nothing, such as `transit/encrypt`. */
export const isReading = ({ kind, served, status }: Exchange): boolean =>
  served.lastWritten === 0 && (kind === 'read' || (kind === 'write' && status === 200))

export interface Lack {
  readonly standby: NodeId
  /** The client's writes that the standby lacks, and that were acknowledged before the request began. */
  readonly writes: readonly Exchange[]
  /** Whether the response is that of a standby even for a request that stores something. */
  readonly testsWrites: boolean
}

/** Returns what is wrong with a response, as the end of a sentence about its request, or null if nothing is. */
export function describeWrongAnswer(exchange: Exchange, { standby, writes, testsWrites }: Lack): string | null {
  const { served, status, path, position } = exchange
  const usual = position?.usual
  if (usual === undefined || served.servedBy !== standby) return null
  const missed = writes.findLast((write) => missesWrite(served, write.served))
  if (missed !== undefined && usual.kind !== 'login' && !hasWritten(usual)) {
    // A standby that lacks both the creation and the deletion of a secret gives the right 404.
    const isAbsent = status === 404 && usual.status === 404
    if (missed.path === path && isReading(usual) && !isAbsent) return 'returned a stale value'
    // A write to another path can change a storage key, such as a role, without changing what the request returns.
    if (status !== usual.status || exchange.bodyHash !== usual.bodyHash) return `missed its write to ${missed.path}`
  }
  const lacked = missed === undefined ? 'its earlier writes' : `its write to ${missed.path}`
  if (isRefusedBy(standby, exchange)) return `got a ${status} from a standby without ${lacked}`
  if (!isSuccessStatus(status)) return null
  if (usual.status >= 400) return `got a ${status} instead of a ${usual.status} from a standby without ${lacked}`
  if (testsWrites && usual.kind === 'write' && hasWritten(usual) && !hasWritten(exchange))
    return `got a ${status} from a standby, which stored nothing`
  const change = hasOtherTerms(exchange, usual) ? writes.findLast((write) => configures(write, path)) : undefined
  return change === undefined ? null : `missed its write to ${change.path}`
}

/** Returns the last write if it has returned no index, and the response is wrong because the standby lacks it. */
export function findMissedRevocation(
  { status, position, served }: Exchange,
  writes: readonly Exchange[],
): Exchange | undefined {
  const last = writes.at(-1)
  if (last === undefined || last.returnsIndex) return undefined
  const missed = writes.findLast((write) => missesWrite(served, write.served))
  const isAccepted = isSuccessStatus(status) && (position?.usual.status ?? 0) >= 400
  return missed === last || (isAccepted && missed?.returnsIndex !== true) ? last : undefined
}

/**
 * Returns whether a new token or lease has other policies, another TTL or the like than without faults. A Vault standby
 * takes these from its own copy of the role, and the response does not say which storage keys it has read.
 */
function hasOtherTerms(exchange: Exchange, { grant: usual }: Exchange): boolean {
  const { grant } = exchange
  if (grant === null || usual === null) return false
  // What a batch token creates expires with that token, so the TTL depends on the time.
  return grant.terms !== usual.terms || (grant.ttl !== usual.ttl && !hasBatchToken(exchange))
}

export const findMount = (path: string): string | undefined =>
  /^(?:sys\/(?:mounts\/)?)?((?:auth\/)?[^/]+)/.exec(path)?.[1]

/** The renewal or revocation of one token does not change the policies or the TTL of the next. */
const TOKEN_UPKEEP = /^auth\/token\/(?:renew|revoke)/

/** Returns whether a write has changed the mount of `path`, or something in that mount. */
const configures = (write: Exchange, path: string): boolean =>
  isStored(write) && write.grant === null && !TOKEN_UPKEEP.test(write.path) && findMount(write.path) === findMount(path)
