/** Finds the spec of a path. Specs are compiled once, and a path without parameters costs one map lookup. */

import { isName } from '@fourtwelve/vault-sdk'
import type { Mount } from '../mounts/mount.ts'
import type { PathSpec } from './path-spec.ts'

export interface PathTable {
  readonly fixed: ReadonlyMap<string, PathSpec>
  readonly patterns: readonly Pattern[]
}

interface Pattern {
  readonly spec: PathSpec
  readonly segments: readonly Segment[]
}

type Segment =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'one' | 'maybe' | 'rest'; readonly name: string }

export interface PathMatch {
  readonly spec: PathSpec
  readonly params: Readonly<Record<string, string>>
}

/** Throws if a path without parameters has two specs, because that is a bug. */
export function compilePaths(specs: readonly PathSpec[]): PathTable {
  const fixed = new Map<string, PathSpec>()
  const patterns: Pattern[] = []
  for (const spec of specs) {
    if (spec.path.includes(':')) patterns.push({ spec, segments: spec.path.split('/').map(segmentOf) })
    else if (fixed.has(spec.path)) throw new Error(`two specs for the path ${spec.path}: keep one`)
    else fixed.set(spec.path, spec)
  }
  return { fixed, patterns }
}

function segmentOf(text: string): Segment {
  if (!text.startsWith(':')) return { kind: 'text', text }
  const name = text.slice(1).replace(/[*?]$/, '')
  return { kind: text.endsWith('*') ? 'rest' : text.endsWith('?') ? 'maybe' : 'one', name }
}

const NO_PARAMS = {}

/** A path with a trailing `/` is a directory: it matches where lists are allowed, or where a pattern takes the rest. */
export function matchPath(table: PathTable, relative: string): PathMatch | null {
  const fixed = table.fixed.get(relative)
  if (fixed !== undefined) return { spec: fixed, params: NO_PARAMS }
  const file = relative.endsWith('/') ? relative.slice(0, -1) : null
  const directory = file === null ? undefined : table.fixed.get(file)
  if (directory?.operations.list !== undefined) return { spec: directory, params: NO_PARAMS }
  const parts = relative.split('/')
  const fileParts = file === null ? null : parts.slice(0, -1)
  for (const { spec, segments } of table.patterns) {
    const isListed = fileParts !== null && spec.operations.list !== undefined
    const params = matchSegments(segments, parts) ?? (isListed ? matchSegments(segments, fileParts) : null)
    if (params !== null && spec.except?.test(relative) !== true) return { spec, params }
  }
  return null
}

function matchSegments(segments: readonly Segment[], parts: readonly string[]): Record<string, string> | null {
  const params: Record<string, string> = {}
  for (const [at, segment] of segments.entries()) {
    const part = parts[at]
    switch (segment.kind) {
      case 'text':
        if (part !== segment.text) return null
        break
      case 'rest': {
        const after = segments.slice(at + 1)
        const end = parts.length - after.length
        const rest = parts.slice(at, Math.max(at, end)).join('/')
        if (rest === '') return null
        params[segment.name] = rest
        return after.every((one, i) => one.kind === 'text' && one.text === parts[end + i]) ? params : null
      }
      case 'one':
      case 'maybe':
        if (part === undefined || part === '') {
          if (segment.kind === 'one') return null
        } else if (!isName(part)) return null
        else params[segment.name] = part
    }
  }
  return parts.length > segments.length ? null : params
}

/** Vault's `logical.Backend`. */
export interface Backend {
  /** The `type` of the backend's mounts, such as `kv` or `userpass`. */
  readonly type: string
  readonly paths: (options: Mount['options']) => PathTable
}
