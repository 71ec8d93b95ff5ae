/**
 * Which indexes a server checks for a path: the one in X-Vault-Index, and the one in the token
 * (docs/vault/requests.md#request-order).
 *
 * This list does not come from the simulated node, because the checker must not depend on what it checks, and it also
 * checks real servers. `test/repository/api-paths.test.ts` verifies that both agree. Where servers differ, no
 * invariant may rely on the answer.
 */

import { isSuccessStatus, type CallRecord, type ReplyRecord, type TokenRecord } from '@fourtwelve/protocol'
import { isSecretPath } from './secrets.ts'

export interface PathChecks {
  /** Whether X-Vault-Index is checked. */
  readonly index: boolean
  /** Whether the index in the token is checked; `unsure` where versions differ. */
  readonly token: 'checked' | 'unchecked' | 'unsure'
}

const LOGICAL: PathChecks = { index: true, token: 'checked' }
/** These paths are handled before either index is checked (docs/vault/requests.md#node-local-paths). */
const NODE_LOCAL: PathChecks = { index: false, token: 'unchecked' }
/**
 * For these paths, servers either skip the token's check or leave it to the handler. A standby that does not know an
 * auth mount yet checks a login like any other request.
 */
const OPEN: PathChecks = { index: true, token: 'unsure' }
/** If CORS is enabled, the server answers an OPTIONS request before any check. */
export const PREFLIGHT: PathChecks = { index: false, token: 'unsure' }

const SYS_PATHS: ReadonlyMap<string, PathChecks> = new Map([
  ['sys/generate-recovery-token/attempt', NODE_LOCAL],
  ['sys/generate-recovery-token/update', NODE_LOCAL],
  ['sys/health', NODE_LOCAL],
  ['sys/leader', NODE_LOCAL],
  ['sys/seal-status', NODE_LOCAL],
  ['sys/init', NODE_LOCAL],
  ['sys/seal', NODE_LOCAL],
  ['sys/unseal', NODE_LOCAL],
  ['sys/storage/raft/bootstrap', NODE_LOCAL],
  ['sys/storage/raft/join', NODE_LOCAL],
  ['sys/internal/ui/feature-flags', NODE_LOCAL],
  ['sys/monitor', OPEN],
  ['sys/in-flight-req', OPEN],
  ['sys/wrapping/lookup', OPEN],
  ['sys/wrapping/unwrap', OPEN],
  ['sys/wrapping/pubkey', OPEN],
  ['sys/replication/status', OPEN],
  ['sys/replication/performance/status', OPEN],
  ['sys/replication/dr/status', OPEN],
  ['sys/internal/specs/openapi', OPEN],
  ['sys/internal/ui/mounts', OPEN],
  ['sys/internal/ui/namespaces', OPEN],
  ['sys/decode-token', OPEN],
  ['sys/mfa/validate', OPEN],
])

const SYS_PREFIXES: readonly (readonly [prefix: string, checks: PathChecks])[] = [
  ['sys/pprof/', OPEN],
  ['sys/internal/ui/mounts/', OPEN],
  ['sys/generate-root/', OPEN],
  ['sys/rekey/', OPEN],
]

/** Matches paths that may be a login. It also matches `auth/userpass/users/login`, where `login` is a user's name. */
const LOGIN_PATH = /\/login(?:\/|$)/
/** Every path of the token store needs a token, unlike paths of other auth methods, such as `oidc/callback`. */
const TOKEN_STORE = 'auth/token/'

export const checksOf = ({ method, path }: Pick<CallRecord, 'method' | 'path'>): PathChecks =>
  method === 'OPTIONS' ? PREFLIGHT : checksOfPath(path)

/** Returns the checks that a server makes for this path with any method except OPTIONS. */
export function checksOfPath(path: string): PathChecks {
  if (path.startsWith('auth/')) {
    if (path.startsWith(TOKEN_STORE)) return LOGICAL
    return LOGIN_PATH.test(path) || path.includes('/oidc/') ? OPEN : LOGICAL
  }
  if (path.startsWith('identity/oidc/.well-known/')) return OPEN
  if (!path.startsWith('sys/')) return mayBeOpenInNamespace(path) ? OPEN : LOGICAL
  return SYS_PATHS.get(path) ?? SYS_PREFIXES.find(([prefix]) => path.startsWith(prefix))?.[1] ?? LOGICAL
}

/**
 * Matches where a namespace may end in a path, such as `/auth/` in `team/auth/jwt/login`. A history does not
 * distinguish a namespace from a folder of secrets.
 */
const NAMESPACE_END = /\/(?:auth|sys|identity\/oidc\/\.well-known)\//

function mayBeOpenInNamespace(path: string): boolean {
  const end = path.search(NAMESPACE_END)
  return end >= 0 && !isSecretPath({ path }) && checksOfPath(path.slice(end + 1)) !== LOGICAL
}

const REVOKES_BODY_TOKEN: ReadonlySet<string> = new Set(['auth/token/revoke', 'auth/token/revoke-orphan'])

/** The token that a request revokes. Undefined if it revokes none, or an unknown one. */
export function revokedToken({ path, token, bodyToken }: CallRecord): TokenRecord | undefined {
  if (path === 'auth/token/revoke-self') return token
  return REVOKES_BODY_TOKEN.has(path) ? bodyToken : undefined
}

export const LOOKUP = 'auth/token/lookup'
/**
 * A success on these paths proves that the token in the body was found. Revocation is not listed, because it also
 * succeeds for an unknown token.
 */
const FINDS_BODY_TOKEN: ReadonlySet<string> = new Set([LOOKUP, 'auth/token/renew'])

/** The token in the request's body, if the reply says that it was found. */
export const foundInBody = ({ bodyToken, path }: CallRecord, { status }: ReplyRecord): TokenRecord | null =>
  bodyToken !== undefined && isSuccessStatus(status) && FINDS_BODY_TOKEN.has(path) ? bodyToken : null
