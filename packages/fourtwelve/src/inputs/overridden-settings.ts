/** Warns about a flag that replaces a value after the file is parsed. The parser warns about the other flags. */

import { describeOverride, type Setting } from '@fourtwelve/scenario'
import { isDeepStrictEqual } from 'node:util'

interface Override<Value> {
  readonly flag: string
  /** The flag replaces this key, and all keys below it. */
  readonly key: string
  readonly before: Value
  readonly after: Value
}

export function warnOfOverride<Value>(
  { flag, key, before, after }: Override<Value>,
  set: readonly Setting[],
  warn?: (warning: string) => void,
): void {
  const setting = set.findLast(([path]) => `${path}.`.startsWith(`${key}.`))
  if (setting !== undefined && !isDeepStrictEqual(before, after)) warn?.(describeOverride(flag, setting))
}
