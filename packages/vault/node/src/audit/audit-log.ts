/**
 * Logs requests and their responses to the audit devices (docs/vault/system.md#audit).
 *
 * Invariants:
 * - A standby may log a request before it forwards it, but does not log the response that it relays. What a node
 *   answers about itself, and a 412, is not logged.
 * - Without devices, a request costs one look at an empty list.
 */

import { randomUuid, type JsonObject, type VaultReply } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import type { Content } from '@fourtwelve/vault-sdk'
import type { ResolvedRequest } from '../messages/resolved-request.ts'
import type { AuditDevice } from '../records/audit-device.ts'
import { settingsOf } from '../records/settings.ts'
import type { PresentedToken } from '../records/token-entry.ts'
import type { Turn } from '../state/turn.ts'
import { describeRequest, describeResponse, omitZeroValues } from './entry.ts'

/**
 * Holds the error for a rejected request. For an allowed request, it says whether the operation is `create` or
 * `update`.
 */
type Admission = { readonly error: string } | { readonly isCreating: () => boolean }

/** Logs a request before it is handled, or with the error that rejects it. Returns the request to continue with. */
export function auditRequest<R extends ResolvedRequest>(
  turn: Turn,
  request: R,
  token: PresentedToken | null,
  admission: Admission,
): R {
  const { auditDevices } = settingsOf(turn.node)
  if (auditDevices.length === 0 || request.route?.spec?.nodeLocal === true) return request
  const isAllowed = 'isCreating' in admission
  const error = isAllowed ? '' : admission.error
  const audit = { id: randomUuid(turn.crypto), token, isAllowed, isCreating: isAllowed && admission.isCreating() }
  const audited = { ...request, audit }
  for (const device of auditDevices)
    writeEntry(turn, device, { type: 'request', ...describeRequest(turn, audited, device), ...errorField(error) })
  return audited
}

/** Keeps the display name of a new token for the audit log, because the response itself does not contain it. */
export const withDisplayName = (request: ResolvedRequest, content: Content): ResolvedRequest =>
  request.audit === undefined || content.kind !== 'auth'
    ? request
    : { ...request, audit: { ...request.audit, displayName: content.displayName ?? '' } }

/** Logs the response to a request that was logged. */
export function auditResponse(turn: Turn, request: ResolvedRequest, reply: VaultReply): void {
  if (request.audit === undefined) return
  const errors = (reply.body?.['errors'] ?? []) as readonly string[]
  for (const device of settingsOf(turn.node).auditDevices) {
    const entry = omitZeroValues({
      type: 'response',
      ...describeRequest(turn, request, device),
      ...describeResponse(turn, request, reply, device),
    })
    writeEntry(turn, device, { ...entry, ...errorField(errors[0] ?? '') })
  }
}

const errorField = (error: string): JsonObject => (error === '' ? {} : { error })

/**
 * Writes an audit entry as a line of JSON. A restored device can have a `prefix`, which is ignored unless the server
 * allows prefixes.
 */
export function writeEntry({ node, effects, now }: Turn, { options }: AuditDevice, entry: JsonObject): void {
  const prefix = node.config.allow_audit_log_prefixing === true ? (options['prefix'] ?? '') : ''
  const line = `${prefix}${JSON.stringify({ time: rfc3339Nano(now), ...entry })}\n`
  effects.push({ kind: 'audit', ...readTarget(options), line })
}

export function readTarget(options: AuditDevice['options']): { readonly file: string; readonly mode: number } {
  const { mode = '', file_path: file = options['path'] ?? '' } = options
  return { file, mode: Number.parseInt(mode, 8) || DEFAULT_MODE }
}

const DEFAULT_MODE = 0o600
