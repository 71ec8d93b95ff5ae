/** The result of `grade`. It is its JSON, too, so programs depend on these keys (docs/grade-reference.md#json). */

import type { ProgramName } from '@fourtwelve/client'
import type { Snippet } from '@fourtwelve/comparison'
import type { DialectName } from '@fourtwelve/protocol'

/** When a client passes each trial, in the order in which they run. */
export const TRIALS = {
  baseline: 'works without faults',
  'new-token': 'survives 412s for its new token',
  'long-lag': 'survives a standby that stays behind for 2.5 s after its first 412',
  'own-write': 'does not end with an older value than it wrote',
  'step-down': 'survives a step-down of the active node',
  crash: 'survives a crash of the active node',
  'rate-limit': 'waits after a 429, and then succeeds',
  overload: 'waits after a 503, and then succeeds',
  'stuck-standby': 'backs off from a standby that never catches up',
  'bad-login': 'does not repeat a rejected login until it is locked out',
  'lost-response': 'survives a write that is executed, but whose connection breaks',
  redirect: 'survives two redirects in a row during a failover',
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
const STRICT_TRIALS: readonly TrialName[] = ['lost-response', 'redirect']

/** Lists the trials that run without `--only`. OpenBao has no protection against overload. */
export const listTrials = (dialect: DialectName, isStrict: boolean = false): readonly TrialName[] =>
  TRIAL_NAMES.filter(
    (name) => (dialect === 'vault' || name !== 'overload') && (isStrict || !STRICT_TRIALS.includes(name)),
  )

export type TrialResult = 'pass' | 'fail' | 'not-exercised'

/**
 * How much of the program a trial has tested. A trial is `not-applicable` if its fault cannot affect the program, and
 * `partial` if it applies but was not fully tested. A failed trial is `full`, because no further test can change it.
 */
export type TrialCoverage = 'full' | 'partial' | 'not-applicable'

/** The text of `untested` for a client that passes a failover trial without `--failover real`. */
export const ONLY_QUICK_FAILOVER = 'Only a quick failover was tested: see --failover real.'

/** Why a trial failed. Failures with the same cause have the same title, and one change fixes them all. */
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

export interface GradeReport {
  readonly version: 1
  /**
   * The result is `inconclusive` in two cases. If `incomplete` is empty, the client could not be judged in the last of
   * `trials`, so the others did not run. Otherwise all trials ran and none failed, but `--strict` was not satisfied.
   */
  readonly result: 'pass' | 'fail' | 'inconclusive'
  /** As a shell reads it. */
  readonly command: string
  readonly dialect: DialectName
  readonly client: ProgramName
  /** The program of `--real-server`, if there is one. */
  readonly real_server?: string
  readonly failover: 'quick' | 'real'
  readonly strict: boolean
  /** The trials that make a `--strict` grade inconclusive, because they could not test a request. Usually empty. */
  readonly incomplete: readonly TrialName[]
  /** In the baseline, no request had another token than the root token. */
  readonly only_root_token: boolean
  readonly trials: readonly GradedTrial[]
  /** Null unless `stuck-standby` has shown it. */
  readonly longest_lag: LagSurvived | null
  /** What the trials could not see of this program. Each warning is one short sentence. */
  readonly warnings: readonly string[]
}

export interface LagSurvived {
  readonly ms: number
  /** The client had not given up when the trial ended. */
  readonly at_least: boolean
}

export interface GradedTrial {
  readonly name: TrialName
  readonly result: TrialResult
  readonly reason: string
  readonly coverage: TrialCoverage
  /** One sentence that says what a `partial` trial has left out. Null for any other coverage. */
  readonly untested: string | null
  /** How the effects of the failed run differ from those of the runs without faults. */
  readonly differences: readonly GradedDifference[]
  /** The exit code is null if the client was ended before it exited by itself. */
  readonly exit_code: number | null
  readonly timed_out: boolean
  readonly duration_ms: number
  /** Of the request that was repeated most often after the fault. */
  readonly retries: number
  readonly waits_ms: readonly number[]
  /** The requests that the fault can hit. For `baseline`, all of them. */
  readonly positions: readonly GradedPosition[]
  readonly request_count: number
  /** Of many, those around the fault. */
  readonly requests: readonly GradedRequest[]
  /** The end of what the client has printed. */
  readonly output: string
  readonly fix: GradeFix | null
  /** The command that runs this trial again. */
  readonly repeat: string
}

export interface GradedDifference {
  /** One short sentence that shows the difference. */
  readonly text: string
  /** The flag that makes `grade` ignore this difference, such as `--ignore-field attempts`. Null if no flag does. */
  readonly ignore: string | null
}

export interface GradedPosition {
  /** From 1, in the order of the baseline. */
  readonly position: number
  readonly method: string
  readonly path: string
  /** From 1, among the requests with this method and path. */
  readonly occurrence: number
  readonly result: TrialResult
  readonly reason: string
}

export interface GradedRequest {
  /** Since the client started. */
  readonly at_ms: number
  readonly method: string
  readonly path: string
  readonly node: string
  readonly status: number
  readonly error: string
  readonly attempt: number
  /** Null for a first attempt. */
  readonly wait_ms: number | null
  readonly met_fault: boolean
  /** Null if the baseline has no such request. */
  readonly position: number | null
}

export interface GradeFix {
  readonly cause: FailureCause
  /** What to do, as one imperative line of fewer than 65 characters, without a period. */
  readonly title: string
  /** A short addition to the title, in whole sentences. It is the same for all failures with this cause. */
  readonly note: string | null
  /** The full advice for this trial and this client. */
  readonly advice: string
  /** Null if none are known for this client. */
  readonly lines: Snippet | null
  /** Whether `lines` put a Vault Proxy in front of the client, instead of changing the client. */
  readonly by_proxy: boolean
}
