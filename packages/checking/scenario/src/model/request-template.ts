/**
 * A request in a scenario: `${name}` is replaced by a saved value. `path` has no `/v1/`.
 */

import type { ForwardCause, JsonObject, JsonValue, Method, Micros, NodeId } from '@fourtwelve/protocol'

export interface RequestTemplate {
  readonly method: Method
  readonly path: string
  readonly query: Readonly<Record<string, string | readonly string[]>>
  readonly body: JsonObject | null
  readonly token: TokenChoice
  /** Names of saved values. Each becomes an X-Vault-Index header. */
  readonly index: readonly string[]
  /** Whether to send `X-Vault-Forward: active-node`. */
  readonly forward: boolean
  /**
   * The value of `X-Vault-Inconsistent`, or an empty string for no header. A list sends the header once for each value.
   */
  readonly inconsistent: string | readonly string[]
  /**
   * The TTL for `X-Vault-Wrap-TTL`. It is omitted unless the file sets it, because the partial results of earlier
   * releases have a digest of the parsed scenario.
   */
  readonly wrapTtl?: Micros
  /** The client's IP address, or null for the loopback address. */
  readonly remoteAddress: string | null
  readonly save: readonly Save[]
  readonly expect: ReplyExpectation | null
}

/** These are the fields of a `put` that states only its path and its body. */
export const ROOT_WRITE: Omit<RequestTemplate, 'path' | 'body'> = {
  method: 'PUT',
  query: {},
  token: { kind: 'root' },
  index: [],
  forward: false,
  inconsistent: '',
  remoteAddress: null,
  save: [],
  expect: null,
}

type TokenChoice =
  | { readonly kind: 'root' }
  | { readonly kind: 'none' }
  | { readonly kind: 'saved'; readonly name: string }

/** A value of a response that is saved as `name`. */
export type Save =
  | { readonly name: string; readonly from: 'index' }
  | { readonly name: string; readonly from: 'body'; readonly path: BodyPath }

/** The path to a value in a JSON body, as keys and list positions, such as `['data', 'keys', '0']`. */
export type BodyPath = readonly string[]

/** The expected response. Null and empty values are not checked. */
export interface ReplyExpectation {
  /** `status` lists the acceptable status codes. The code 0 stands for no response. */
  readonly status: readonly number[]
  /** Text that one of the response's errors must contain. */
  readonly error: string | null
  /** Text that one of the response's warnings must contain. */
  readonly warning: string | null
  readonly body: readonly BodyExpectation[]
  /** The node that must have handled the request. */
  readonly servedBy: NodeId | null
  /** Whether the request must have been forwarded, or for which cause. */
  readonly forwarded: boolean | ForwardCause | null
  /** Minimum duration of the operation. */
  readonly after: Micros | null
  /** Maximum duration of the operation. */
  readonly within: Micros | null
}

export type BodyExpectation =
  | { readonly path: BodyPath; readonly is: 'equal'; readonly to: JsonValue }
  | { readonly path: BodyPath; readonly is: 'matching'; readonly pattern: string }
  | { readonly path: BodyPath; readonly is: 'present' | 'absent' }

export const NOTHING_EXPECTED: ReplyExpectation = {
  status: [],
  error: null,
  warning: null,
  body: [],
  servedBy: null,
  forwarded: null,
  after: null,
  within: null,
}

interface ExpectKey {
  /** The key's name in a scenario file. */
  readonly name: string
  /**
   * A key of the kind `content` checks the response itself, which a real server sends too. A key of the kind `serving`
   * checks which node served the request or how long that took, so `run --against` reports it as unchecked.
   */
  readonly kind: 'content' | 'serving'
}

export const EXPECT_KEYS: Readonly<Record<keyof ReplyExpectation, ExpectKey>> = {
  status: { name: 'status', kind: 'content' },
  error: { name: 'error', kind: 'content' },
  warning: { name: 'warning', kind: 'content' },
  body: { name: 'body', kind: 'content' },
  servedBy: { name: 'served_by', kind: 'serving' },
  forwarded: { name: 'forwarded', kind: 'serving' },
  after: { name: 'after', kind: 'serving' },
  within: { name: 'within', kind: 'serving' },
}

const ALL_KEYS = Object.keys(EXPECT_KEYS) as readonly (keyof ReplyExpectation)[]

const isStated = (value: unknown): boolean => (Array.isArray(value) ? value.length > 0 : value != null)

export const listStatedKeys = (
  expect: ReplyExpectation | null,
  kind: ExpectKey['kind'],
): readonly (keyof ReplyExpectation)[] =>
  expect === null ? [] : ALL_KEYS.filter((key) => EXPECT_KEYS[key].kind === kind && isStated(expect[key]))

/** Returns whether `expect` checks the status, the body, an error or a warning, and not only a node or a duration. */
const checksContent = (expect: ReplyExpectation | null): boolean => listStatedKeys(expect, 'content').length > 0

/**
 * Returns whether `expect` names a status, or requires something that a response must contain. A field that must be
 * absent or null does not make an error acceptable, because an error's body lacks nearly every field.
 */
export const acceptsErrors = (expect: ReplyExpectation | null): boolean =>
  expect !== null &&
  checksContent({
    ...expect,
    body: expect.body.filter((item) => (item.is === 'equal' ? item.to !== null : item.is !== 'absent')),
  })
