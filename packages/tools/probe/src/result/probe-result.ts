/** Defines what `probe --json` prints and `--save` writes. docs/reference/json.md#probe explains the fields. */

import type { QuotaStop } from '@fourtwelve/real-cluster'
import type { TimelinePoint } from '../samples/timeline.ts'
import { CUT_OFF_CODE, type SavedProbe, type SavedStandby } from '../saved/saved-probe.ts'

export type Outcome =
  | 'lag'
  | 'never-catches-up'
  | 'serves-no-reads'
  | 'no-standby'
  | 'no-writes'
  | 'no-active'
  | 'no-index'
  | 'rate-limited'

export interface StandbyResult extends SavedStandby {
  readonly state: 'measured' | 'never-catches-up' | 'serves-no-reads' | 'no-writes'
  readonly balancer: boolean
  /** About how far `lag_ms.p50` may be off. Null without samples. */
  readonly margin_ms: number | null
  /** The share of the status requests to this address that a standby answered. */
  readonly standby_share: number
  /** The number of stale reads, or null without `--write`. */
  readonly stale_reads: number | null
  /** How long the standby had lacked its oldest missing write when the probe ended. */
  readonly behind_ms: number
  readonly stall_count: number
  readonly stalls: readonly { readonly at_s: number; readonly lag_ms: number }[]
  readonly timeline: readonly TimelinePoint[]
}

export interface AddressResult {
  readonly address: string
  /** The role at the end of the probe. */
  readonly role: 'active' | 'standby' | 'balancer' | 'unreachable'
  readonly requests: number
  readonly failures: number
  readonly last_error: string | null
}

interface KeyResult {
  readonly path: string
  readonly removal_path: string
  readonly removed: boolean
  readonly removal_error: string | null
  readonly failed_writes: number
  readonly last_write_error: string | null
}

/** The figures, before they are put into words. */
export interface Measured extends Omit<SavedProbe, 'summary'> {
  readonly lag: string | null
  readonly enterprise: boolean
  readonly outcome: Outcome
  readonly method: 'index' | 'write'
  readonly started_at: string
  readonly duration_s: number
  readonly interrupted: boolean
  readonly rate: number
  /** Whether the headers of a quota have kept the probe below its rate. */
  readonly slowed_by_quota: boolean
  /** Null unless a quota has ended the probe. */
  readonly quota_stop: QuotaStop | null
  readonly writes: number
  readonly failover_count: number
  readonly failovers_at_s: readonly number[]
  /** The active node's address, as `sys/leader` reports it. */
  readonly active_address: string | null
  readonly addresses: readonly AddressResult[]
  readonly standbys: readonly StandbyResult[]
  readonly key: KeyResult | null
}

export interface ProbeResult extends Measured {
  readonly summary: string
  readonly notes: readonly string[]
  /** What is inferred about Vault Enterprise, and not measured on it. */
  readonly inferred: readonly string[]
}

export const listCutOff = ({ addresses = [] }: Pick<SavedProbe, 'addresses'>): readonly string[] =>
  addresses.filter(({ last_error: error }) => error === CUT_OFF_CODE).map(({ address }) => address)

const CONCLUSIVE: readonly Outcome[] = ['lag', 'never-catches-up', 'serves-no-reads']

export const isConclusive = ({ outcome }: Measured): boolean => CONCLUSIVE.includes(outcome)

/** The rate at which the median is exact to the two limits below. */
export const EXACT_RATE = 50
const EXACT_MS = 15
const EXACT_SHARE = 0.15

/** The margin of the slowest standby's median, if it is too wide and a higher rate would narrow it. */
export function findWideMargin({ standbys, rate, slowed_by_quota: isSlowed, outcome }: Measured): number | null {
  const [slowest] = standbys
    .flatMap(({ state, lag_ms: lag, margin_ms: margin }) =>
      state === 'measured' && lag !== null && margin !== null ? [{ ...lag, margin }] : [],
    )
    .toSorted((a, b) => b.p50 - a.p50)
  if (slowest === undefined || outcome === 'rate-limited' || (rate >= EXACT_RATE && !isSlowed)) return null
  return slowest.margin > Math.max(EXACT_MS, EXACT_SHARE * slowest.p50) ? slowest.margin : null
}
