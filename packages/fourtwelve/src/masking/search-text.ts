/** Finds known secrets in the texts of a result, such as a failed expectation, a path or an error of Vault. */

import { listSpellings } from './spellings.ts'

export interface Search {
  readonly wanted: string
  readonly placeholder: string
  /** Decides by the texts on both sides whether a match is the secret. */
  readonly accepts: (before: string, after: string) => boolean
  /** If true, the beginning of `wanted` also counts where a text was cut off. */
  readonly mayBeCut?: boolean
}

/** `accepts` gets this many characters on each side of a match. */
const CONTEXT_LENGTH = 64
/** A shorter beginning before an ellipsis may belong to any word. */
const CUT_LENGTH_MIN = 4
/** From this length, a secret is also found inside a longer word. */
const INNER_LENGTH_MIN = 8

/**
 * Matches the texts that reports also use for their own purposes, such as `batch`, `30s`, `412` or `n1`. Replacing
 * those everywhere would garble the report, and the gaps would give the text away.
 */
const COMMON = /^(?:[^]{1,3}|[A-Za-z][a-z _-]{1,10}|[A-Z]{1,6}|-?[\d.]{1,5}|[\d.]+(?:us|ms|s|m|h))$/

/** A common text that matches this pattern is still long enough to be found inside a longer value. */
const WORD = /^[A-Za-z].{3}/

const isWhole: Search['accepts'] = (before, after) => !/[\p{L}\p{N}]$/u.test(before) && !/^[\p{L}\p{N}]/u.test(after)
const isWholeNumber: Search['accepts'] = (before, after) => !/[\w.]$/.test(before) && !/^\.?\w/.test(after)
/** A key of JSON is no value, and `name = "value"` is a snippet of our own advice. */
const isQuoted: Search['accepts'] = (before, after) => /(?<!= )"$/.test(before) && /^\\?"(?!:)/.test(after)
/** Matches a text that ends inside a quoted value, unless the value belongs to a snippet such as `name = "value"`. */
const OPEN_QUOTE = /(?:^|[^=] |[:,[])\\?"[^"\n]*$/
/** Accepts a whole word inside a longer quoted value, such as the password in `"postgres://app:sunshine@db"`. */
const isInQuotes: Search['accepts'] = (before, after) =>
  isWhole(before, after) && OPEN_QUOTE.test(before) && !/^[^"\n]*":/.test(after)
const isShownNumber: Search['accepts'] = (before, after) =>
  /(?:":|to be |to be .*, got |, not )$/.test(before) && isWholeNumber(before, after)
/** Matches the words that have a slash but are no path, such as `5/s`, `jobs/s`, `5s/1h` and `1/4`. */
const FIGURE = /^(?:\d[\w.]*\/[\d.]*[a-z]{0,3}|\w+\/s)\.?$/
function isInPath(text: string, before: string, after: string): boolean {
  const word = `${/[\w./-]*$/.exec(before)?.[0]}${text}${/^[\w./-]*/.exec(after)?.[0]}`
  return isWhole(before, after) && (/\/[\w-]*$/.test(before) || after.startsWith('/')) && !FIGURE.test(word)
}
/** The names of scenario files and of clients stay, because commands and baselines need them. */
const isName: Search['accepts'] = (before, after) => before.endsWith('clients.') || /^[\w./-]*\.ya?ml\b/.test(after)

/** Lists the searches for one secret. `mayBeInPath` is true if a request can insert the secret into its path. */
export function listSearches(secret: string | number, placeholder: string, mayBeInPath: boolean): readonly Search[] {
  const text = String(secret)
  const search = (wanted: string, accepts: Search['accepts'], mayBeCut: boolean = false): Search => ({
    wanted,
    placeholder,
    accepts: (before, after) => accepts(before, after) && !isName(before, after),
    mayBeCut,
  })
  if (COMMON.test(text)) {
    const quoted = search(JSON.stringify(text).slice(1, -1), typeof secret === 'number' ? isShownNumber : isQuoted)
    const inPath = search(text, (before, after) => isInPath(text, before, after))
    return [quoted, ...(WORD.test(text) ? [search(text, isInQuotes)] : []), ...(mayBeInPath ? [inPath] : [])]
  }
  // A request replaces each `${name}`, so only the parts around it come back.
  const parts = text.split(/\$\{[\w-]+\}/).filter((part) => !COMMON.test(part))
  return [...new Set([text, ...parts])].flatMap(listSpellings).map((wanted) => {
    if (/^\d+$/.test(wanted)) return search(wanted, isWholeNumber)
    return search(wanted, wanted.length < INNER_LENGTH_MIN ? isWhole : () => true, true)
  })
}

interface Match {
  readonly start: number
  readonly end: number
  readonly placeholder: string
}

function* findMatches(text: string, cuts: readonly number[], search: Search): Iterable<Match> {
  const { wanted, placeholder, accepts, mayBeCut = false } = search
  const beginning = mayBeCut && cuts.length > 0 ? wanted.slice(0, CUT_LENGTH_MIN) : wanted
  for (let start = text.indexOf(beginning); start >= 0; start = text.indexOf(beginning, start + 1)) {
    const isCut = (cut: number): boolean => cut >= start + beginning.length && wanted.startsWith(text.slice(start, cut))
    const end = text.startsWith(wanted, start) ? start + wanted.length : cuts.findLast(isCut)
    const before = text.slice(Math.max(0, start - CONTEXT_LENGTH), start)
    if (end !== undefined && accepts(before, text.slice(end, end + CONTEXT_LENGTH))) yield { start, end, placeholder }
  }
}

/** Replaces what the searches find. Of two matches that begin together, the longer one wins. */
export function replaceMatches(text: string, searches: readonly Search[]): string {
  const cuts = Array.from(text.matchAll(/…|\.\.\./g), ({ index }) => index)
  const matches = searches.flatMap((search) => [...findMatches(text, cuts, search)])
  let [result, done] = ['', 0]
  for (const { start, end, placeholder } of matches.toSorted((a, b) => a.start - b.start || b.end - a.end)) {
    if (end <= done) continue
    result += text.slice(done, start) + placeholder
    done = end
  }
  return result + text.slice(done)
}
