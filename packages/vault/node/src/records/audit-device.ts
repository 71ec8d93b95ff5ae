/** Audit devices and their settings, as they are stored. */

export interface AuditDevice {
  /** The path ends in `/`. */
  readonly path: string
  readonly type: 'file'
  readonly description: string
  readonly options: Readonly<Record<string, string>>
  readonly local: boolean
  /** Each device has its own salt, so its hashes differ from those of other devices. */
  readonly salt: string
}

/** Stored at AUDITED_HEADERS_KEY: request headers that are logged, in lower case, and whether as hashes. */
export type AuditedHeaders = Readonly<Record<string, { readonly hmac: boolean }>>

export const DEFAULT_AUDITED_HEADERS: AuditedHeaders = {
  'correlation-id': { hmac: false },
  'user-agent': { hmac: false },
  'x-correlation-id': { hmac: false },
}
