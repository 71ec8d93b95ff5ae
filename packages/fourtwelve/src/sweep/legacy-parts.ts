/** Lets a sweep continue from a part of format 1, whose digest is of the file as release 1.0.0 parsed it. */

import { isDeepStrictEqual } from 'node:util'
import { DEFAULT_SERVER_CONFIG } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { digestOf, type Part } from '../shards/part.ts'

const LATER_SETTINGS = ['dialect', 'listener']
const LATER_SWITCHES = ['kv_preflight', 'new_kv2_mount', 'alias_metadata', 'failover']
const SWITCH_DEFAULTS = { ...DEFAULT_SERVER_CONFIG.switches, failover: 'real' }

/** A later key with another value than its default stays, because then the file has changed. */
const dropDefaults = (values: object, keys: readonly string[], defaults: object): object =>
  Object.fromEntries(
    Object.entries(values).filter(
      ([key, value]) => !keys.includes(key) || !isDeepStrictEqual(value, Reflect.get(defaults, key)),
    ),
  )

function asReleased(written: Scenario): object {
  const switches = dropDefaults(written.server.switches, LATER_SWITCHES, SWITCH_DEFAULTS)
  const server = dropDefaults({ ...written.server, switches }, LATER_SETTINGS, DEFAULT_SERVER_CONFIG)
  const text = JSON.stringify({ ...written, server, crypto: 'fake' }, (key, value: unknown) =>
    key === 'rejections' && value === null ? undefined : value,
  )
  return JSON.parse(text) as object
}

/** `written` is null for a built-in workload, which the command alone determines. */
export const isSameLegacyWork = (earlier: Part, command: string, written: Scenario | null): boolean =>
  earlier.version === 1 &&
  earlier.command === command &&
  (written === null || earlier.digest === digestOf(asReleased(written), '1.0.0'))
