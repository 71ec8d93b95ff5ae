/**
 * Suggestions for "did you mean". A suggestion differs in at most a third of the characters, or in one. Case is
 * ignored, and `-` counts as `_`.
 */

/** Longer words get no suggestion, because the time for the comparison is quadratic. */
const LONGEST_WORD = 64

/** Returns the candidate that is most similar to `word`, or null if none is similar enough. */
export function closestMatch(word: string, candidates: readonly string[]): string | null {
  if (word.length > LONGEST_WORD) return null
  const plain = normalize(word)
  let nearest: string | null = null
  let least = Math.max(1, Math.floor(plain.length / 3)) + 1
  for (const candidate of candidates) {
    const distance = editDistance(plain, normalize(candidate.slice(0, LONGEST_WORD)))
    if (distance < least && distance < plain.length) {
      least = distance
      nearest = candidate
    }
  }
  return nearest
}

/** An error lists all choices if there are at most this many, and otherwise only a few similar ones. */
const LISTED_MAX = 6
const NEAREST_COUNT = 4

/** Returns advice such as `use min, max`, or `the nearest keys are ...` if there are too many choices to list. */
export function listNearest(word: string, choices: readonly string[], noun: string): string {
  if (choices.length <= LISTED_MAX) return `use ${choices.join(', ')}`
  const plain = normalize(word.slice(0, LONGEST_WORD))
  const measure = (choice: string): number => {
    const sharesWord =
      plain.split('_').some((part) => part.length > 2 && choice.includes(part)) || plain.includes(choice)
    return editDistance(plain, choice) / Math.max(plain.length, choice.length) - Number(sharesWord)
  }
  const nearest = choices
    .map((choice) => ({ choice, distance: measure(choice) }))
    .toSorted((a, b) => a.distance - b.distance)
  return `the nearest ${noun} are ${nearest
    .slice(0, NEAREST_COUNT)
    .map(({ choice }) => choice)
    .join(', ')}`
}

const normalize = (word: string): string => word.toLowerCase().replaceAll('-', '_')

/** Damerau-Levenshtein distance: characters inserted, removed, replaced, or swapped with the next. */
function editDistance(a: string, b: string): number {
  let beforeLast: number[] = []
  let last = Array.from({ length: b.length + 1 }, (_, column) => column)
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i]
    for (let j = 1; j <= b.length; j += 1) {
      const exchanged = (last[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1)
      let best = Math.min(exchanged, (last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1)
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]
      if (swapped) best = Math.min(best, (beforeLast[j - 2] ?? 0) + 1)
      row.push(best)
    }
    beforeLast = last
    last = row
  }
  return last[b.length] ?? 0
}
