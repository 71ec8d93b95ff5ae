/** The exit codes that the commands share. */

import type { Result, Verdict } from '@fourtwelve/checker'

export const EXIT = {
  pass: 0,
  /** Something failed, such as a step, an invariant or a trial. */
  fail: 1,
  inconclusive: 2,
  thresholdMissed: 3,
  /** An invalid file or flag. */
  badInput: 4,
  internalError: 5,
  /** Two runs with the same seed differ. */
  notDeterministic: 6,
  /** 128 + SIGINT, as in shells. */
  interrupted: 130,
} as const

export type ExitCode = (typeof EXIT)[keyof typeof EXIT]

export const STRICT_HELP = 'exit with 2 instead of 0 if there is a warning'

/** Errors that make the other results doubtful come first. */
const WORST_FIRST: readonly ExitCode[] = [
  EXIT.interrupted,
  EXIT.internalError,
  EXIT.badInput,
  EXIT.notDeterministic,
  EXIT.fail,
  EXIT.thresholdMissed,
  EXIT.inconclusive,
  EXIT.pass,
]

export const worstExitCode = (codes: readonly ExitCode[]): ExitCode =>
  WORST_FIRST.find((code) => codes.includes(code)) ?? EXIT.pass

export function exitCodeOf(verdict: Verdict): ExitCode {
  switch (verdict) {
    case 'pass':
      return EXIT.pass
    case 'fail':
      return EXIT.fail
    case 'inconclusive':
      return EXIT.inconclusive
    case 'threshold-missed':
      return EXIT.thresholdMissed
  }
}

/** The finding with this code says that the two runs of `--twice` differ. */
export const NOT_DETERMINISTIC = 'not-deterministic'

export const exitCodeOfResult = ({ verdict, findings }: Result): ExitCode =>
  findings.some(({ code }) => code === NOT_DETERMINISTIC) ? EXIT.notDeterministic : exitCodeOf(verdict)

const RESULTS: readonly (readonly [ExitCode, string])[] = [
  [EXIT.pass, 'passed'],
  [EXIT.fail, 'failed'],
  [EXIT.inconclusive, 'inconclusive'],
  [EXIT.thresholdMissed, 'missed a threshold'],
  [EXIT.notDeterministic, 'not deterministic'],
  [EXIT.badInput, 'invalid'],
  [EXIT.internalError, 'stopped by an internal error'],
]

/** Counts exit codes, as in `29 passed, 2 failed`. */
export const summarize = (codes: readonly ExitCode[]): string =>
  RESULTS.flatMap(([code, result]) => {
    const count = codes.filter((other) => other === code).length
    return count === 0 ? [] : [`${count} ${result}`]
  }).join(', ')
