/** Finds the known errors in a text, by their messages or, without a message, by their HTTP status. */

import type { KnownError } from './known-error.ts'
import { OUTAGE_ERRORS } from './outage-errors.ts'
import { REQUEST_ERRORS } from './request-errors.ts'

export const KNOWN_ERRORS: readonly KnownError[] = [...REQUEST_ERRORS, ...OUTAGE_ERRORS]

export interface FoundError {
  readonly error: KnownError
  readonly count: number
  /** The text has no message for it, so the status may not even be Vault's. */
  readonly isStatusOnly: boolean
}

/** hvac prints the name of an exception in place of the status, and a 504 is explained like a 502. */
const STATUS_ALIASES: ReadonlyMap<string, number> = new Map([
  ['Forbidden', 403],
  ['InvalidPath', 404],
  ['RateLimitExceeded', 429],
  ['InternalServerError', 500],
  ['BadGateway', 502],
  ['VaultDown', 503],
  ['504', 502],
])

const NOT_A_STATUS = String.raw`(?![\w/-]|[.:,]\d| (?:ms|bytes)\b)`
/** A number is a status only next to a word that says so: a log is full of other numbers. */
const STATUS = new RegExp(
  [
    String.raw`(?:HTTP(?:/[\d.]{1,3})?"?|code|status|error|responded with|returned|got|too many|Response)[ "':=([]{1,4}(\d{3})${NOT_A_STATUS}`,
    String.raw`(?<![\w.:/-])(\d{3})[ :"(]{1,3}(?:Precondition|Forbidden|Not Found|Too Many|Internal Server|Bad Gateway|Service Unavailable|Client Error|Server Error)`,
    // In HAProxy's log, the status follows five timers.
    String.raw`(?<![\d/])-?\d{1,9}(?:/[+-]?\d{1,9}){4} (\d{3}) `,
    String.raw`^ ?(\d{3}) ?$`,
    String.raw`hvac\.exceptions\.(\w{1,40})`,
  ].join('|'),
  'gi',
)

/** The text must be unquoted. */
export function findErrors(text: string): readonly FoundError[] {
  // Terminals wrap a message anywhere, and Terraform draws a bar before each of its lines.
  const flat = text.replaceAll(/[\s│]+/g, ' ')
  const byMessage = findMessages(flat)
  const statuses = countStatuses(flat)
  const byStatus = KNOWN_ERRORS.flatMap((error) => {
    const count = error.explainsStatus === true ? (statuses.get(error.status) ?? 0) : 0
    const isExplained = byMessage.some((found) => found.error.status === error.status)
    return count === 0 || isExplained ? [] : [{ error, count, isStatusOnly: true }]
  })
  const rank = ({ error }: FoundError): number => KNOWN_ERRORS.indexOf(error)
  return [...byMessage, ...byStatus].toSorted((a, b) => rank(a) - rank(b))
}

function findMessages(flat: string): readonly FoundError[] {
  const found: FoundError[] = []
  let rest = flat
  for (const error of KNOWN_ERRORS) {
    const between = error.pattern === undefined ? [] : rest.split(error.pattern)
    if (between.length < 2) continue
    found.push({ error, count: between.length - 1, isStatusOnly: false })
    // A match is removed, so that a shorter message inside it is not found again.
    rest = between.join(' ')
  }
  return found
}

function countStatuses(flat: string): ReadonlyMap<number | null, number> {
  const counts = new Map<number | null, number>()
  for (const [, ...groups] of flat.matchAll(STATUS)) {
    const named = groups.join('')
    const status = STATUS_ALIASES.get(named) ?? Number(named)
    counts.set(status, (counts.get(status) ?? 0) + 1)
  }
  return counts
}
