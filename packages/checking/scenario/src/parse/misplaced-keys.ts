/** Rewrites the error for an unknown key that belongs elsewhere in the file, so that it names the right place. */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { z } from 'zod'
import { findValue } from '../problems/paths.ts'
import type { Finding, Path } from '../problems/problem.ts'
import { findKeyPlaces } from '../schema/key-places.ts'
import { REQUEST_KEYS } from '../schema/request.ts'
import type { AppliedSetting } from './set-value.ts'

/**
 * Docker Compose ignores keys that begin with `x-`, and GitLab CI those that begin with a dot. Their users are used to
 * defining YAML anchors under such keys.
 */
const ANCHOR_HOLDER = /^(?:x-|\.)/

/**
 * Returns a message that says where an unknown key belongs. Any other finding keeps its own message. `setting` is the
 * `--set` that has added the key, if there is one.
 */
export function explainMisplacedKey(
  { path, at, message, suggestion }: Finding,
  file: JsonValue,
  schema: z.ZodType,
  setting: AppliedSetting | undefined,
): string {
  const key = String(path.at(-1))
  const unknown = `unknown key "${key}"`
  if (at !== 'key' || !message.startsWith(unknown)) return message
  const isAtTop = path.length === 1
  if (isAtTop && ANCHOR_HOLDER.test(key)) return `${unknown}: put each anchor (&name) where its value is first used`

  function advise(from: Path, subject: string): string | null {
    const found = findKeyPlaces(schema, from, findValue(file, from))
    // A typo of a key in this mapping is more likely than a key from a distant part of the file.
    const isDistant = found[0]?.[0] !== path[0] && !isAtTop
    if (found.length === 0 || (isDistant && suggestion !== null)) return null
    const rest = setting !== undefined && setting.path.length >= from.length ? setting.path.slice(from.length) : null
    const names = new Set(found.map((to) => (rest === null ? namePlace(to) : `--set ${[...to, ...rest].join('.')}`)))
    // A parameter of Vault, such as `policies`, can have the same name as a key in a distant part of the file.
    const orBody = isDistant && isRequest(findValue(file, path.slice(0, -1))) ? ', or put it into `body`' : ''
    return `${unknown}: ${rest === null ? `move ${subject} to` : 'use'} ${[...names].join(' or ')}${orBody}`
  }

  // The configuration of `serve` has no `server` or `topology`, and takes their keys at the top level. So if an unknown
  // key holds a mapping, also look for the place of its first key.
  const value = findValue(file, path)
  const [inner] = isAtTop && suggestion === null && isJsonObject(value) ? Object.keys(value) : []
  return advise(path, 'it') ?? (inner === undefined ? null : advise([key, inner], `"${inner}"`)) ?? message
}

const namePlace = (path: Path): string => (path.length === 1 ? 'the top level' : `\`${path.join('.')}\``)

const isRequest = (value: JsonValue | undefined): boolean =>
  isJsonObject(value) && REQUEST_KEYS.some((key) => key in value)
