/** The task of one thread of the fuzzer, and its results. Plain data, because it crosses threads. */

import type { DialectName, Switches } from '@fourtwelve/protocol'

export interface SeedPlan {
  /** The plan covers at most `count` seeds: `first`, `first + step`, and so on. */
  readonly first: number
  readonly step: number
  readonly count: number
  /** The time limit, or null. Without a limit, the results are the same on every machine. */
  readonly milliseconds: number | null
}

export interface FuzzTask extends SeedPlan {
  /**
   * The value of the `failover` switch in every scenario. The default is `quick`, unless a `--wide` scenario draws
   * another.
   */
  readonly failover?: Switches['failover'] | undefined
  /** Whether to generate the scenarios of `fuzz --wide`, which use separate random streams and cover more features. */
  readonly wide?: true | undefined
  /** Whether a minority of the nodes stays down for good in every scenario. */
  readonly liveness?: true | undefined
  /** If `skipIdleTime` is false, every scenario has `skip_idle_time: false`. */
  readonly skipIdleTime?: boolean | undefined
  /** The dialect of every scenario. The default is `vault`. */
  readonly dialect?: DialectName
  /** The name of the mutant to run, or null for the unmodified node. */
  readonly mutant: string | null
  /**
   * When the task stops early: at the first violation of the named invariant, of `any` invariant, or never (`none`).
   */
  readonly endsAt: { readonly invariant: string } | 'any' | 'none'
  readonly shrinks: boolean
}

export interface FuzzTotals {
  readonly scenarios: number
  readonly events: number
  readonly operations: number
  /**
   * The number of runs that threw an error or reached the limit of simulated time. Their history is checked up to that
   * point.
   */
  readonly unfinished: number
  /** The names of the violated invariants, without duplicates. */
  readonly violated: readonly string[]
}

/** Reports that the scenario of one seed has been run. */
export interface SeedRun {
  readonly kind: 'ran'
  readonly seed: number
  readonly totals: FuzzTotals
}

/** Reports a scenario that violates an invariant. */
export interface FuzzFinding {
  readonly kind: 'found'
  readonly seed: number
  readonly invariant: string
  /** The invariants that the seed's original scenario violates. */
  readonly violated: readonly string[]
  /** The invariants that the shrunk scenario still violates. */
  readonly stillViolated: readonly string[]
  readonly explanation: string
  /** The text of the scenario's file. */
  readonly scenario: string
  readonly steps: number
  /** The number of clients, which is 0 for a scenario that has only steps. */
  readonly clients: number
  /** The number of candidates that were tried during shrinking. */
  readonly tries: number
}

export const NO_TOTALS: FuzzTotals = { scenarios: 0, events: 0, operations: 0, unfinished: 0, violated: [] }

export const addTotals = (a: FuzzTotals, b: FuzzTotals): FuzzTotals => ({
  scenarios: a.scenarios + b.scenarios,
  events: a.events + b.events,
  operations: a.operations + b.operations,
  unfinished: a.unfinished + b.unfinished,
  violated: [...new Set([...a.violated, ...b.violated])],
})
