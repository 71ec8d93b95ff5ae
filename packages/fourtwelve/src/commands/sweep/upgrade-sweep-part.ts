/** Lets a sweep continue from a part of 1.3.0 or older, whose digest includes the version of that release. */

import { fitJobs, getUnchanged, type Workload } from '@fourtwelve/comparison'
import { DEFAULT_SERVER_CONFIG } from '@fourtwelve/protocol'
import type { SweepHead } from '@fourtwelve/report'
import type { Scenario } from '@fourtwelve/scenario'
import { listVersionedDigests } from '../../shards/renamed-presets.ts'
import { asWrites, dropDefaults, listWordings } from '../../shards/saved-wordings.ts'
import { listDigests, type Part } from '../../shards/part.ts'

/** The releases that have written each `version` of a part. */
const RELEASES: Readonly<Record<number, readonly string[]>> = {
  1: ['1.0.0'],
  2: ['1.1.0'],
  3: ['1.2.0', '1.3.0'],
  4: ['1.3.0'],
}
const LATER_SETTINGS = ['dialect', 'listener']
const LATER_SWITCHES = ['kv_preflight', 'new_kv2_mount', 'alias_metadata', 'failover', 'standby_writes']
const SWITCH_DEFAULTS = { ...DEFAULT_SERVER_CONFIG.switches, failover: 'real' }

/** The digest of format 1 is of the file as release 1.0.0 parsed it. */
function asReleased(parsed: Scenario): object {
  const { statedSwitches: _, ...written } = parsed
  const switches = dropDefaults(written.server.switches, LATER_SWITCHES, SWITCH_DEFAULTS)
  const server = dropDefaults({ ...written.server, switches }, LATER_SETTINGS, DEFAULT_SERVER_CONFIG)
  const text = JSON.stringify(
    { ...written, given: asWrites(written.given), server, crypto: 'fake' },
    (key, value: unknown) => (key === 'rejections' && value === null ? undefined : value),
  )
  return JSON.parse(text) as object
}

/** Lists the samples that a digest of formats 2 to 4 may describe. Those formats size a file like a built-in job. */
const listSamples = (sample: Workload, { duration }: Scenario): readonly Scenario[] =>
  [sample, fitJobs({ ...getUnchanged(sample), duration, isBuiltIn: true })].map(
    ({ unchanged: _unchanged, isBuiltIn: _isBuiltIn, skipsIdleTime: _skips, ...released }) => ({
      ...released,
      clients: released.clients.map(({ isProgramGuessed: _isGuessed, ...client }) => client),
    }),
  )

export interface Work {
  readonly name: string
  /** The scenario as it is simulated. */
  readonly scenario: Scenario
  /** As the file has it. Null for a built-in workload, which the command alone determines. */
  readonly written: Scenario | null
}

export function isSameWorkInFormats1To4(earlier: Part, { name, scenario, written }: Work): boolean {
  if (written === null) return true
  const candidates =
    earlier.version === 1
      ? [asReleased(written)]
      : listSamples(scenario, written).flatMap((one) => listWordings(one, name))
  const releases = RELEASES[earlier.version] ?? []
  return releases.some((release) =>
    candidates.some((one) => listVersionedDigests(one, release).includes(earlier.digest)),
  )
}

/**
 * A continued part keeps the release that began it. It also keeps its earlier digests, so that it still merges with the
 * parts that were not continued.
 */
export function continueHead(fresh: SweepHead, earlier: SweepHead | null): SweepHead {
  if (earlier === null) return fresh
  const continued = keepExclusions(fresh, earlier)
  const digests = listDigests(earlier).filter((digest) => digest !== fresh.digest)
  if (earlier.release !== undefined)
    return { ...continued, release: earlier.release, ...(digests.length === 0 ? {} : { earlier_digests: digests }) }
  const { release: _, ...head } = continued
  return { ...head, earlier_digests: digests }
}

/** A shard cannot gain a mitigation that did not apply when it began, because that would move curves between shards. */
function keepExclusions(fresh: SweepHead, earlier: SweepHead): SweepHead {
  const added = fresh.mitigations.filter((name) => earlier.not_applicable.includes(name))
  if (earlier.shard === null || added.length === 0) return fresh
  const reasons = added.map((name) => [name, 'the release that began this part could not apply it'] as const)
  return {
    ...fresh,
    mitigations: fresh.mitigations.filter((name) => !added.includes(name)),
    not_applicable: [...fresh.not_applicable, ...added],
    left_out: { ...fresh.left_out, ...Object.fromEntries(reasons) },
  }
}
