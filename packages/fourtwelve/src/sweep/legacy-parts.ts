/** Lets a sweep continue from a part of an earlier release, whose digest includes the version of that release. */

import { isDeepStrictEqual } from 'node:util'
import { DEFAULT_SERVER_CONFIG } from '@fourtwelve/protocol'
import type { SweepHead } from '@fourtwelve/report'
import type { Scenario } from '@fourtwelve/scenario'
import { digestOf, listDigests, type Part } from '../shards/part.ts'

/** The releases that have written each `version` of a part. */
const RELEASES: Readonly<Record<number, readonly string[]>> = { 1: ['1.0.0'], 2: ['1.1.0'], 3: ['1.2.0'], 4: ['1.3.0'] }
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

/** The digest of format 1 is of the file as release 1.0.0 parsed it. */
function asReleased(written: Scenario): object {
  const switches = dropDefaults(written.server.switches, LATER_SWITCHES, SWITCH_DEFAULTS)
  const server = dropDefaults({ ...written.server, switches }, LATER_SETTINGS, DEFAULT_SERVER_CONFIG)
  const text = JSON.stringify({ ...written, server, crypto: 'fake' }, (key, value: unknown) =>
    key === 'rejections' && value === null ? undefined : value,
  )
  return JSON.parse(text) as object
}

interface Work {
  readonly command: string
  /** As it is simulated. */
  readonly scenario: Scenario
  /** As the file has it. Null for a built-in workload, which the command alone determines. */
  readonly written: Scenario | null
}

export function isSameLegacyWork(earlier: Part, { command, scenario, written }: Work): boolean {
  if (earlier.command !== command) return false
  if (written === null) return true
  const digested = earlier.version === 1 ? asReleased(written) : scenario
  return RELEASES[earlier.version]?.some((release) => earlier.digest === digestOf(digested, release)) ?? false
}

/** A continued part keeps its earlier digests, so that it still merges with the parts that were not continued. */
export function continueHead(head: SweepHead, earlier: Part | null): SweepHead {
  const digests = earlier === null ? [] : listDigests(earlier).filter((digest) => digest !== head.digest)
  return digests.length === 0 ? head : { ...head, version: 4, earlier_digests: digests }
}
