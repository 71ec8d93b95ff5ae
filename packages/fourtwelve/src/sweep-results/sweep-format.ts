/** The result of a sweep as a part that can be saved and joined. */

import { BREAK_POINT_KINDS, isFlagName, VALUE_KINDS } from '@fourtwelve/comparison'
import { getUnstoredSwitches, isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { SWEEP_MODEL, sweepJson, type SweepHead, type SweepJson, type SweepPoint } from '@fourtwelve/report'
import { PARTS, ROOT_WRITE, type Scenario } from '@fourtwelve/scenario'
import { z } from 'zod'
import { PART_FIELDS, UNMET_LIST, type PartFormat } from '../shards/part.ts'
import { upgradePreset } from '../shards/renamed-presets.ts'
import { VERSION } from '../terminal/version.ts'
import type { SweepRuns } from './sweep-runs.ts'

export interface SweepPart extends SweepJson {
  /** What the page needs to repeat each point. Only a finished shard has it. */
  readonly runs?: SweepRuns | undefined
}

const texts = z.array(z.string())
const share = z.number().min(0).max(1)
const time = z.number().min(0).nullable()
const place = { lag_ms: z.number().min(0).nullable(), standbys: z.int().min(0), jobs_per_second: z.number().nullable() }

const values = z.record(z.string(), z.union([z.number(), z.string()]))

const run = z.object({
  verdict: z.enum(['pass', 'fail', 'threshold-missed', 'inconclusive']),
  obstacles: texts,
  why: z.string().nullable(),
  lag: z.string(),
  has_stalls: z.boolean(),
  http_412_per_job: z.number().min(0),
  forwarded_share: share,
  longer_run_ms: z.number().min(0).exactOptional(),
  needed_run_ms: time.exactOptional(),
  unlucky_run: z.int().min(1).exactOptional(),
})

const row = z.object({
  mitigation: z.string(),
  jobs: z.int().min(0),
  failed: z.int().min(0),
  failed_share: share,
  failed_interval: z.tuple([share, share]),
  old_value: z.int().min(0),
  old_value_share: share,
  old_value_interval: z.tuple([share, share]),
  missed_hand_over: z.int().min(0).exactOptional(),
  missed_hand_over_share: share.exactOptional(),
  job_time_ms: z.object({ p50: time, p95: time }),
  active_share: share,
  writes_per_job: z.number().min(0),
  change: z.string(),
  active_busy: z.number().min(0).exactOptional(),
  standby_busy: z.number().min(0).exactOptional(),
  max_jobs_per_second: z.number().min(0).nullable().exactOptional(),
  parts: z.array(z.enum(PARTS)).exactOptional(),
  model: z.int().min(1).exactOptional(),
  unmet_conditions: UNMET_LIST.exactOptional(),
  why_invalid: texts.exactOptional(),
  harm_in_repeat: z.literal(true).exactOptional(),
  run: run.exactOptional(),
})

/** A saved scenario can name a preset such as `go-1.0.0`, which the page cannot simulate. */
function upgradePresets<Rows>(rows: Rows): Rows {
  if (!Array.isArray(rows)) return rows
  return rows.map((each: JsonValue) =>
    isJsonObject(each) && typeof each['mitigation'] === 'string'
      ? { ...each, mitigation: upgradePreset(each['mitigation']) }
      : each,
  ) as Rows
}

const outline = z.object({ server: z.object({}), given: z.object({ requests: z.array(z.object({})) }) })

// A scenario is not validated in depth, because only the page runs it.
const scenario = z
  .custom<Scenario>((value) => outline.safeParse(value).success)
  .transform((saved) => {
    const { dialect, switches } = saved.server
    // The saved keys keep their order, so that a merged page equals the page of a single machine.
    return {
      ...saved,
      // Up to format 12, a request of `given` had only the fields that the file stated.
      given: { ...saved.given, requests: saved.given.requests.map((row) => ({ ...row, ...ROOT_WRITE, ...row })) },
      clients: upgradePresets(saved.clients),
      steps: upgradePresets(saved.steps),
      server: { ...saved.server, switches: { ...switches, ...getUnstoredSwitches(dialect), ...switches } },
    }
  })

const runs = z.object({
  needs_values: z.literal(true).exactOptional(),
  scenarios: z.record(z.string(), scenario),
  points: z.record(
    z.string(),
    z.object({ scenario: z.string(), lag: z.number().min(0).optional(), mitigation: z.string(), command: z.string() }),
  ),
})

const sweep: z.ZodType<SweepPart> = z
  .object({
    kind: z.literal('sweep'),
    ...PART_FIELDS,
    version: z.literal([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15]),
    release: z.string().exactOptional(),
    earlier_digests: z.array(z.string()).exactOptional(),
    workload: z.string(),
    seed: z.int(),
    mitigations: z.array(z.string()),
    not_applicable: z.array(z.string()),
    left_out: z.record(z.string(), z.string()).exactOptional(),
    assumptions: z.array(z.string()).exactOptional(),
    own_retries: z.literal(true).exactOptional(),
    axis: z.string(),
    axes: z
      .array(
        z.object({ name: z.string(), kind: z.enum(VALUE_KINDS), texts: texts.exactOptional(), is_range: z.boolean() }),
      )
      .exactOptional(),
    points: z.array(
      z.object({
        ...place,
        kept_lags: texts.exactOptional(),
        replaces_links: z.literal(true).exactOptional(),
        values: values.exactOptional(),
        rows: z.array(row),
      }),
    ),
    break_points: z.array(
      z.object({
        ...place,
        mitigation: z.string(),
        kind: z.enum(BREAK_POINT_KINDS),
        text: z.string(),
      }),
    ),
    unmet_conditions: UNMET_LIST.exactOptional(),
    why_invalid: texts.exactOptional(),
    runs: runs.optional(),
  })
  .refine(({ axis, axes }) => axes?.some(({ name }) => name === axis) ?? isFlagName(axis), {
    path: ['axis'],
    error: 'is not among the axes',
  })

export const SWEEP_FORMAT: PartFormat<SweepPart> = { kind: 'sweep', schema: sweep }

/** Returns whether a part was begun by another release, or has points that name an older model. */
export const isOfOtherRelease = ({ release }: SweepHead, points: readonly SweepPoint[]): boolean =>
  release !== VERSION || points.some(({ rows }) => rows.some(({ model = SWEEP_MODEL }) => model < SWEEP_MODEL))

/** In a sweep that replaces links, a point without that mark is from format 12 or older, and has kept them. */
export const hasKeptLinks = (points: readonly SweepPoint[]): boolean => points.some((point) => !point.replaces_links)

export function joinSweeps(parts: readonly [SweepPart, ...(readonly SweepPart[])]): SweepJson {
  // Only the newest format among the parts can hold the rows of all of them.
  const newest = parts.reduce((best, part) => (part.version > best.version ? part : best))
  const { points: _, break_points: __, runs: ___, unmet_conditions: ____, why_invalid: _____, ...head } = newest
  return sweepJson(
    { ...head, shard: null },
    parts.flatMap(({ points }) => points),
  )
}
