/** Reads the file that `probe --save` writes. */

import { readJson } from '@fourtwelve/text'
import type { Product } from '@fourtwelve/real-cluster'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { MAX_LAG, oneCluster, parseStalls } from '@fourtwelve/runtime-contract'
import { parseLagText } from '@fourtwelve/scenario'
import { z } from 'zod'

export const PROBE_KIND = 'fourtwelve-probe'
/** Format 2 adds `rough_lag`, the margins and the fields about quotas. */
export const PROBE_FORMAT = 2

/**
 * The `last_error` of a standby that was cut off at the end of the probe. This value is part of the file format, so it
 * must never be reworded.
 */
export const CUT_OFF_CODE = 'cut off from the active node (474)'

interface Percentiles {
  readonly p50: number
  readonly p90: number
  readonly p99: number
  readonly max: number
}

interface SavedAddress {
  readonly address: string
  readonly last_error?: string | null | undefined
}

export interface SavedStandby {
  readonly address: string
  readonly samples: number
  /** The percentiles of the lag, or null without samples. */
  readonly lag_ms: Percentiles | null
  /** How far the median may be off, in milliseconds. Files of format 1 lack it. */
  readonly margin_ms?: number | null | undefined
  /** `measured`, `never-catches-up`, `serves-no-reads` or `no-writes`. */
  readonly state?: string | undefined
  /** The number of stale reads, or null without `--write`. */
  readonly stale_reads?: number | null | undefined
  /** Whether the address is a load balancer's, so that it stands for an unknown number of standbys. */
  readonly balancer?: boolean | undefined
}

/** The lag of one link, as in a scenario file: `100ms`, `50ms..100ms` or `{ dist: lognormal, ... }`. */
type LagValue = string | Readonly<Record<string, string | number>>

/** The part of a probe's result that other commands use. */
export interface SavedProbe {
  readonly kind: typeof PROBE_KIND
  readonly format: 1 | typeof PROBE_FORMAT
  readonly product: Product
  readonly version: string
  readonly enterprise?: boolean | undefined
  readonly addresses?: readonly SavedAddress[] | undefined
  readonly standbys: readonly SavedStandby[]
  /**
   * The number of standbys that serve reads, or null if an address may be a load balancer's. After a failover,
   * `standbys` can be longer.
   */
  readonly standby_count?: number | null | undefined
  /** The measured lag, or null if nothing was measured. */
  readonly lag: LagValue | null
  /** The range that the lag may really have, if the rate was too low to tell. */
  readonly rough_lag?: string | undefined
  /** The stalls in the notation of `compare --stalls`, such as `5s/1h`. */
  readonly stalls?: string | undefined
  /** The answer in words. It says why, if `lag` is null. */
  readonly summary?: string | undefined
}

/** A time may be at most half of a scenario's longest lag, which leaves room to add a margin of error. */
const time = z
  .number()
  .min(0)
  .max(MAX_LAG / MICROS_PER_MS / 2)

const SAVED: z.ZodType<SavedProbe> = z.object({
  kind: z.literal(PROBE_KIND),
  format: z.literal([1, PROBE_FORMAT]),
  product: z.enum(['vault', 'openbao']),
  version: z.string(),
  enterprise: z.boolean().optional(),
  addresses: z.array(z.object({ address: z.string(), last_error: z.string().nullish() })).optional(),
  standbys: z.array(
    z.object({
      address: z.string(),
      samples: z.int().min(0),
      lag_ms: z
        .object({ p50: time, p90: time, p99: time, max: time })
        .refine(
          ({ p50, p90, p99, max }) => p50 <= p90 && p90 <= p99 && p99 <= max,
          'the percentiles must be in ascending order',
        )
        .nullable(),
      margin_ms: time.nullable().optional(),
      state: z.string().optional(),
      stale_reads: z.int().min(0).nullable().optional(),
      balancer: z.boolean().optional(),
    }),
  ),
  standby_count: z.int().min(1).nullable().optional(),
  lag: z.union([z.string(), z.record(z.string(), z.union([z.string(), z.number()]))]).nullable(),
  rough_lag: z.string().optional(),
  stalls: z.string().optional(),
  summary: z.string().optional(),
})

const HEAD = z.object({ kind: z.literal(PROBE_KIND), format: z.unknown().optional() })
const AGAIN = 'Write it again with `fourtwelve probe --save FILE`'

/** Never throws. The error is the text to put after the name of the file. */
export function readProbeResult(text: string): { readonly result: SavedProbe } | { readonly error: string } {
  const read = readJson(text)
  if ('error' in read)
    return { error: read.exceedsLimit ? `cannot be read: ${read.error}` : `is not complete JSON. ${AGAIN}` }
  const { value } = read
  const head = HEAD.safeParse(value)
  if (!head.success) return { error: `is not the result of a probe: it lacks "kind": "${PROBE_KIND}"` }
  const { format } = head.data
  if (typeof format === 'number' && format > PROBE_FORMAT)
    return { error: `has format ${format}, and this version reads format ${PROBE_FORMAT}: upgrade fourtwelve` }
  const parsed = SAVED.safeParse(value)
  if (parsed.success) {
    const problem = findProblem(parsed.data)
    return problem === null ? { result: parsed.data } : { error: `has an invalid ${problem}. ${AGAIN}` }
  }
  const [issue] = parsed.error.issues
  return { error: `has an invalid \`${issue?.path.join('.')}\`: ${issue?.message}. ${AGAIN}` }
}

function findProblem({ lag, rough_lag, stalls }: SavedProbe): string | null {
  for (const [name, value] of Object.entries({ lag, rough_lag })) {
    const plan = value == null ? null : parseLagText(JSON.stringify({ default: value }), oneCluster(1))
    if (plan !== null && 'error' in plan) return `\`${name}\`: ${plan.error.replace(/^default(?:: |\.)/, '')}`
  }
  return stalls !== undefined && parseStalls(stalls) === null ? '`stalls`: it must look like 5s/1h' : null
}
