/** The requests of the baseline are the positions at which a trial injects its fault. */

import type { Exchange, Position } from './exchanges.ts'

export function listPositions(baseline: readonly Exchange[]): readonly Position[] {
  const counts = new Map<string, number>()
  return baseline
    .filter(({ kind, previous }) => kind !== 'status' && previous === null)
    .map((usual, at) => {
      const occurrence = (counts.get(usual.key) ?? 0) + 1
      counts.set(usual.key, occurrence)
      return { number: at + 1, occurrence, usual }
    })
}

/** Two paths have the same shape if they can differ by a generated name alone. */
const findShape = (key: string): string => `${key.split('/', 1)[0]} ${key.split('/').length}`

function groupPositions(positions: readonly Position[], name: (usual: Exchange) => string): Map<string, Position[]> {
  const groups = new Map<string, Position[]>()
  for (const position of positions) {
    const group = groups.get(name(position.usual)) ?? []
    groups.set(name(position.usual), group)
    group.push(position)
  }
  return groups
}

/**
 * Returns a function that takes the key of each request that is no retry, and finds its position. A path that the
 * baseline lacks may have a generated name in it, so it stands for the next unseen one of the same shape.
 */
export function createLocator(positions: readonly Position[]): (key: string) => Position | null {
  const unseen = groupPositions(positions.toReversed(), ({ key }) => key)
  const firsts = positions.filter(({ occurrence }) => occurrence === 1).toReversed()
  const byShape = groupPositions(firsts, ({ key }) => findShape(key))
  const seen = new Set<Position>()
  return (key) => {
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
}

/** Prefers requests that are likely to come from different code: the first, the last, and one of each sort. */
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
