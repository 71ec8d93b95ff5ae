/** Keeps the parts of a file's `lag` consistent while `--lag` and `--set` change them. */

import { asObject, isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { Path } from '../problems/problem.ts'
import { isOneLag, linkToStandby } from '../schema/lag.ts'
import { looksLikeNode } from '../schema/names.ts'

const keepKeys = (mapping: JsonValue | undefined, isKept: (key: string) => boolean): JsonObject =>
  Object.fromEntries(Object.entries(asObject(mapping)).filter(([key]) => isKept(key)))

/** Rewrites a lag such as `400ms` as `{ default: 400ms }` if `key` can only stand beside `default`. */
export const openLag = (lag: JsonValue, key: string): JsonValue =>
  isOneLag(lag) && (['default', 'links', 'spikes'].includes(key) || looksLikeNode(key)) ? { default: lag } : lag

/**
 * Returns the file's `lag` after `--lag` or `--set lag=`, and the path at which `value` stands. Only the spikes stay,
 * and the standbys and links that are among the paths of the `earlier` settings.
 */
export function setEveryLink(
  written: JsonValue | undefined,
  value: JsonValue,
  earlier: readonly Path[],
): { readonly path: Path; readonly lag: JsonValue } {
  if (isOneLag(written)) return { path: ['lag'], lag: value }
  const set = earlier.filter(([key]) => key === 'lag')
  const kept = keepKeys(written, (key) => !looksLikeNode(key) || set.some((path) => path[1] === key))
  const named = keepKeys(kept['links'], (link) => set.some((path) => path[1] === 'links' && (path[2] ?? link) === link))
  if (isOneLag(value))
    return { path: ['lag', 'default'], lag: { ...kept, default: value, ...(kept['links'] && { links: named }) } }
  const { links: own = {} } = asObject(value)
  const links = isJsonObject(own) ? { ...own, ...named } : own
  const others = keepKeys(kept, (key) => key !== 'default' && key !== 'links')
  const lag = { ...others, ...asObject(value), ...keepKeys(kept, looksLikeNode), links }
  return { path: ['lag'], lag: set.reduce(dropOtherSpelling, lag) }
}

/** A standby's lag can stand under its name or under its link. The setting at `path` replaces the other of the two. */
export function dropOtherSpelling(lag: JsonValue, [, key]: Path): JsonValue {
  const { links } = asObject(lag)
  if (!isJsonObject(links) || typeof key !== 'string') return lag
  if (key === 'links')
    return keepKeys(lag, (name) => !looksLikeNode(name) || !Object.hasOwn(links, linkToStandby(name)))
  return looksLikeNode(key) ? { ...asObject(lag), links: keepKeys(links, (link) => link !== linkToStandby(key)) } : lag
}

/** Removes the lag of `n3` or `n0->n3` if the new number of standbys leaves no such node. */
export function dropLagsAbove(lag: JsonValue, standbys: JsonValue): JsonValue {
  if (!isJsonObject(lag) || typeof standbys !== 'number') return lag
  const exists = (key: string): boolean => Number(/^(?:n0->)?n(\d+)$/.exec(key)?.[1] ?? 0) <= standbys
  return { ...keepKeys(lag, exists), ...(isJsonObject(lag['links']) && { links: keepKeys(lag['links'], exists) }) }
}
