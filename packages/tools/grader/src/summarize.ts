/** Turns the trials that were played into the report. */

import type { ProgramName } from '@fourtwelve/client'
import type { GradedTrial, GradeFix, GradeReport, TrialName } from '@fourtwelve/report'
import type { Words } from './client-process.ts'
import { findCoverage, findLeftOut } from './coverage.ts'
import { findCause, findFix } from './fixes.ts'
import type { Stage } from './gateway/stage.ts'
import { listPositionResults, listRequests, listWaits, measureLag } from './measure.ts'
import type { Played } from './play-trial.ts'
import { recognizeClient } from './recognize-client.ts'

export interface SummaryOptions {
  readonly stage: Stage
  readonly words: Words
  readonly isStrict: boolean
  /** Null: recognize it. */
  readonly client: ProgramName | null
  /** Returns the command that repeats a trial. */
  readonly repeat: (trial: TrialName) => string
}

export type Grades = Omit<GradeReport, 'version' | 'command'>

/** `stoppedAt`: the trial after which the client could not be graded further. */
export function summarize(
  played: ReadonlyMap<TrialName, Played>,
  stoppedAt: TrialName | null,
  options: SummaryOptions,
): Grades {
  const { stage } = options
  const baseline = played.get('baseline')?.run ?? null
  const requests = baseline?.ending.exchanges ?? []
  const failed = [...played].flatMap(([name, { verdict }]) => (verdict.result === 'fail' ? [name] : []))
  /** A script can call several programs, so a fix is for the one whose request has failed. */
  const findSender = (name: TrialName): ProgramName => {
    const { verdict, run } = played.get(name) ?? {}
    const request = verdict?.met[0] ?? run?.ending.exchanges[0]
    return (
      options.client ?? (request === undefined ? 'other' : recognizeClient(request, options.words, run?.output ?? ''))
    )
  }
  const fixFailure = (name: TrialName, { verdict }: Played): GradeFix | null => {
    const sender = findSender(name)
    return findFix(
      name,
      findCause(name, verdict, stage.dialect.name),
      sender,
      failed.filter((other) => findSender(other) === sender),
      stage.dialect.name,
      requests.some(({ kind, hasCertificate }) => kind === 'login' && hasCertificate === true),
    )
  }
  const trials = Array.from(played, ([name, one]): GradedTrial => {
    const { verdict } = one
    // A trial whose fault can hit no request is not run, because that run would only repeat the baseline.
    const run = one.run ?? baseline
    const waits = listWaits(one)
    return {
      name,
      result: verdict.result,
      reason: verdict.reason,
      ...findCoverage(name, one, stage),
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
      fix: verdict.result === 'fail' && verdict.met.length > 0 ? fixFailure(name, one) : null,
      repeat: options.repeat(name),
    }
  })
  const needsAllRequests = options.isStrict && stoppedAt === null && failed.length === 0
  const incomplete = [...played].flatMap(([name, { outcomes, run }]) =>
    needsAllRequests && (findLeftOut(outcomes) !== undefined || (run?.breakdown ?? null) !== null) ? [name] : [],
  )
  const tokens = new Set(requests.flatMap(({ token, kind }) => (token === null || kind === 'status' ? [] : [token])))
  return {
    dialect: stage.dialect.name,
    failover: stage.isRealFailover ? 'real' : 'quick',
    strict: options.isStrict,
    incomplete,
    result: stoppedAt !== null || incomplete.length > 0 ? 'inconclusive' : failed.length > 0 ? 'fail' : 'pass',
    client: findSender(failed[0] ?? 'baseline'),
    only_root_token: tokens.size === 1 && tokens.has(stage.rootToken ?? ''),
    trials,
    longest_lag: measureLag(played),
    warnings: [],
  }
}
