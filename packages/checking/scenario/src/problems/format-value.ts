/** Writes values in YAML's one-line style, for corrections that the user pastes into a file. */

import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'

const PLAIN_TEXT = /^\w[\w./<>=%()+-]*$/
/** YAML would read these texts as numbers, booleans or null. */
const OTHER_SCALAR = /^(?:true|false|null|[\d.]+(?:e[+-]?\d+)?|0[xo][\da-f]+)$/i

export function formatValue(value: JsonValue): string {
  if (isJsonObject(value)) return Object.keys(value).length === 0 ? '{}' : `{ ${formatEntries(value)} }`
  if (typeof value === 'object' && value !== null) return `[${value.map(formatValue).join(', ')}]`
  return typeof value === 'string' && PLAIN_TEXT.test(value) && !OTHER_SCALAR.test(value)
    ? value
    : JSON.stringify(value)
}

/** Returns a text such as `max: 3, min: 50ms`. */
export const formatEntries = (entries: JsonObject): string =>
  Object.entries(entries)
    .map(([key, value]) => `${formatValue(key)}: ${formatValue(value)}`)
    .join(', ')
