/** Compares and follows paths of keys in a file. */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { Path } from './problem.ts'

export const startsWith = (path: Path, start: Path): boolean =>
  start.every((part, at) => String(path[at]) === String(part))

export function findValue(value: JsonValue | undefined, [part, ...rest]: Path): JsonValue | undefined {
  if (part === undefined) return value
  if (isJsonObject(value)) return findValue(value[part], rest)
  return Array.isArray(value) ? findValue(value[Number(part)], rest) : undefined
}
