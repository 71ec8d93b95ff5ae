/** Label and details of each event in a transcript. The format is described in `transcript.ts`. */

import {
  dialectOfIndex,
  isBehind,
  type CallRecord,
  type EntryRecord,
  type HistoryRecord,
  type ReplyRecord,
  type TokenRecord,
} from '@fourtwelve/protocol'
import { oneLine, truncate } from '@fourtwelve/text'

/** The errors of a response are cut to this many characters. */
const ERRORS_MAX = 100
const GAP = '  '

export function recordLabel(record: HistoryRecord): string {
  switch (record.kind) {
    case 'run':
      return 'run'
    case 'call':
      return '->'
    case 'reply':
      return '<-'
    case 'entry':
      return record.deleted ? 'delete' : 'entry'
    case 'renumber':
      return 'renumber'
    case 'recover':
      return 'restart'
    case 'commit':
    case 'apply':
    case 'fault':
    case 'lead':
    case 'resign':
    case 'final-state':
      return record.kind
  }
}

export function recordDetails(record: HistoryRecord): string {
  switch (record.kind) {
    case 'run':
      return record.scenario
    case 'call':
      return callDetails(record)
    case 'reply':
      return replyDetails(record)
    case 'entry':
      return entryDetails(record)
    case 'commit':
      return `#${record.index}`
    case 'apply': {
      const first = record.from + 1
      return first === record.index ? `#${first}` : `#${first}..#${record.index}`
    }
    case 'lead':
    case 'resign':
    case 'recover':
      return `term ${record.term}${GAP}through #${record.index}`
    case 'renumber':
      return `${record.reason}${GAP}epoch ${record.epoch}`
    case 'final-state':
      return `term ${record.term}${GAP}applied #${record.applied}`
    case 'fault':
      return [`${record.fault} ${record.target}`.trimEnd(), record.note].join(GAP).trimEnd()
  }
}

const FORWARD_HEADERS = {
  '': [],
  forward: ['X-Vault-Forward'],
  inconsistent: ['X-Vault-Inconsistent'],
} as const satisfies Record<CallRecord['forward'], readonly string[]>

function callDetails({ id, attempt, session, method, path, token, index, forward, inconsistent }: CallRecord): string {
  return [
    `call ${id}`,
    session,
    `${method} ${shortKey(path)}`,
    describeToken(token),
    ...index.map((header) => `index ${headerIndex(header)}`),
    ...FORWARD_HEADERS[forward],
    ...(inconsistent?.[0] === 'await-state' ? [inconsistent.join(', ')] : []),
    ...(attempt > 1 ? [`attempt ${attempt}`] : []),
  ].join(GAP)
}

function replyDetails(reply: ReplyRecord): string {
  const { id, status, errors, applied, required, servedBy, node, forwarded, lastWritten, index, token } = reply
  const error = truncate(oneLine(errors.join('; ')), ERRORS_MAX)
  const cause = forwarded ?? null
  // With an RPC the node itself responds: the active node only writes.
  const handled =
    servedBy === undefined || servedBy === node
      ? cause === null
        ? ''
        : `(${cause})`
      : `by ${servedBy} (${cause ?? 'unknown'})`
  const lacksIndex = isBehind(reply) && required !== undefined && required > (applied ?? 0)
  return [
    `call ${id}`,
    status === 0 ? 'lost' : String(status),
    ...(applied === undefined ? [] : [`at #${applied}`]),
    ...(lacksIndex ? [`required #${required}`] : []),
    ...(handled === '' ? [] : [handled]),
    ...(lastWritten === undefined || lastWritten === 0 ? [] : [`wrote #${lastWritten}`]),
    ...(index === null ? [] : [`index ${headerIndex(index)}`]),
    ...(token === null ? [] : [`new ${describeToken(token)}`]),
    ...(reply.waitTimedOut === true ? ['wait timed out'] : []),
    ...(error === '' ? [] : [error]),
  ].join(GAP)
}

/** `request` is the id of the call, or 0 for writes of the node itself. */
function entryDetails({ index, key, keys, request }: EntryRecord): string {
  const all = keys > 1 ? `${shortKey(key)} +${keys - 1}` : shortKey(key)
  return [`#${index}`, all, ...(/^[1-9]\d*$/.test(request) ? [`call ${request}`] : [])].join(GAP)
}

function describeToken(token: TokenRecord): string {
  switch (token.type) {
    case 'none':
      return 'no token'
    case 'service':
      return `token #${token.index}${Number(token.epoch) === 0 ? '' : ` of epoch ${token.epoch}`}`
    case 'short':
    case 'batch':
    case 'other':
      return `${token.type} token`
  }
}

/** The local index in a value of X-Vault-Index. */
function headerIndex(header: string): string {
  const state = dialectOfIndex(header)?.decodeIndex(header) ?? null
  return state === null ? '(unreadable)' : `#${state.localIndex}`
}

/** Characters of an id that are shown. */
const ID_SHOWN = 8

/** A salted id, a UUID, or a random string of 24 characters or more. */
const LONG_ID =
  /\bh[0-9a-f]{16,}\b|\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|\b(?=[A-Za-z]*\d)[0-9A-Za-z]{24,}\b/g

/** Shortens the ids in a path: `sys/token/id/h3f9a2c71…`. */
export const shortKey = (key: string): string => key.replace(LONG_ID, (id) => `${id.slice(0, ID_SHOWN)}…`)
