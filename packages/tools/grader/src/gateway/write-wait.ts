/**
 * Keeps a held standby from delaying the writes that it forwards. A Vault standby waits until it has applied such a
 * write, which a held standby never does, and then adds a warning (docs/vault/replication.md#wait-warning). The trials
 * test neither the wait nor the warning, so the cluster does not wait, and the gateway removes the warning.
 */

import type { HttpResponse } from '@fourtwelve/http'
import { dialectOf, micros, type ServerConfig } from '@fourtwelve/protocol'
import { fieldOf, findHeader, parseBody } from './exchanges.ts'

export const disableWriteWait = (config: ServerConfig): ServerConfig =>
  dialectOf(config).waitsForWrites
    ? { ...config, replication: { ...config.replication, best_effort_wal_wait_duration: micros(0) } }
    : config

/** Matches the last item of a response's `warnings`. The text is edited, because parsing would round large numbers. */
const WAIT_WARNING = /(?:\[|(,))"Timeout hit while waiting for local replicated cluster[^"]*"\](?=,"auth":)/
const CONTENT_FIELDS: readonly string[] = ['data', 'auth', 'wrap_info', 'warnings', 'mount_type']

/**
 * Removes the standby's warning that its wait has timed out. If the warning was the only content, the active node had
 * sent a 204, so that status is restored.
 */
export function removeWaitWarning(response: HttpResponse | null): HttpResponse | null {
  if (response === null || findHeader(response.headers, 'x-fourtwelve-wait-timed-out') !== 'true') return response
  const text = response.body?.toString() ?? ''
  const body = text.replace(WAIT_WARNING, (_, comma?: string) => (comma === undefined ? 'null' : ']'))
  if (body === text) return response
  const envelope = parseBody(body)
  const hasContent = CONTENT_FIELDS.some((name) => Boolean(fieldOf(envelope, name)))
  return hasContent ? { ...response, body } : { ...response, status: 204, body: null }
}
