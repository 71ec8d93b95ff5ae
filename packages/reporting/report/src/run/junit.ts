/**
 * Runs as JUnit XML, for CI servers. Each scenario is a suite. Each step with expectations, invariant, threshold and
 * must-happen condition is a case. A scenario that could not be run is an error.
 */

import type { Result } from '@fourtwelve/checker'
import { MICROS_PER_SECOND, sumBy } from '@fourtwelve/protocol'
import type { ConditionResult } from '@fourtwelve/scenario'
import { escapeXml } from '../escape.ts'
import { explainVerdict } from '../result-text.ts'
import {
  describeMissedLimit,
  findRepeatCommand,
  formatCondition,
  UNCHECKED_REASONS,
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
      readonly result?: Result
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
    .map((suite) => applyVerdict(suiteOf(suite)))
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

/**
 * Makes a suite fail exactly if its verdict is not `pass`. A case can fail in a passing suite if a longer run has met
 * its threshold, and is then skipped.
 */
function applyVerdict(suite: Suite): Suite {
  const { result, cases } = suite
  if (result === undefined) return suite
  if (result.verdict === 'pass')
    return { ...suite, cases: cases.map((one) => (one.outcome === 'failed' ? { ...one, outcome: 'skipped' } : one)) }
  if (cases.some(({ outcome }) => outcome === 'failed' || outcome === 'error')) return suite
  const name = result.verdict === 'inconclusive' ? 'the run is conclusive' : 'no harm is found'
  return { ...suite, cases: [...cases, { name, outcome: 'failed', seconds: 0, message: explainVerdict(result) }] }
}

function suiteOf(suite: JunitSuite): Suite {
  if (suite.kind === 'cases')
    return { ...suite, seconds: suite.seconds ?? sumBy(suite.cases, ({ seconds }) => seconds), hint: '' }
  if (suite.kind === 'not-run') {
    const cases: Case[] = [{ name: 'the scenario can be run', outcome: 'error', seconds: 0, message: suite.why }]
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

function stepCases({ run, runtime }: RunReport): Case[] {
  return run.steps
    .filter(({ verdict }) => verdict !== 'done')
    .map(({ step, action, reply, verdict, failures, cause, missedLimit }) => ({
      name: `step ${step}: ${action}${reply === null ? '' : ` on ${reply.node}`}`,
      outcome: verdict === 'pass' && missedLimit != null ? 'skipped' : STEP_OUTCOMES[verdict],
      seconds: runtime === 'live' ? (reply?.took ?? 0) / MICROS_PER_SECOND : 0,
      message:
        verdict === 'inconclusive'
          ? (reply?.reason ?? '')
          : failures.concat(cause ?? [], missedLimit == null ? [] : describeMissedLimit(missedLimit)).join('\n'),
    }))
}

const STEP_OUTCOMES = { pass: 'passed', done: 'passed', fail: 'failed', inconclusive: 'skipped' } as const

const INVARIANT_OUTCOMES = { held: 'passed', violated: 'failed', 'not-exercised': 'skipped' } as const

function invariantCases({ evaluation }: RunReport): Case[] {
  return evaluation.invariants.map(({ name, verdict, counterexample }) => ({
    name: `invariant ${name}`,
    outcome: INVARIANT_OUTCOMES[verdict],
    seconds: 0,
    message: verdict === 'not-exercised' ? 'not exercised in this run' : (counterexample?.explanation ?? ''),
  }))
}

function conditionCases({ scenario, evaluation }: RunReport): Case[] {
  const cases = (kind: string, items: readonly ConditionResult[]): Case[] =>
    items.map((item) => createConditionCase(kind, item, formatCondition(scenario, item)))
  return [...cases('threshold', evaluation.thresholds), ...cases('must happen', evaluation.mustHappen)]
}

export const createConditionCase = (
  kind: string,
  { text, holds, unchecked }: ConditionResult,
  value: string,
): Case => ({
  name: `${kind} ${text}`,
  outcome: unchecked !== undefined ? 'skipped' : holds ? 'passed' : 'failed',
  seconds: 0,
  message: unchecked === undefined ? `measured ${value}` : `not checked, because ${UNCHECKED_REASONS[unchecked]}`,
})

function suiteLines({ name, seconds, simulatedSeconds, cases, result, hint }: Suite): string[] {
  const findings = (result?.findings ?? []).map(({ severity, code, text }) => `${severity} (${code}): ${text}`)
  return [
    `  <testsuite name="${escapeXml(name)}" ${tallies(cases)} skipped="${countCases(cases, 'skipped')}" time="${secondsText(seconds)}">`,
    ...(simulatedSeconds === undefined
      ? []
      : [
          '    <properties>',
          `      <property name="simulated_time" value="${secondsText(simulatedSeconds)}"/>`,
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

const secondsText = (seconds: number): string => seconds.toFixed(6)
