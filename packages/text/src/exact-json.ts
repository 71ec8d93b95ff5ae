/** Serializes JSON without losing the precision of large integers. */

/**
 * Returns the value as one line of JSON, without a newline. Each `bigint` is written as a string, because JSON parsers
 * round numbers above 2^53-1.
 */
export const exactJson = (value: unknown): string =>
  JSON.stringify(value, (_, inner: unknown) => (typeof inner === 'bigint' ? String(inner) : inner))
