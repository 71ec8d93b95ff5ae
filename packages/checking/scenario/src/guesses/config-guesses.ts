/** Explains the keys of a scenario that a user has put into the configuration of a live cluster. */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { Path } from '../problems/problem.ts'
import { advise, Draft, Mapping } from './draft.ts'

export function correctConfigGuesses(written: JsonValue, isSet: (path: Path) => boolean): Draft {
  const draft = new Draft(written, isSet)
  if (!isJsonObject(draft.file)) return draft
  const file = new Mapping(draft, draft.file, [])
  file.correctKeys(['expect', 'thresholds'], () =>
    advise('only a scenario has thresholds. To limit the time of a program, give `bench --check` a `--timeout`'),
  )
  file.correctKeys(['steps', 'clients', 'duration'], () =>
    advise('only a scenario has this key, because your program sends the requests here. Remove it'),
  )
  return draft
}
