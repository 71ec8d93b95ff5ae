/**
 * The headers that Vault reads from a request, and what it makes of them before it routes
 * (docs/vault/http.md#request-headers).
 */

import type { DialectName } from '@fourtwelve/protocol'
import { CLIENT_ADDRESS_HEADER } from '../wire/debug-headers.ts'

export interface VaultHeaders {
  readonly token: string | null
  /**
   * All values of `X-Vault-Index`. The header may be repeated, and in Vault's dialect may be a comma-separated list.
   */
  readonly index: readonly string[]
  /** The value of each `X-Vault-Inconsistent` header line. */
  readonly inconsistent: readonly string[]
  readonly forward: string
  readonly noForwarding: boolean
  /** X-Vault-Wrap-TTL; empty if absent. */
  readonly wrapTtl: string
  readonly wrapFormat: string
  /** X-Vault-Namespace; null if absent or empty. */
  readonly namespace: string | null
  readonly contentType: string
  readonly userAgent: string
  readonly acceptsPrometheus: boolean
  /** X-Vault-Policy-Override; empty if absent. */
  readonly policyOverride: string
  /** X-Fourtwelve-Client-Address; null if absent. */
  readonly clientAddress: string | null
}

const NO_VALUES: readonly string[] = []
const BEARER = 'Bearer '

/**
 * Reads Vault's headers from a list of alternating lowercase names and values. If a header that takes a single value is
 * repeated, the first value is used.
 */
export function readVaultHeaders(headers: readonly string[], dialect: DialectName = 'vault'): VaultHeaders {
  const found: { -readonly [K in keyof VaultHeaders]?: VaultHeaders[K] } = {}
  let index = NO_VALUES
  let inconsistent = NO_VALUES
  let bearer: string | null = null
  for (let at = 0; at + 1 < headers.length; at += 2) {
    const value = headers[at + 1] ?? ''
    switch (headers[at] ?? '') {
      case 'x-vault-token':
        found.token ??= value
        break
      case 'authorization':
        if (value.startsWith(BEARER)) bearer ??= value.slice(BEARER.length).trim()
        break
      case 'x-vault-index':
        index = [...index, ...(dialect === 'vault' ? indexValues(value) : [value])]
        break
      case 'x-vault-inconsistent':
        inconsistent = [...inconsistent, value]
        break
      case 'x-vault-forward':
        found.forward ??= value
        break
      case 'x-vault-no-request-forwarding':
        found.noForwarding ??= value !== ''
        break
      case 'x-vault-wrap-ttl':
        found.wrapTtl ??= value
        break
      case 'x-vault-wrap-format':
        found.wrapFormat ??= value
        break
      case 'x-vault-namespace':
        found.namespace ??= value
        break
      case 'x-vault-policy-override':
        found.policyOverride ??= value
        break
      case 'content-type':
        found.contentType ??= value
        break
      case 'accept':
        // The OpenMetrics type counts only at the start of the first Accept header (docs/vault/system.md#metrics).
        found.acceptsPrometheus ??= value.startsWith('application/openmetrics-text')
        found.acceptsPrometheus ||= value.includes('prometheus/telemetry')
        break
      case 'user-agent':
        found.userAgent ??= value
        break
      case CLIENT_ADDRESS:
        found.clientAddress ??= value
    }
  }
  return {
    token: found.token || bearer || null,
    index,
    inconsistent,
    forward: found.forward ?? '',
    noForwarding: found.noForwarding ?? false,
    wrapTtl: found.wrapTtl ?? '',
    wrapFormat: found.wrapFormat ?? '',
    namespace: found.namespace || null,
    contentType: found.contentType ?? '',
    userAgent: found.userAgent ?? '',
    acceptsPrometheus: found.acceptsPrometheus ?? false,
    policyOverride: found.policyOverride ?? '',
    clientAddress: found.clientAddress ?? null,
  }
}

const CLIENT_ADDRESS = CLIENT_ADDRESS_HEADER.toLowerCase()

/**
 * Splits an `X-Vault-Index` header at its commas. An empty header yields one empty, invalid value for the node to
 * handle.
 */
function indexValues(value: string): readonly string[] {
  if (!value.includes(',')) return [value]
  const values = value.split(',').map((part) => part.trim())
  const given = values.filter((part) => part !== '')
  return given.length === 0 ? [''] : given
}

/** The media type in a Content-Type, in lower case and without parameters; empty if there is none. */
export const mediaType = (contentType: string): string => (contentType.split(';', 1)[0] ?? '').trim().toLowerCase()

/**
 * Vault handles these paths before it looks at namespaces and content types, so a client with a namespace can still
 * check a node's health.
 */
export const HANDLED_FIRST: ReadonlySet<string> = new Set([
  'sys/generate-recovery-token/attempt',
  'sys/generate-recovery-token/update',
  'sys/health',
  'sys/init',
  'sys/leader',
  'sys/seal',
  'sys/seal-status',
  'sys/storage/raft/join',
  'sys/unseal',
])

/** Prefixes the path with the namespace from the header, as nodes expect, except for the paths in HANDLED_FIRST. */
export function pathInNamespace(namespace: string | null, path: string): string {
  if (namespace === null || HANDLED_FIRST.has(path)) return path
  const name = namespace.replace(/^\//, '').replace(/\/$/, '')
  return name === '' || name === 'root' ? path : `${name}/${path}`
}
