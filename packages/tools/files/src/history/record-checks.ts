/**
 * Checks for the fields of records, which can be combined. They run on every field of a file, so they avoid allocating
 * memory for a valid value.
 */

import { isMapping } from '@fourtwelve/protocol'

interface FieldError {
  /**
   * The path of the invalid field within the checked value, such as `facts[0].what`. It is empty for the value itself.
   */
  readonly path: string
  /** The text that follows "must be" in the error message. */
  readonly expected: string
}

/** A check returns null if the value is valid. */
export type Check = (value: unknown) => FieldError | null

export function check(expected: string, isValid: (value: unknown) => boolean): Check {
  const error: FieldError = { path: '', expected }
  return (value) => (isValid(value) ? null : error)
}

export const TEXT: Check = check('text', (value) => typeof value === 'string')
export const FLAG: Check = check('true or false', (value) => typeof value === 'boolean')
export const TRUE_OR_ABSENT: Check = check('true, or absent', (value) => value === true || value === undefined)
export const NUMBER: Check = check('a number', Number.isFinite)

export const exactly = (only: number): Check => check(String(only), (value) => value === only)

export function integer(min: number, max: number = Number.MAX_SAFE_INTEGER): Check {
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`
  return check(
    `an integer ${range}`,
    (value) => typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max,
  )
}

export const INTEGER: Check = check('an integer', Number.isSafeInteger)

/** Accepts a non-negative integer, including one above 2^53-1 that has been rounded. */
export const ROUNDED: Check = check(
  'an integer of at least 0',
  (value) => typeof value === 'number' && Number.isInteger(value) && value >= 0,
)

const UINT64_MAX = 2n ** 64n - 1n
/** msgpackr returns larger integers as bigint. */
const NUMBER_MAX = 2 ** 53

export const UINT64: Check = check('an integer from 0 to 2^64-1', (value) =>
  typeof value === 'bigint'
    ? value >= 0n && value <= UINT64_MAX
    : typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= NUMBER_MAX,
)

export function oneOf(values: readonly string[]): Check {
  const known = new Set<unknown>(values)
  const list = values.map((value) => (value === '' ? "''" : value)).join(', ')
  return check(values.length === 1 ? list : `one of ${list}`, (value) => known.has(value))
}

export const orNull = (inner: Check): Check => either(null, inner, 'null')
export const orAbsent = (inner: Check): Check => either(undefined, inner, 'absent')

function either(other: null | undefined, inner: Check, name: string): Check {
  return (value) => {
    if (value === other) return null
    const error = inner(value)
    return error?.path === '' ? { path: '', expected: `${error.expected}, or ${name}` } : error
  }
}

const NOT_A_LIST: FieldError = { path: '', expected: 'a list' }

export const listOf =
  (inner: Check): Check =>
  (value) => {
    if (!Array.isArray(value)) return NOT_A_LIST
    for (let at = 0; at < value.length; at++) {
      const error = inner(value[at])
      if (error !== null) return below(`[${at}]`, error)
    }
    return null
  }

export type Fields = Readonly<Record<string, Check>>

const NOT_AN_OBJECT: FieldError = { path: '', expected: 'an object' }

/** Unknown fields are ignored, because a newer version may add some. */
export function objectOf(fields: Fields): Check {
  const names = Object.keys(fields)
  const checks = Object.values(fields)
  return (value) => {
    if (!isMapping(value)) return NOT_AN_OBJECT
    for (let at = 0; at < names.length; at++) {
      const name = names[at] ?? ''
      const error = checks[at]?.(value[name]) ?? null
      if (error !== null) return below(name, value[name] === undefined ? missing(error) : error)
    }
    return null
  }
}

/** Like `objectOf`, but rejects an unknown field with the error text `expected`. */
export function strictObjectOf(fields: Fields, expected: string): Check {
  const known = objectOf(fields)
  return (value) => {
    const error = known(value)
    if (error !== null || !isMapping(value)) return error
    const unknown = Object.keys(value).find((name) => !Object.hasOwn(fields, name))
    return unknown === undefined ? null : { path: unknown, expected }
  }
}

/** Checks a tagged union. The value of the field `tag` selects the row of checks for the other fields. */
export function byTag(tag: string, rows: Readonly<Record<string, Fields>>): Check {
  const known = oneOf(Object.keys(rows))
  const checks = new Map<unknown, Check>(Object.entries(rows).map(([word, fields]) => [word, objectOf(fields)]))
  return (value) => {
    if (!isMapping(value)) return NOT_AN_OBJECT
    const inner = checks.get(value[tag])
    if (inner !== undefined) return inner(value)
    const error = known(value[tag])
    return error === null ? null : below(tag, value[tag] === undefined ? missing(error) : error)
  }
}

const missing = ({ path, expected }: FieldError): FieldError => ({ path, expected: `${expected}, but is missing` })

const below = (name: string, { path, expected }: FieldError): FieldError => ({
  path: path === '' || path.startsWith('[') ? name + path : `${name}.${path}`,
  expected,
})
