/**
 * The result of `fuzz --seeds` as JSON.
 *
 * Invariant: it depends on the seeds alone, not on threads or time, so the joined result of all shards is the result of
 * one machine.
 */

import type { FuzzFinding, SeedRun } from '@fourtwelve/fuzzer'
import { z } from 'zod'
import { findOldestVersion, PART_FIELDS, type Part, type PartFormat } from '../shards/part.ts'

/** Raise this number when a release changes how seeds are drawn, run or judged, so that saved seeds are run again. */
export const SEED_RANGE_VERSION = 4

export type SeedFinding = Omit<FuzzFinding, 'kind' | 'stillViolated'>

interface Violations {
  readonly invariant: string
  /** The number of seeds that violate the invariant. */
  readonly count: number
  /** The lowest of these seeds, up to SEEDS_LISTED_MAX. */
  readonly seeds: readonly number[]
}

export interface SeedRangeJson extends Part {
  readonly kind: 'fuzz'
  /** All formats have the same fields. */
  readonly version: 1 | 2 | 3 | 4
  /** The name of the injected mutant, or null for the unmodified node. */
  readonly mutant: string | null
  /** The whole range of seeds, across all shards. */
  readonly seeds: { readonly from: number; readonly to: number }
  /** The number of finished seeds. A shard counts its seeds in order, so this also shows which are done. */
  readonly scenarios: number
  readonly events: number
  readonly operations: number
  /** The number of runs that threw an error, or did not end within the limit of simulated time. */
  readonly unfinished: number
  /** The violations, sorted by the name of their invariant. */
  readonly violations: readonly Violations[]
  /** The counterexample of the lowest seed that violates an invariant. */
  readonly finding: SeedFinding | null
}

/** The most seeds that are listed for each violated invariant. */
export const SEEDS_LISTED_MAX = 100

export function addSeed(range: SeedRangeJson, { seed, totals }: SeedRun): SeedRangeJson {
  const violations = totals.violated.map((invariant) => ({ invariant, count: 1, seeds: [seed] }))
  return addCounts(range, { ...totals, violations })
}

type Counts = Pick<SeedRangeJson, 'scenarios' | 'events' | 'operations' | 'unfinished' | 'violations'>

const addCounts = (range: SeedRangeJson, more: Counts): SeedRangeJson => ({
  ...range,
  scenarios: range.scenarios + more.scenarios,
  events: range.events + more.events,
  operations: range.operations + more.operations,
  unfinished: range.unfinished + more.unfinished,
  violations: more.violations.length === 0 ? range.violations : addViolations(range.violations, more.violations),
})

function addViolations(a: readonly Violations[], b: readonly Violations[]): readonly Violations[] {
  const sums = new Map(a.map((one) => [one.invariant, one]))
  for (const { invariant, count, seeds } of b) {
    const sum = sums.get(invariant)
    sums.set(invariant, {
      invariant,
      count: (sum?.count ?? 0) + count,
      seeds: [...(sum?.seeds ?? []), ...seeds].toSorted((x, y) => x - y).slice(0, SEEDS_LISTED_MAX),
    })
  }
  return [...sums.values()].toSorted((x, y) => (x.invariant < y.invariant ? -1 : 1))
}

/** Returns null if all invariants held. */
export function lowestViolatingSeed({ violations }: SeedRangeJson): number | null {
  const seeds = violations.flatMap(({ seeds: [lowest] }) => lowest ?? [])
  return seeds.length === 0 ? null : Math.min(...seeds)
}

export function joinSeedRanges([first, ...others]: readonly [
  SeedRangeJson,
  ...(readonly SeedRangeJson[]),
]): SeedRangeJson {
  const findings = [first, ...others].flatMap(({ finding }) => finding ?? [])
  return {
    ...others.reduce(addCounts, first),
    version: findOldestVersion(first, others),
    shard: null,
    finding: findings.toSorted((a, b) => a.seed - b.seed)[0] ?? null,
  }
}

const count = z.int().min(0)

const seedRange: z.ZodType<SeedRangeJson> = z.object({
  kind: z.literal('fuzz'),
  ...PART_FIELDS,
  version: z.literal([1, 2, 3, 4]),
  mutant: z.string().nullable(),
  seeds: z.object({ from: count, to: count }),
  scenarios: count,
  events: count,
  operations: count,
  unfinished: count,
  violations: z.array(z.object({ invariant: z.string(), count, seeds: z.array(count) })),
  finding: z
    .object({
      seed: count,
      invariant: z.string(),
      violated: z.array(z.string()),
      explanation: z.string(),
      scenario: z.string(),
      steps: count,
      clients: count,
      tries: count,
    })
    .nullable(),
})

export const SEED_RANGE_FORMAT: PartFormat<SeedRangeJson> = { kind: 'fuzz', schema: seedRange, ignoresDigest: true }
