/**
 * Looks up how the simulated node treats an API path, such as whether it needs no token or is never forwarded, so that
 * the same rules can be applied in front of a real server.
 */

import { listApiPaths } from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'

const TRAITS = [
  'nodeLocal',
  'neverForward',
  'forwardsUnchecked',
  'unauthenticated',
  'kvPreflight',
  'bodyToken',
] as const

export type PathTraits = Pick<ReturnType<typeof listApiPaths>[number]['spec'], (typeof TRAITS)[number]>

/** Matches a login path by its form alone, because a real server may have any auth method at any mount. */
const LOGIN = /^auth\/.+\/login(?:\/|$)/
/**
 * The path of the preflight request of `vault kv`. It is matched anywhere in a path, because a namespace may precede
 * it.
 */
const KV_PREFLIGHT = 'sys/internal/ui/mounts/'

/**
 * The patterns and traits of the paths below `sys/`, `identity/` and `auth/token/`. Only these can be looked up,
 * because only these mounts have the same path on every server.
 */
const FIXED_PATHS = listApiPaths(CATALOG)
  .filter(({ path }) => /^(?:sys|identity|auth\/token)\//.test(path))
  .filter(({ spec }) => TRAITS.some((trait) => spec[trait] !== undefined))
  .map(({ path, spec }) => ({ pattern: new RegExp(`^${path.replaceAll(/\/:\w+[*?]?/g, matchParameter)}$`), spec }))

/**
 * Returns the regular expression for a parameter in a path template. `/:name` matches one segment, `/:name?` an
 * optional segment, and `/:name*` the rest of the path.
 */
function matchParameter(parameter: string): string {
  if (parameter.endsWith('*')) return '/.*'
  return parameter.endsWith('?') ? '(?:/[^/]+)?' : '/[^/]+'
}

export function findPathTraits(path: string): PathTraits {
  if (LOGIN.test(path)) return { unauthenticated: true }
  if (path.includes(KV_PREFLIGHT)) return { kvPreflight: true }
  return FIXED_PATHS.find(({ pattern }) => pattern.test(path))?.spec ?? {}
}
