/** What messages and replies add to the fingerprint of a run. */

import type { SendResult } from '@fourtwelve/runtime-contract'
import { DIGEST_START, mixNumber } from '@fourtwelve/protocol'
import type { PeerMessage, RequestId } from '@fourtwelve/vault-node'

export function messageDetail(message: PeerMessage): number {
  switch (message.kind) {
    case 'append':
      return message.entries.at(-1)?.digest ?? message.commit
    case 'commit':
      return message.commit
    case 'snapshot':
      return message.snapshot.chain
    case 'probe-response':
      return message.lastIndex
    case 'append-response':
      return message.matchIndex
    case 'probe':
      return 0
    case 'wal-request':
      return message.received
    case 'wal':
      return message.after
    case 'wal-snapshot':
      return message.index
    case 'forward':
    case 'call':
    case 'handle':
      return message.id
    case 'want-events':
    case 'events-wanted':
    case 'stop-events':
    case 'event':
      return 0
    case 'reply':
    case 'decline':
    case 'read-index':
      return message.call
    case 'echo':
    case 'echo-reply':
      return message.sentAt
    case 'heartbeat':
    case 'heartbeat-response':
    case 'timeout-now':
    case 'transfer-declined':
    case 'stale-term':
      return message.term
    case 'vote-request':
      return message.term * 4 + (message.preVote ? 2 : 0) + (message.transfer ? 1 : 0)
    case 'vote-response':
      return message.term * 4 + (message.preVote ? 2 : 0) + (message.granted ? 1 : 0)
  }
}

/**
 * Computes a fast digest of a reply from its status, its `X-Vault-Index` and the top level of its body. Strings are
 * only sampled. Nested values are skipped, because hashing them would take a quarter of the time in a run of lookups,
 * and the data that they depend on reaches the fingerprint in other ways.
 */
export function replyDigest(request: RequestId, result: SendResult): number {
  const start = mixNumber(DIGEST_START, request)
  if (result.kind === 'lost') return mixWord(start, sampleOf(result.reason))
  const { status, index, body } = result.value.reply
  let digest = mixPlain(mixNumber(start, status), index)
  // `for...in` avoids allocating a list of keys, and is safe because bodies are plain data.
  for (const key in body) digest = mixPlain(digest, body[key])
  return digest
}

/** The words that are hashed in place of values that are neither numbers nor strings. */
const MARKERS = { null: 0x6e75_6c6c, true: 0x7472_7565, false: 0x6661_6c73, nested: 0x6e65_7374 } as const

function mixPlain(digest: number, value: unknown): number {
  if (typeof value === 'string') return mixWord(digest, sampleOf(value))
  if (typeof value === 'number') return mixNumber(digest, value)
  if (typeof value === 'boolean') return mixWord(digest, value ? MARKERS.true : MARKERS.false)
  return mixWord(digest, value === null ? MARKERS.null : MARKERS.nested)
}

/**
 * Samples a string into 32 bits, from its length, two inner characters, and the last two, where times and MACs differ
 * first.
 */
function sampleOf(text: string): number {
  const { length } = text
  if (length < 2) return length === 0 ? 0 : text.charCodeAt(0)
  const end = text.charCodeAt(length - 1) ^ (text.charCodeAt(length - 2) << 8)
  return (
    end ^ (text.charCodeAt(length >> 1) << 16) ^ (text.charCodeAt(length >> 2) << 24) ^ Math.imul(length, 0x9e3779b1)
  )
}

function mixWord(digest: number, word: number): number {
  const mixed = Math.imul(digest ^ word, 0x85ebca6b)
  return (mixed ^ (mixed >>> 13)) >>> 0
}
