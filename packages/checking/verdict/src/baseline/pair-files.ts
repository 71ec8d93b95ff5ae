/** Finds the file of the baseline that each scenario file is compared with. */

export interface NamedFile {
  readonly path: string
  /** The name of the file's scenario, or null if it is not known. */
  readonly name: string | null
}

/**
 * Splits a path at slashes and backslashes, and drops `.`, because a baseline may have been saved on another system.
 */
const splitPath = (path: string): readonly string[] => path.split(/[/\\]/).filter((part) => part !== '' && part !== '.')

export const normalizePath = (path: string): string => splitPath(path).join('/')

/**
 * Returns how well two files match, or 0 if they do not. Paths that end alike match too, because the baseline may have
 * been saved in another directory. The scenario's name only breaks a tie between paths.
 */
function rateMatch(file: NamedFile, saved: NamedFile): number {
  const [own, other] = [splitPath(file.path).toReversed(), splitPath(saved.path).toReversed()]
  const shared = [...own, null].findIndex((part, at) => part !== other[at])
  return 2 * shared + Number(file.name !== null && file.name === saved.name)
}

/**
 * Pairs each file with its best match in the baseline. A file gets no partner if several match it equally well, so that
 * the order of the lists does not matter.
 */
export function pairFiles<Saved extends NamedFile>(
  files: readonly NamedFile[],
  saved: readonly Saved[],
): { readonly partners: ReadonlyMap<string, Saved>; readonly leftOver: readonly Saved[] } {
  const left = new Map(saved.map((one) => [normalizePath(one.path), one]))
  const open = new Map(files.map((file) => [normalizePath(file.path), file]))
  const partners = new Map<string, Saved>()
  const pair = (path: string, partner: Saved): void => {
    partners.set(path, partner)
    open.delete(path)
    left.delete(normalizePath(partner.path))
  }
  for (const [path, one] of left) if (open.has(path)) pair(path, one)
  const matches = [...open].flatMap(([path, file]) =>
    [...left].flatMap(([savedPath, one]) => {
      const rating = rateMatch(file, one)
      return rating === 0 ? [] : [{ path, savedPath, one, rating }]
    }),
  )
  for (const rating of new Set(matches.map((match) => match.rating).toSorted((a, b) => b - a))) {
    const rivals = matches.filter(
      (match) => match.rating >= rating && open.has(match.path) && left.has(match.savedPath),
    )
    for (const match of rivals)
      if (rivals.every((other) => other === match || (other.path !== match.path && other.one !== match.one)))
        pair(match.path, match.one)
  }
  return { partners, leftOver: [...left.values()] }
}
