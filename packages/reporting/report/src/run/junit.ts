/**
 * Renders results as JUnit XML that the schema of Jenkins's xUnit plugin accepts. Each scenario is a suite. Each step
 * with expectations, threshold and must-happen condition is a case, and so are all invariants together. A scenario that
 * could not be run is an error.
 */

import type { Result } from '@fourtwelve/checker'
import { MICROS_PER_SECOND, sumBy } from '@fourtwelve/protocol'
import { escapeXml } from '../escape.ts'
import { findProblemPlace } from '../published-problem.ts'
import { explainVerdict } from '../result-text.ts'
import {
  decideConditions,
  describeMissedLimit,
  findRepeatCommand,
  formatDecided,
  UNCHECKED_REASONS,
  type DecidedCondition,
  type RunReport,
} from '@fourtwelve/verdict'

export type JunitSuite =
  | {
      readonly kind: 'run'
      readonly report: RunReport
      readonly repro: string
      /** `seconds` is the real time that the run took. */
      readonly seconds: number
    }
  | { readonly kind: 'not-run'; readonly file: string; readonly why: string }
  | {
      readonly kind: 'cases'
      readonly name: string
      readonly cases: readonly Case[]
      readonly result: Result
      readonly seconds?: number
    }

export interface Case {
  readonly name: string
  readonly outcome: 'passed' | 'failed' | 'skipped' | 'error'
  readonly seconds: number
  readonly message: string
}

interface Suite {
  readonly name: string
  readonly seconds: number
  readonly cases: readonly Case[]
  readonly simulatedSeconds?: number
  readonly result?: Result
  /** A text that is added to every failure of the suite. */
  readonly hint: string
}

/** `files` has the file of each suite. Suites with the same name get their files added to that name. */
export function junitXml(suites: readonly JunitSuite[], files: readonly string[] = []): string {
  const results = suites
    .map((suite) => addVerdictCase(suiteOf(suite)))
    .map((suite, at, others) => {
      const isAmbiguous = others.some(({ name }, other) => name === suite.name && files[other] !== files[at])
      return isAmbiguous ? { ...suite, name: `${suite.name} (${files[at]})` } : suite
    })
  const all = results.flatMap(({ cases }) => cases)
  const seconds = sumBy(results, (suite) => suite.seconds)
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="fourtwelve" ${tallies(all)} time="${secondsText(seconds)}">`,
    ...results.flatMap(suiteLines),
    '</testsuites>',
    '',
  ].join('\n')
}

/** Adds a failed case for a verdict that no other case shows, so that CI counts each failure once. */
function addVerdictCase(suite: Suite): Suite {
  const { result, cases } = suite
  const isShown = cases.some(({ outcome }) => outcome === 'failed' || outcome === 'error')
  if (result === undefined || result.verdict === 'pass' || isShown) return suite
  const name = result.verdict === 'inconclusive' ? 'the run is conclusive' : 'no harm is found'
  return { ...suite, cases: [...cases, { name, outcome: 'failed', seconds: 0, message: explainVerdict(result) }] }
}

/**
 * Returns the JUnit outcome of a check. A check that does not hold fails only if the result has a finding with `code`.
 * Any other check that does not hold is skipped, for example if the run was too short to judge that check.
 */
export const findOutcome = (holds: boolean, code: string, { findings }: Result): Case['outcome'] =>
  holds ? 'passed' : findings.some((finding) => finding.code === code) ? 'failed' : 'skipped'

function suiteOf(suite: JunitSuite): Suite {
  if (suite.kind === 'cases')
    return { ...suite, seconds: suite.seconds ?? sumBy(suite.cases, ({ seconds }) => seconds), hint: '' }
  if (suite.kind === 'not-run') {
    const place = findProblemPlace(suite.why)
    const message = place === null ? suite.why : `${place}: the scenario is not valid. Standard error has the reason.`
    const cases: Case[] = [{ name: 'the scenario can be run', outcome: 'error', seconds: 0, message }]
    return { name: suite.file, seconds: 0, cases, hint: '' }
  }
  const { report, repro } = suite
  return {
    name: report.scenario.name,
    seconds: suite.seconds,
    ...(report.runtime === 'live' ? {} : { simulatedSeconds: report.run.ended / MICROS_PER_SECOND }),
    cases: [...stepCases(report), ...invariantCases(report), ...conditionCases(report)],
    result: report.result,
    hint: `Repeat with: ${findRepeatCommand(report) ?? repro}`,
  }
}

function stepCases({ run, runtime, result }: RunReport): Case[] {
  return run.steps
    .filter(({ verdict }) => verdict !== 'done')
    .map(({ step, action, reply, verdict, failures, cause, missedLimit }) => ({
      name: `step ${step}: ${action}${reply === null ? '' : ` on ${reply.node}`}`,
      outcome:
        verdict === 'inconclusive' || (verdict === 'pass' && missedLimit != null)
          ? 'skipped'
          : findOutcome(verdict === 'pass', 'step-failed', result),
      seconds: runtime === 'live' ? (reply?.took ?? 0) / MICROS_PER_SECOND : 0,
      message:
        verdict === 'inconclusive'
          ? (reply?.reason ?? '')
          : failures.concat(cause ?? [], missedLimit == null ? [] : describeMissedLimit(missedLimit)).join('\n'),
    }))
}

/** The invariants share one case, unless some are violated. Each violated invariant then has a case of its own. */
function invariantCases({ evaluation: { invariants }, result }: RunReport): Case[] {
  const violated = invariants.flatMap(({ name, verdict, counterexample }): Case[] => {
    const [outcome, message] = [findOutcome(false, 'invariant-violated', result), counterexample?.explanation ?? '']
    return verdict === 'violated' ? [{ name: `invariant ${name}`, outcome, seconds: 0, message }] : []
  })
  if (violated.length > 0 || invariants.length === 0) return violated
  const outcome = invariants.some(({ verdict }) => verdict === 'held') ? 'passed' : 'skipped'
  return [{ name: 'invariants', outcome, seconds: 0, message: 'none was exercised in this run' }]
}

function conditionCases(report: RunReport): Case[] {
  const { thresholds, mustHappen } = decideConditions(report)
  const cases = (kind: ConditionKind, items: readonly DecidedCondition[]): Case[] =>
    items.map((item) => createConditionCase(kind, item, formatDecided(report, item), report.result))
  return [...cases('threshold', thresholds), ...cases('must happen', mustHappen)]
}

const CONDITION_CODES = { threshold: 'threshold-missed', 'must happen': 'did-not-happen' } as const
type ConditionKind = keyof typeof CONDITION_CODES

export function createConditionCase(
  kind: ConditionKind,
  { text, holds, unchecked, run }: DecidedCondition,
  value: string,
  result: Result,
): Case {
  const named = { name: `${kind} ${text}`, seconds: 0 }
  if (unchecked !== undefined)
    return { ...named, outcome: 'skipped', message: `not checked, because ${UNCHECKED_REASONS[unchecked]}` }
  // If an unlucky or a longer run has decided the condition, the message is the verdict, which names that run's lag
  // and faults.
  return run === undefined
    ? { ...named, outcome: findOutcome(holds, CONDITION_CODES[kind], result), message: `measured ${value}` }
    : { ...named, outcome: findOutcome(holds, 'harm-in-repeat', result), message: explainVerdict(result) }
}

function suiteLines({ name, seconds, simulatedSeconds, cases, result, hint }: Suite): string[] {
  const findings = (result?.findings ?? []).map(({ severity, code, text }) => `${severity} (${code}): ${text}`)
  return [
    `  <testsuite name="${escapeXml(name)}" ${tallies(cases)} skipped="${countCases(cases, 'skipped')}" time="${secondsText(seconds)}">`,
    ...(simulatedSeconds === undefined
      ? []
      : [
          '    <properties>',
          `      <property name="simulated_time" value="${simulatedSeconds.toFixed(6)}"/>`,
          '    </properties>',
        ]),
    ...cases.flatMap((item) => caseLines(item, name, hint)),
    ...(findings.length === 0 ? [] : [`    <system-out>${escapeXml(findings.join('\n'))}</system-out>`]),
    '  </testsuite>',
  ]
}

const ELEMENTS = { failed: 'failure', error: 'error', skipped: 'skipped' } as const

function caseLines({ name, outcome, seconds, message }: Case, suite: string, hint: string): string[] {
  const open = `    <testcase classname="${escapeXml(suite)}" name="${escapeXml(name)}" time="${secondsText(seconds)}"`
  if (outcome === 'passed') return [`${open}/>`]
  const element = ELEMENTS[outcome]
  const first = escapeXml(message.split('\n')[0] ?? '')
  const inside =
    outcome === 'skipped'
      ? `<skipped message="${first}"/>`
      : `<${element} message="${first}">${escapeXml([message, hint].filter((text) => text !== '').join('\n'))}</${element}>`
  return [`${open}>`, `      ${inside}`, '    </testcase>']
}

const countCases = (cases: readonly Case[], outcome: Case['outcome']): number =>
  cases.filter((item) => item.outcome === outcome).length

/** `skipped` is left out, because the schema that Jenkins validates against allows it only on a single suite. */
const tallies = (cases: readonly Case[]): string =>
  `tests="${cases.length}" failures="${countCases(cases, 'failed')}" errors="${countCases(cases, 'error')}"`

/** Formats a time with three decimals, which is the most that the JUnit schema allows for a suite. */
const secondsText = (seconds: number): string => seconds.toFixed(3)
