/**
 * Matches a path against the patterns of a policy, and decides which pattern wins if several match (Vault 1.14.8,
 * vault/acl.go).
 */

export const withoutLeadingSlash = (path: string): string => (path.startsWith('/') ? path.slice(1) : path)

export type PathPattern = { readonly kind: 'exact'; readonly path: string } | WildcardPattern
export interface WildcardPattern {
  readonly kind: 'wildcard'
  /** The pattern without its trailing `*`. */
  readonly path: string
  /** Whether the pattern ends in `*`. */
  readonly isPrefix: boolean
  /** The segments of the path, or null if the pattern has no `+` wildcard. */
  readonly segments: readonly string[] | null
  /** The position of the first `+` or `*`. */
  readonly firstWildcard: number
  readonly plusSegments: number
}

/** `*` is a wildcard only at the end, and `+` only as a whole segment. */
export function pathPattern(written: string): PathPattern {
  const path = withoutLeadingSlash(written)
  const hasPlus = path === '+' || path.startsWith('+/') || path.includes('/+')
  const isPrefix = path.endsWith('*')
  if (!hasPlus && !isPrefix) return { kind: 'exact', path }
  const literal = isPrefix ? path.slice(0, -1) : path
  const segments = literal.split('/')
  return {
    kind: 'wildcard',
    path: literal,
    isPrefix,
    segments: hasPlus ? segments : null,
    firstWildcard: hasPlus ? literal.indexOf('+') : literal.length,
    plusSegments: hasPlus ? segments.filter((segment) => segment === '+').length : 0,
  }
}

/** Orders patterns by Vault's priority, so that the first one that matches a path decides. */
export function byPriority(a: WildcardPattern, b: WildcardPattern): number {
  if (a.firstWildcard !== b.firstWildcard) return b.firstWildcard - a.firstWildcard
  if (a.isPrefix !== b.isPrefix) return a.isPrefix ? 1 : -1
  if (a.plusSegments !== b.plusSegments) return a.plusSegments - b.plusSegments
  if (a.path.length !== b.path.length) return b.path.length - a.path.length
  return a.path < b.path ? 1 : a.path > b.path ? -1 : 0
}

export function matchesPath(pattern: WildcardPattern, path: string): boolean {
  const { segments } = pattern
  return segments === null ? path.startsWith(pattern.path) : matchesSegments(segments, pattern.isPrefix, path)
}

/** Does not split the path, because this runs for every rule with a `+`. */
function matchesSegments(segments: readonly string[], isPrefix: boolean, path: string): boolean {
  const last = segments.length - 1
  let start = 0
  for (let i = 0; i < last; i++) {
    const end = path.indexOf('/', start)
    const segment = segments[i]
    if (end < 0 || segment === undefined) return false
    if (segment !== '+' && (end - start !== segment.length || !path.startsWith(segment, start))) return false
    start = end + 1
  }
  const segment = segments[last] ?? ''
  if (isPrefix) return path.startsWith(segment, start)
  if (path.includes('/', start)) return false
  return segment === '+' || (path.length - start === segment.length && path.startsWith(segment, start))
}
