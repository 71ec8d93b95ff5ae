/**
 * Defines the result of `grade`. It is also printed as JSON, so users' programs depend on these keys
 * (docs/reference/json.md#grade).
 */

import type { ProgramName } from '@fourtwelve/client'
import type { Snippet } from '@fourtwelve/comparison'
import type { DialectName } from '@fourtwelve/protocol'

/** Maps each trial to what a client must do to pass it. The trials run in this order. */
export const TRIALS = {
  baseline: 'works without faults',
  'new-token': 'survives 412s for its new token',
  'long-lag': 'survives a standby that stays behind for 2.5 s after its first 412',
  'own-write': 'survives a standby that lacks its earlier writes',
  'step-down': 'survives a step-down of the active node',
  crash: 'survives a crash of the active node',
  'rate-limit': 'waits after a 429, and then succeeds',
  overload: 'waits after a 503, and then succeeds',
  'stuck-standby': 'backs off from a standby that never catches up',
  'bad-login': 'does not repeat a rejected login until it is locked out',
  'lost-response': 'survives a write that is executed, but whose connection breaks',
  redirect: 'survives two redirects in a row during a failover',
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

/** These trials run only with `--strict` or `--only`, so that existing pipelines keep their result. */
const STRICT_TRIALS: readonly TrialName[] = ['lost-response', 'redirect', 'long-outage']

/**
 * Lists the trials that run when `--only` is not given. The trial `overload` is skipped for OpenBao, which has no
 * overload protection.
 */
export const listTrials = (dialect: DialectName, isStrict: boolean = false): readonly TrialName[] =>
  TRIAL_NAMES.filter(
    (name) => (dialect === 'vault' || name !== 'overload') && (isStrict || !STRICT_TRIALS.includes(name)),
  )

export type TrialResult = 'pass' | 'fail' | 'not-exercised'

/**
 * How thoroughly a trial has tested the program. `not-applicable` means that the trial's fault cannot affect the
 * program, and `partial` that it can, but was not fully tested. A failed trial always counts as `full`, because more
 * testing could not change its result.
 */
export type TrialCoverage = 'full' | 'partial' | 'not-applicable'

/** The text of `untested` for a client that passes a failover trial without `--failover real`. */
export const ONLY_QUICK_FAILOVER = 'Only a quick failover was tested: see --failover real.'

/** The title of the fix for a client that stays at a crashed node's address. No client has code for this fix. */
export const ASK_FOR_LEADER = 'Ask VAULT_ADDR for the leader again before each retry'

/** Why a trial failed. */
export type FailureCause =
  | 'no-retry'
  | 'no-wait'
  | 'no-index'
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

export interface GradeReport {
  readonly version: 1
  /**
   * The overall result. It is `inconclusive` in two cases. If `incomplete` is empty, the client's run in the last entry
   * of `trials` could not be judged, so the remaining trials were skipped. Otherwise, no trial failed, but the trials
   * in `incomplete` could not test everything that `--strict` requires.
   */
  readonly result: 'pass' | 'fail' | 'inconclusive'
  /** The command that was graded, quoted for a shell. */
  readonly command: string
  readonly dialect: DialectName
  readonly client: ProgramName
  /** The server program that `--real-server` has run. It is absent if the simulated cluster was used. */
  readonly real_server?: string
  readonly failover: 'quick' | 'real'
  readonly strict: boolean
  /** The trials that make a `--strict` grade inconclusive, because they could not test a request. Usually empty. */
  readonly incomplete: readonly TrialName[]
  /** Whether the client used only the root token in the run without faults, apart from logins and status requests. */
  readonly only_root_token: boolean
  readonly trials: readonly GradedTrial[]
  /**
   * The longest lag that the client survives, as measured by the trial `stuck-standby`. It is null if that trial did
   * not measure it.
   */
  readonly longest_lag: LagSurvived | null
  /** Warnings about behavior of the program that the trials could not observe. */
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
  /** The last part of what the client printed. */
  readonly output: string
  /**
   * The line of the output that states the error, or null. Only a failed trial whose exit code is not 0 can have one.
   */
  readonly error_line: string | null
  readonly fix: GradeFix | null
  /** The command that runs this trial again. */
  readonly repeat: string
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
