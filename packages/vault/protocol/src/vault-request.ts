/** A request to Vault, independent of HTTP. */

import type { JsonObject } from './json.ts'

export type Method = 'GET' | 'LIST' | 'POST' | 'PUT' | 'PATCH' | 'DELETE' | 'HEAD' | 'OPTIONS'

export const isReadMethod = (method: string): boolean => method === 'GET' || method === 'LIST' || method === 'HEAD'

export interface VaultRequest {
  readonly method: Method
  /** The path has neither the prefix `/v1/` nor the query. */
  readonly path: string
  /** The beginning of `path` that came in `X-Vault-Namespace`: `team/`, or nothing. */
  readonly headerNamespace: string
  /** Query parameters. A repeated one is a list. */
  readonly query: Readonly<Record<string, string | readonly string[]>>
  /** `X-Vault-Token`, or the Bearer token; null when there is none. */
  readonly token: string | null
  /** All values of `X-Vault-Index`, in order. */
  readonly index: readonly string[]
  /** The first value of `X-Vault-Inconsistent`; empty when absent. */
  readonly inconsistent: string
  /**
   * All values of `X-Vault-Inconsistent`, if there are several or an empty one. Only OpenBao reads them, through
   * `inconsistentValues`.
   */
  readonly inconsistentLines?: readonly string[]
  /** The first value of `X-Vault-Forward`; empty when absent. */
  readonly forward: string
  /** Whether `X-Vault-No-Request-Forwarding` has a value that is not empty. Even `false` counts. */
  readonly noForwarding: boolean
  readonly remoteAddress: string
  /** The port and the user agent are only for the audit log. A simulated client has neither. */
  readonly remotePort?: number
  readonly userAgent?: string
  /** `X-Vault-Wrap-TTL` as it was sent; empty when absent. */
  readonly wrapTtl: string
  /** `X-Vault-Wrap-Format` is `jwt`. */
  readonly wrapsAsJwt?: true
  /** The `Accept` header asks for metrics in the format of Prometheus. */
  readonly acceptsPrometheus?: true
  /** The client asks for a WebSocket, and the runtime can provide one. */
  readonly isWebSocket?: true
  /** The login in the `X-Vault-Inline-Auth-*` headers. It is set only in OpenBao's dialect. */
  readonly inlineAuth?: InlineAuth
  readonly body: RequestBody
}

/** The login request that OpenBao performs before the request itself, or the reason why its headers are invalid. */
export type InlineAuth = Pick<VaultRequest, 'method' | 'path' | 'headerNamespace' | 'body'> | { readonly error: string }

/** A `bad` body could not be read as a JSON object. Vault returns 400 `error parsing JSON` for it. */
export type RequestBody =
  | { readonly kind: 'none' }
  | { readonly kind: 'json'; readonly value: JsonObject }
  | { readonly kind: 'bad' }
  /** Unpacking is expensive, so the node asks for it after it has checked the token. It never forwards this body. */
  | { readonly kind: 'snapshot'; readonly unpack: () => UnpackedSnapshot }

export type UnpackedSnapshot = JsonObject | 'invalid' | 'too-large'

export const NO_BODY: RequestBody = { kind: 'none' }

type InconsistentFields = Pick<VaultRequest, 'inconsistent' | 'inconsistentLines'>

export const inconsistentValues = ({ inconsistent, inconsistentLines }: InconsistentFields): readonly string[] =>
  inconsistentLines ?? (inconsistent === '' ? NO_VALUES : [inconsistent])

const NO_VALUES: readonly string[] = []

export function inconsistentFields(values: readonly string[]): InconsistentFields {
  const [inconsistent = ''] = values
  return values.length > 1 || values[0] === '' ? { inconsistent, inconsistentLines: values } : { inconsistent }
}

/** The default address of a client. */
const LOOPBACK = '127.0.0.1'

export function vaultRequest(method: Method, path: string, given: Partial<VaultRequest> = {}): VaultRequest {
  return {
    method,
    path,
    headerNamespace: '',
    query: {},
    token: null,
    index: [],
    inconsistent: '',
    forward: '',
    noForwarding: false,
    remoteAddress: LOOPBACK,
    wrapTtl: '',
    body: NO_BODY,
    ...given,
  }
}
