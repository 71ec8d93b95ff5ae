/**
 * Defines the result of `grade`. It is also printed as JSON, so users' programs depend on these keys
 * (docs/reference/json.md#grade).
 */

import type { Result } from '@fourtwelve/checker'
import type { ProgramName } from '@fourtwelve/client'
import type { Snippet } from '@fourtwelve/comparison'
import type { DialectName } from '@fourtwelve/protocol'

/** Maps each trial to what a client must do to pass it. The trials run in this order. */
export const TRIALS = {
  baseline: 'works without faults',
  'new-token': 'survives 412s for its new token',
  'own-write': 'survives a standby that lacks its earlier writes',
  'step-down': 'survives a step-down of the active node',
  'rate-limit': 'waits after a 429, and then succeeds',
  overload: 'waits after a 503, and then succeeds',
  'lost-response': 'survives a request that is executed, but whose connection breaks',
  redirect: 'survives two redirects in a row during a failover',
  'long-lag': 'survives a standby that stays behind for 2.5 s after its first 412',
  crash: 'survives a crash of the active node, which causes errors for 12 s',
  'stuck-standby': 'backs off from a standby that never catches up',
  'bad-login': 'does not repeat a rejected login until it is locked out',
  'long-outage': 'damages no data and exits with an error when it gives up',
} as const

export const LONG_LAG_MS = 2_500

export type TrialName = keyof typeof TRIALS
export const TRIAL_NAMES = Object.keys(TRIALS) as readonly TrialName[]

const OPENBAO_TRIALS: Readonly<Record<TrialName, string>> = {
  ...TRIALS,
  'new-token': 'survives a standby that lacks its new token',
  'long-lag': 'survives a standby that stays behind for 2.5 s after its first 429',
}

export const describeTrial = (name: TrialName, dialect: DialectName): string =>
  (dialect === 'openbao' ? OPENBAO_TRIALS : TRIALS)[name]

/** Maps each slow trial to what it waits for. After a failure, a slow trial runs only if `--only` names it. */
export const SLOW_TRIALS: Readonly<Partial<Record<TrialName, string>>> = {
  'long-lag': '2.5 s of retries per request',
  crash: 'retries that outlast a failover',
  'stuck-standby': 'up to 10 s of retries',
  'bad-login': 'repeated logins, up to 30 s',
  'long-outage': 'the client to give up',
}

/** Lists the trials of a whole grade. OpenBao has no overload protection, so it has no trial `overload`. */
export const listTrials = (dialect: DialectName): readonly TrialName[] =>
  TRIAL_NAMES.filter((name) => dialect === 'vault' || name !== 'overload')

export type TrialResult = 'pass' | 'fail' | 'not-exercised'

/**
 * How thoroughly a trial has tested the program. `not-applicable` means that the trial's fault cannot affect the
 * program, and `partial` that it can, but was not fully tested. A failed trial always counts as `full`, because more
 * testing could not change its result.
 */
type TrialCoverage = 'full' | 'partial' | 'not-applicable'

/** The title of the fix for a client that stays at a crashed node's address. No client has code for this fix. */
export const ASK_FOR_LEADER = 'Ask VAULT_ADDR for the leader again before each retry'

/** Why a trial failed. */
export type FailureCause =
  | 'no-retry'
  | 'no-wait'
  | 'no-index'
  | 'version-lacks-index'
  | 'new-token-per-retry'
  | 'new-index-per-retry'
  | 'repeated-login'
  | 'different-effect'
  | 'blanked-secret'
  | 'repeated-write'
  | 'redirect-not-followed'
  | 'rejected-retry'
  | 'harmful-fallback'
  | 'missed-revocation'

/** A name that `grade --client` accepts. `node` stands for the `fetch` of Node.js. */
export type GradedClient = ProgramName | 'node'

export interface GradeReport extends Result {
  readonly version: 1
  /** This key repeats `verdict`. */
  readonly result: Result['verdict']
  /** The command that was graded, quoted for a shell. */
  readonly command: string
  readonly dialect: DialectName
  readonly client: ProgramName
  /** The server program that `--real-server` has run. It is absent if the simulated cluster was used. */
  readonly real_server?: string
  readonly failover: 'quick' | 'real'
  readonly strict: boolean
  /** The trials that make the grade inconclusive, because they could not test a request. Usually empty. */
  readonly incomplete: readonly TrialName[]
  readonly trials: readonly GradedTrial[]
  /**
   * The longest lag that the client survives, as measured by the trial `stuck-standby`. It is null if that trial did
   * not measure it.
   */
  readonly longest_lag: LagSurvived | null
  /** The texts of the findings about behavior of the program that the trials could not observe. */
  readonly warnings: readonly string[]
}

export interface LagSurvived {
  readonly ms: number
  /** Whether `ms` is only a lower bound, because the client was still retrying when the trial ended. */
  readonly at_least: boolean
}

export interface GradedTrial {
  readonly name: TrialName
  readonly result: TrialResult
  readonly reason: string
  readonly coverage: TrialCoverage
  /** Says what a `partial` trial has left out. Null for any other coverage. */
  readonly untested: string | null
  /** Whether a request was not tested because slow commands or a lack of CPU time explain the client's waits. */
  readonly has_doubtful_waits: boolean
  /**
   * How the effects of the failed run, such as the data that it stored in Vault, differ from those of the runs without
   * faults.
   */
  readonly differences: readonly GradedDifference[]
  /** The client's exit code, or null if there is none, as when `grade` stopped the client. */
  readonly exit_code: number | null
  readonly timed_out: boolean
  readonly duration_ms: number
  /** The number of retries of the request that the client retried most often after the fault. */
  readonly retries: number
  readonly waits_ms: readonly number[]
  /**
   * The result for each request into which this trial can inject its fault. For `baseline`, every request qualifies. At
   * most 100 requests are listed.
   */
  readonly positions: readonly GradedPosition[]
  readonly request_count: number
  /**
   * The requests that the client sent. If there are more than 100, only 100 are included: those around the injected
   * fault, or the last ones if no fault was injected.
   */
  readonly requests: readonly GradedRequest[]
  /** The last part of what the client printed. Only the terminal gets it for a trial that did not fail. */
  readonly output: string
  /**
   * The line of the output that states the error, or null. Only a failed trial whose exit code is not 0 can have one.
   */
  readonly error_line: string | null
  readonly fix: GradeFix | null
  /** The command that runs this trial again. */
  readonly repeat: string
  /** The trials that the command in `repeat` names. */
  readonly repeated_trials: readonly TrialName[]
}

export interface GradedDifference {
  /**
   * One short sentence that describes how the effect of the failed run differs from that of the runs without faults.
   */
  readonly text: string
  /** The flag that makes `grade` ignore this difference, such as `--ignore-field attempts`. Null if no flag does. */
  readonly ignore: string | null
}

export interface GradedPosition {
  /** The number of the request in the run without faults (the baseline), counted from 1. */
  readonly position: number
  readonly method: string
  readonly path: string
  /** The number of this request among the requests with the same method and path, counted from 1. */
  readonly occurrence: number
  readonly result: TrialResult
  readonly reason: string
}

export interface GradedRequest {
  /** The time of the request, in milliseconds since the client started. */
  readonly at_ms: number
  readonly method: string
  readonly path: string
  readonly node: string
  readonly status: number
  readonly error: string
  readonly attempt: number
  /** How long the client waited before this retry, or null for a first attempt. */
  readonly wait_ms: number | null
  readonly met_fault: boolean
  /**
   * The number of the matching request in the run without faults (the baseline), or null if that run has no such
   * request.
   */
  readonly position: number | null
}

export interface GradeFix {
  readonly cause: FailureCause
  /** What to do, as one imperative line of fewer than 65 characters, without a period. */
  readonly title: string
  /** A short addition to the fix's `title`, in whole sentences, or null. */
  readonly note: string | null
  /** The full advice for this trial and this client. */
  readonly advice: string
  /** The code or configuration that fixes the failure, or null if we have none for this client and cause. */
  readonly lines: Snippet | null
  /**
   * Whether the snippet in `lines` puts a Vault Proxy in front of the client, instead of changing the client itself.
   */
  readonly by_proxy: boolean
}
