/**
 * From the content of a response to the reply that a client receives: envelope, errors, warnings, X-Vault-Index
 * (observed on Vault).
 *
 * Invariant: envelope keys are in Vault's order. In Vault's dialect, only a successful reply to a request that wrote
 * can have X-Vault-Index (docs/vault/replication.md#index-on-responses).
 */

import {
  dialectOf,
  encodeIndexState,
  lacksIndexHeaders,
  isJsonObject,
  NO_INDEX,
  randomUuid,
  sortKeys,
  walIndex,
  WARNING_HEADER,
  SNAPSHOT_TYPE,
  type CryptoPort,
  type JsonObject,
  type VaultReply,
  type WalIndex,
} from '@fourtwelve/protocol'
import { entriesBetween } from '@fourtwelve/raft'
import { errorList } from '@fourtwelve/vault-sdk/formats'
import type { Content } from '@fourtwelve/vault-sdk'
import type { ResolvedRequest } from '../messages/resolved-request.ts'
import { isSecondary, primaryIndex } from '../records/replication-role.ts'
import type { Turn } from '../state/turn.ts'
import { listFieldWarnings, NO_EFFECT_HEADER } from './field-warnings.ts'

/** Builds the reply for a handler's content. `wrote` is the last index that was written for the request, or 0. */
export function replyOf(turn: Turn, request: ResolvedRequest, content: Content, wrote: WalIndex): VaultReply {
  const reply = withOwnWarnings(turn, request, content, injectData(request, plainReplyOf(turn, request, content)))
  // A server streams a snapshot, so the headers are sent before an index could be added.
  if (content.kind === 'text' && content.type === SNAPSHOT_TYPE) return reply
  if (lacksIndexHeaders(turn.node.config)) return reply
  if (dialectOf(turn.node.config).indexOn === 'successes') return withLatestIndex(turn, request, reply)
  // Vault writes plain and text responses before it adds the index (docs/vault/replication.md#index-on-responses).
  const isIndexed = content.kind !== 'plain' && content.kind !== 'text' && showsIndex(turn, request)
  return isIndexed ? withIndex(turn, request, reply, wrote) : reply
}

const showsIndex = ({ node }: Turn, { route }: ResolvedRequest): boolean =>
  route?.spec?.revokes !== true || node.config.switches.index_on_revoke === 'on'

/**
 * Adds the node's applied index, as OpenBao does to every backend reply without errors. That includes a 404 with data.
 */
function withLatestIndex({ node, crypto }: Turn, { route }: ResolvedRequest, reply: VaultReply): VaultReply {
  if (route?.spec?.nodeLocal === true || reply.body?.['errors'] !== undefined) return reply
  const { localIndex, raft, config, cluster } = node
  const index = route?.spec?.skipsCommitWait === true ? walIndex(Math.min(localIndex, raft.log.committed)) : localIndex
  return { ...reply, index: dialectOf(config).encodeIndex(crypto, cluster, index, NO_INDEX) }
}

export function withIndex(turn: Turn, request: ResolvedRequest, reply: VaultReply, wrote: WalIndex): VaultReply {
  if (wrote === 0 && (request.primary?.lastWritten ?? NO_INDEX) === 0) return reply
  if (reply.status >= 400 || turn.node.config.switches.edition === 'community') return reply
  return { ...reply, index: encodeWrittenIndex(turn, request, wrote) }
}

/** Returns the value of X-Vault-Index that requires everything that a request has written. */
export function encodeWrittenIndex(turn: Turn, { primary }: ResolvedRequest, wrote: WalIndex): string {
  const { node } = turn
  const wroteThere = primary?.lastWritten ?? NO_INDEX
  // A node that has just stopped being active waits for no commit, and may lose the rest of its log.
  const applied =
    node.role === 'active' ? node.localIndex : walIndex(Math.min(node.localIndex, node.raft.log.committed))
  const local = wrote === 0 ? applied : wrote
  const replicated = isSecondary(node) ? wroteThere || primaryIndex(node) : lastReplicated(turn, local)
  return encodeIndexState(turn.crypto, node.cluster, local, replicated)
}

/**
 * Returns the index of the request's last write that is replicated to secondaries, or 0 if there is none, as for
 * tokens. On a standby it is always 0, because its calls to the active node are for tokens and leases.
 */
function lastReplicated({ node, written }: Turn, wrote: WalIndex): WalIndex {
  if (node.role !== 'active') return NO_INDEX
  const entries = written.length > 0 ? written : entriesBetween(node.raft.log, walIndex(wrote - 1), wrote)
  return entries?.findLast(({ changes }) => changes.some(({ scope }) => scope === 'replicated'))?.index ?? NO_INDEX
}

/**
 * Some older paths have their data at the top level, too, but not with a namespace in the URL. Vault sorts it there,
 * because it comes out of a Go map.
 */
function injectData({ route, http }: ResolvedRequest, reply: VaultReply): VaultReply {
  const isOlderPath = route?.spec?.inject === true && http.path.startsWith('sys/', http.headerNamespace.length)
  const data = isOlderPath ? reply.body?.['data'] : undefined
  return isJsonObject(data) ? { ...reply, body: { ...sortKeys(data), ...reply.body } } : reply
}

/**
 * Builds the reply without X-Vault-Index and without the top-level copy of `data`. Response wrapping stores this form.
 */
export function plainReplyOf(turn: Turn, request: ResolvedRequest, content: Content): VaultReply {
  switch (content.kind) {
    // The fields are listed one by one, because V8 is slow to spread an object and then add properties.
    case 'data': {
      const { data, leaseDuration, status } = content
      // Vault writes out a response with its own status before it adds the type of the mount and its own warnings.
      if (status !== undefined)
        return {
          status,
          index: null,
          body: envelope(turn, { data, warnings: content.warnings }, '', request.audit?.id),
        }
      return enveloped(turn, request, 200, { data, leaseDuration, warnings: warningsOf(request, content.warnings) })
    }
    case 'auth':
      return enveloped(turn, request, 200, { auth: content.auth, warnings: warningsOf(request, content.warnings) })
    case 'secret':
      return enveloped(turn, request, 200, { ...content, warnings: warningsOf(request, content.warnings) })
    case 'keys': {
      const { keys } = content
      const warnings = warningsOf(request, undefined) ?? []
      return keys.length === 0 && warnings.length === 0
        ? errorReply(404, '')
        : enveloped(turn, request, 200, { data: keys.length === 0 ? {} : { keys }, warnings })
    }
    case 'done': {
      const warnings = content.warnings === undefined ? [] : (warningsOf(request, content.warnings) ?? [])
      return warnings.length === 0
        ? { status: 204, index: null, body: null }
        : enveloped(turn, request, content.status ?? 200, { warnings })
    }
    case 'missing':
      return content.data === undefined && content.warnings === undefined
        ? errorReply(404, '')
        : enveloped(turn, request, 404, content)
    case 'wrap-info':
      return { status: 200, index: null, body: envelope(turn, { wrapInfo: content.info }, '') }
    case 'error':
      return errorReply(content.status, content.wrapped === true ? errorList(content.error) : content.error)
    case 'plain':
      return { status: content.status, index: null, body: content.body }
    case 'text':
      return { status: content.status, index: null, body: null, text: { type: content.type, body: content.text } }
  }
}

/** An empty `error` gives an empty list. */
export const errorReply = (status: number, error: string): VaultReply => ({
  status,
  index: null,
  body: { errors: error === '' ? [] : [error] },
})

/** Adds an error to those of a reply, if it has a list of them. */
export function withError(reply: VaultReply, error: string): VaultReply {
  const errors = reply.body?.['errors']
  return Array.isArray(errors) ? { ...reply, body: { ...reply.body, errors: [...errors, error] } } : reply
}

interface EnvelopeParts {
  readonly data?: JsonObject | null | undefined
  readonly leaseId?: string
  readonly renewable?: boolean
  readonly auth?: JsonObject
  /** An envelope with `wrapInfo` has an empty `request_id`, because the real response is stored for unwrapping. */
  readonly wrapInfo?: JsonObject
  readonly warnings?: readonly string[] | undefined
  /** The lease duration is in seconds. */
  readonly leaseDuration?: number | undefined
}

function enveloped(turn: Turn, { route, audit }: ResolvedRequest, status: number, parts: EnvelopeParts): VaultReply {
  // Vault sets `mount_type` only after it has serialized a 202 or a 404, and never for paths that need no token.
  const hasType = status === 200 && route?.spec?.unauthenticated !== true && route?.spec?.kvPreflight !== true
  return {
    status,
    index: null,
    body: envelope(turn, parts, hasType ? (route?.mount.type ?? '') : '', audit?.id),
  }
}

function envelope({ node, crypto }: Turn, parts: EnvelopeParts, mountType: string, id?: string): JsonObject {
  const body = vaultEnvelope(crypto, parts, mountType, id)
  if (dialectOf(node.config).namesMountType) return body
  const { mount_type: _, ...rest } = body
  return rest
}

const vaultEnvelope = (crypto: CryptoPort, parts: EnvelopeParts, mountType: string, id?: string): JsonObject => ({
  request_id: parts.wrapInfo === undefined ? (id ?? randomUuid(crypto)) : '',
  lease_id: parts.leaseId ?? '',
  renewable: parts.renewable ?? false,
  lease_duration: parts.leaseDuration ?? 0,
  data: parts.data ?? null,
  wrap_info: parts.wrapInfo ?? null,
  warnings: parts.warnings === undefined || parts.warnings.length === 0 ? null : parts.warnings,
  auth: parts.auth ?? null,
  mount_type: mountType,
})

/**
 * Adds Vault's warnings about unknown fields, and about fields that the path's parameters override
 * (Vault 1.14.8, framework/backend.go).
 */
function warningsOf(
  { route, given }: ResolvedRequest,
  warnings: readonly string[] | undefined,
): readonly string[] | undefined {
  const fields = route?.spec?.fields
  if (fields === undefined) return warnings
  const names = Object.keys(given)
  const unknown = names.filter((name) => !Object.hasOwn(fields, name))
  const replaced = names.filter((name) => Object.hasOwn(route?.params ?? {}, name) && given[name] !== null)
  if (unknown.length === 0 && replaced.length === 0) return warnings
  return [
    ...(warnings ?? []),
    ...(unknown.length === 0 ? [] : [`${IGNORED}: [${unknown.sort().join(' ')}]`]),
    ...(replaced.length === 0 ? [] : [`${REPLACED}: [${replaced.sort().join(' ')}]`]),
  ]
}

const IGNORED = 'Endpoint ignored these unrecognized parameters'
const REPLACED = "Endpoint replaced the value of these parameters with the values captured from the endpoint's path"

const WAIT_WARNING =
  "Timeout hit while waiting for local replicated cluster to apply primary's write; this client may encounter stale reads of values written during this operation."

/**
 * Warns that this node has not applied the request's writes yet. A 204 becomes a 200
 * (docs/vault/replication.md#wait-warning).
 */
export const withWaitWarning = (turn: Turn, reply: VaultReply): VaultReply => withWarnings(turn, reply, [WAIT_WARNING])

/**
 * Adds fourtwelve's own warnings. A response without a body gets them only in a header, so that it keeps Vault's
 * status.
 */
function withOwnWarnings(turn: Turn, request: ResolvedRequest, content: Content, reply: VaultReply): VaultReply {
  const warnings = listFieldWarnings(request)
  const note = content.kind === 'done' ? content.note : undefined
  if ((warnings.length === 0 && note === undefined) || reply.status >= 400) return reply
  const texts = warnings.flatMap(({ text, isQuiet }) => (isQuiet ? [] : [text])).concat(note ?? [])
  const headers = {
    ...reply.headers,
    ...(warnings.length > 0 && { [NO_EFFECT_HEADER]: warnings.map(({ name }) => name).join(', ') }),
    ...(texts.length > 0 && { [WARNING_HEADER]: texts.join('; ') }),
  }
  return withWarnings(turn, { ...reply, headers }, reply.body === null ? [] : texts)
}

function withWarnings(turn: Turn, reply: VaultReply, added: readonly string[]): VaultReply {
  if (reply.status >= 400 || reply.text !== undefined || added.length === 0) return reply
  if (reply.body === null) return { ...reply, status: 200, body: envelope(turn, { warnings: added }, '') }
  const { warnings } = reply.body
  const before = Array.isArray(warnings) ? warnings : []
  return { ...reply, body: { ...reply.body, warnings: [...before, ...added] } }
}
