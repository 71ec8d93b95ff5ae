/** Builds the report of `grade` from the results of the trials. */

import { decideResult, listFindings, type Finding } from '@fourtwelve/checker'
import type { GradedClient, GradedTrial, GradeFix, GradeReport, TrialName } from '@fourtwelve/report'
import type { Words } from './client-process.ts'
import { findCoverage, findLeftOut } from './coverage.ts'
import { listTrialFindings } from './findings.ts'
import { findCause, findFix } from './fixes.ts'
import type { Stage } from './gateway/stage.ts'
import { listPositionResults, listRequests, listWaits, measureLag } from './measure.ts'
import type { CompletedTrial } from './run-trial-plan.ts'
import { findProgram, isGoProgram, recognizeClient } from './recognize-client.ts'

export interface SummaryOptions {
  readonly stage: Stage
  readonly words: Words
  readonly isStrict: boolean
  /** The trials to run in addition to `baseline`, which always runs. */
  readonly only: readonly TrialName[]
  /** The client that `--client` names, or null if the grader should recognize the client from its requests. */
  readonly client: GradedClient | null
  /** Returns the command line with which the user can run these trials again. */
  readonly repeat: (trials: readonly TrialName[]) => string
}

const TOKEN_TRIALS: readonly TrialName[] = ['new-token', 'long-lag', 'stuck-standby']
const PROVIDED_TOKEN = `The token from grade counts as new, as after a login step. If your token is always old, add --skip ${TOKEN_TRIALS.join()}.`

export type Grades = Omit<GradeReport, 'version' | 'command'>

/**
 * Builds the report from the results of the trials. `stoppedAt` is the trial at which grading had to stop, or null.
 * `blindSpots` are the findings about what the trials could not observe.
 */
export function summarize(
  completed: ReadonlyMap<TrialName, CompletedTrial>,
  stoppedAt: TrialName | null,
  blindSpots: readonly Finding[],
  options: SummaryOptions,
): Grades {
  const { stage } = options
  const baseline = completed.get('baseline')?.run ?? null
  const requests = baseline?.ending.exchanges ?? []
  const failed = [...completed].flatMap(([name, { verdict }]) => (verdict.result === 'fail' ? [name] : []))
  /**
   * Returns the program that `--client` names, or else the one that sent the first request that a trial's fault hit
   * (the run's first request if the fault hit none). A script can call several programs, and the suggested fix must be
   * for the one that failed.
   */
  const findSender = (name: TrialName): GradedClient => {
    const { verdict, run } = completed.get(name) ?? {}
    const request = verdict?.met[0] ?? run?.ending.exchanges[0]
    return (
      options.client ?? (request === undefined ? 'other' : recognizeClient(request, options.words, run?.output ?? ''))
    )
  }
  const fixFailure = (name: TrialName, { verdict }: CompletedTrial): GradeFix | null => {
    const client = findSender(name)
    const sender = {
      client,
      isGo: isGoProgram(client, verdict.met[0]?.userAgent ?? ''),
      failed: failed.filter((other) => findSender(other) === client),
      isAtDeadAddress: verdict.isAtDeadAddress === true,
      hasCertificateLogin: requests.some(({ kind, hasCertificate }) => kind === 'login' && hasCertificate === true),
    }
    return findFix(name, findCause(name, verdict, stage.config), sender, stage.config)
  }
  const trials = Array.from(completed, ([name, one]): GradedTrial => {
    const { verdict, repeatedBy = [name] } = one
    // A trial without a run of its own shows the baseline's run.
    const run = one.run ?? baseline
    const waits = listWaits(one)
    return {
      name,
      result: verdict.result,
      reason: verdict.reason,
      ...findCoverage(name, one, name === stoppedAt),
      has_doubtful_waits: one.outcomes.some(({ obstacle }) => obstacle === 'delay'),
      differences: (verdict.result === 'fail' ? (run?.ending.differences ?? []) : []).map(({ text, ignore }) => ({
        text,
        ignore,
      })),
      exit_code: run?.ending.code ?? null,
      timed_out: (run?.ending.overrun ?? null) !== null,
      duration_ms: Math.round(one.durationMs),
      retries: waits.length,
      waits_ms: waits,
      positions: listPositionResults(one),
      request_count: run?.ending.exchanges.length ?? 0,
      requests: listRequests({ ...one, run }),
      output: run?.output ?? '',
      error_line: verdict.result === 'fail' && run?.ending.code !== 0 ? (run?.errorLine ?? null) : null,
      fix: verdict.result === 'fail' && verdict.met.length > 0 ? fixFailure(name, one) : null,
      repeat: options.repeat(repeatedBy),
      repeated_trials: repeatedBy,
    }
  })
  const needsAllRequests = stoppedAt === null && failed.length === 0
  const incomplete = [...completed].flatMap(([name, { outcomes, run, unrepeated }]) =>
    needsAllRequests && ((unrepeated ?? findLeftOut(outcomes)) !== undefined || (run?.breakdown ?? null) !== null)
      ? [name]
      : [],
  )
  const graded = {
    dialect: stage.dialect.name,
    failover: stage.isRealFailover ? ('real' as const) : ('quick' as const),
    strict: options.isStrict,
    incomplete,
    client: findProgram(findSender(failed[0] ?? 'baseline')),
    trials,
    longest_lag: measureLag(completed),
    warnings: blindSpots.map(({ text }) => text),
  }
  const hasFailedWithProvidedToken = failed.some(
    (name) => TOKEN_TRIALS.includes(name) && completed.get(name)?.verdict.met[0]?.hasProvidedToken === true,
  )
  const found = [
    ...listTrialFindings(graded, options.only, stoppedAt !== null),
    ...listFindings('provided-token', 'note', hasFailedWithProvidedToken ? PROVIDED_TOKEN : null),
    ...blindSpots,
  ]
  const decided = decideResult(found, options.isStrict)
  return { ...decided, result: decided.verdict, ...graded }
}
