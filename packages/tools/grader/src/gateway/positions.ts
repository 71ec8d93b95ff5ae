/**
 * Lists the positions at which a trial can inject its fault. A position is a request that the client sent in the
 * baseline (the run without faults), other than a retry, a status check or a request that the client abandoned.
 */

import { groupBy } from '@fourtwelve/protocol'
import { isRenewal, type Exchange, type Locator, type Position } from './exchanges.ts'

export function listPositions(baseline: readonly Exchange[]): readonly Position[] {
  const counts = new Map<string, number>()
  return baseline
    .filter(({ kind, previous, isAbandoned }) => kind !== 'status' && previous === null && !isAbandoned)
    .map((usual, at) => {
      const occurrence = (counts.get(usual.key) ?? 0) + 1
      counts.set(usual.key, occurrence)
      return { number: at + 1, occurrence, usual }
    })
}

/**
 * Returns the shape of a request key: its method, its first path segment and its number of segments. Two requests with
 * the same shape may differ only in a generated name.
 */
const findShape = (key: string): string => `${key.split('/', 1)[0]} ${key.split('/').length}`

/**
 * Finds a request that the first run without faults sent and the second did not, as when the program caches a secret
 * on disk. Renewals do not count, because they depend on timing, nor do paths that differ only in a generated name.
 */
export function findUnrepeated(first: readonly Exchange[], second: readonly Exchange[]): Exchange | undefined {
  const subtract = (run: readonly Exchange[], other: readonly Exchange[]): readonly Exchange[] => {
    const keys = new Set(other.map(({ key }) => key))
    return run.filter((each) => each.kind !== 'status' && !isRenewal(each) && !keys.has(each.key))
  }
  const generated = new Set(subtract(second, first).map(({ key }) => findShape(key)))
  return subtract(first, second).find(({ key }) => !generated.has(findShape(key)))
}

const groupPositions = (positions: readonly Position[], name: (usual: Exchange) => string): Map<string, Position[]> =>
  groupBy(positions, ({ usual }) => name(usual))

/**
 * Returns a locator that matches each new request of a run (not a retry) to the corresponding request of the baseline.
 *
 * A path that the baseline never used may contain a generated name. It is matched to the next unmatched baseline
 * request with the same method, first segment and number of segments.
 */
export function createLocator(positions: readonly Position[]): Locator {
  const unseen = groupPositions(positions.toReversed(), ({ key }) => key)
  const firsts = positions.filter(({ occurrence }) => occurrence === 1).toReversed()
  const byShape = groupPositions(firsts, ({ key }) => findShape(key))
  const seen = new Set<Position>()
  const take: Locator['take'] = (key) => {
    if (!unseen.has(key)) {
      const similar = byShape.get(findShape(key)) ?? []
      let twin = similar.pop()
      while (twin !== undefined && seen.has(twin)) twin = similar.pop()
      unseen.set(key, twin === undefined ? [] : (unseen.get(twin.usual.key) ?? []))
    }
    const position = unseen.get(key)?.pop() ?? null
    if (position !== null) seen.add(position)
    return position
  }
  return { take, putBack: (key, position) => void unseen.get(key)?.push(position) }
}

/**
 * Chooses up to `limit` of the baseline's requests to inject a fault into. It prefers requests that probably come from
 * different code in the client: the first, the last, and then one for each user agent and kind of request, each shape
 * of path, and each path.
 */
export function choosePositions(positions: readonly Position[], limit: number): readonly Position[] {
  const pickFirsts = (name: (usual: Exchange) => string): readonly Position[] =>
    [...groupPositions(positions, name).values()].flatMap((group) => group.slice(0, 1))
  const preferred = new Set([
    ...positions.slice(0, 1),
    ...positions.slice(-1),
    ...pickFirsts(({ userAgent, kind }) => `${userAgent} ${kind}`),
    ...pickFirsts(({ key }) => findShape(key)),
    ...pickFirsts(({ key }) => key),
    ...positions,
  ])
  return [...preferred].slice(0, limit).toSorted((a, b) => a.number - b.number)
}
