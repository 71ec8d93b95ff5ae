import { decideResult, type Finding } from '@fourtwelve/checker'
import { ASK_FOR_LEADER, gradeJunit, gradeMarkdown, gradeText, type GradeReport } from '@fourtwelve/report'
import { PLAIN } from '@fourtwelve/text'
import { expect, test } from 'vitest'

const createTrial = (name: string, more: object = {}) => ({
  name,
  result: 'pass',
  reason: 'It retried.',
  coverage: 'full',
  untested: null,
  differences: [],
  exit_code: 0,
  duration_ms: 0,
  waits_ms: [],
  positions: [],
  requests: [],
  request_count: 0,
  output: '',
  error_line: null,
  fix: null,
  repeat: `npx fourtwelve grade --only ${name} -- job`,
  ...more,
})

const createReport = (trials: readonly object[], more: object = {}) =>
  ({
    verdict: 'pass',
    findings: [],
    command: 'job',
    dialect: 'vault',
    client: 'hvac',
    failover: 'quick',
    incomplete: [],
    warnings: [],
    longest_lag: null,
    trials: [createTrial('baseline'), ...trials],
    ...more,
  }) as unknown as GradeReport

const decide = (severity: Finding['severity'], code: string, text: string) => decideResult([{ severity, code, text }])
const FAILED = decide('fail', 'trial-failed', 'The client fails.')

const passed = createTrial('new-token')
const partial = createTrial('long-lag', { coverage: 'partial', untested: 'One request is left.' })
const inapplicable = createTrial('bad-login', { result: 'not-exercised', coverage: 'not-applicable' })
const limited = createTrial('overload', {
  result: 'not-exercised',
  coverage: 'partial',
  untested: 'Raise --positions.',
})

test.each([
  [[passed], {}, 'PASS  The client passes 1 of 1 trial.'],
  [[passed, partial], {}, 'PASS  The client fails 0 of 2 trials: 1 passed and 1 was not fully tested.'],
  [[passed, inapplicable], {}, 'PASS  The client fails 0 of 2 trials: 1 passed and 1 does not apply.'],
  [[limited], decide('inconclusive', 'no-fault', 'No fault was injected.'), 'UNKNOWN  No fault was injected.'],
])('the last line says what a grade covers: %#', (trials, more, verdict) => {
  expect(gradeText(createReport(trials, more), PLAIN).trimEnd().split('\n').at(-1)).toBe(verdict)
})

test('every form shows all findings, and JUnit fails for an inconclusive grade', () => {
  const findings = (['inconclusive', 'warning', 'note'] as const).map((severity) => ({
    severity,
    code: 'a',
    text: `Some ${severity}`,
  }))
  const report = createReport([passed, partial, inapplicable, limited], decideResult(findings))
  for (const form of [gradeText(report, PLAIN), gradeMarkdown(report), gradeJunit(report)]) {
    for (const { text } of findings) expect(form).toContain(text)
    expect(form).toMatch(/does not apply/i)
  }
  expect(gradeJunit(report)).toContain('tests="7" failures="1" errors="0" skipped="3"')
})

test('JUnit gives the reason for an undecided trial, and gives it once', () => {
  const reason = 'It exited with 0, although GET secret/data/db never succeeded.'
  const formatWith = (untested: string) => gradeJunit(createReport([{ ...limited, reason, untested }]))
  expect(formatWith('Its harm is unknown.')).toContain(`${reason} Its harm is unknown.`)
  expect(formatWith(reason)).toContain(`: ${reason}"`)
})

test('failures with one cause share their advice and their code, and --verbose repeats each trial', () => {
  const lines = { where: 'your client', tested: 'with hvac', text: 'retries = 5' }
  const fix = { cause: 'no-retry', title: 'Retry', note: null, advice: 'Retry it.', lines, by_proxy: false }
  const failures = ['new-token', 'crash', 'overload'].map((name) => createTrial(name, { result: 'fail', fix }))
  const report = createReport(failures, FAILED)
  const text = gradeText(report, PLAIN)
  expect(text).toContain('1. Retry (3 trials)')
  expect(text).toContain('This code is for all of these.')
  expect(text.match(/^retries = 5$/gm)).toHaveLength(1)
  expect(text).toMatch(/FAIL {2}The client fails\.\n$/)
  expect(gradeText(report, PLAIN, true).match(/Repeat: /g)).toHaveLength(3)
})

test('the advice to ask for the leader is listed apart from other retries, and promises no code', () => {
  const fail = (name: string, title: string, lines: object | null) =>
    createTrial(name, { result: 'fail', fix: { cause: 'no-retry', title, note: null, lines } })
  const trials = [fail('step-down', 'Retry', { text: 'retries = 5' }), fail('crash', ASK_FOR_LEADER, null)]
  const text = gradeText(createReport(trials, { ...FAILED, client: 'other' }), PLAIN)
  expect(text).toContain(`2. ${ASK_FOR_LEADER} (crash)`)
  expect(text).toContain('This code is for only step-down.')
  expect(text).not.toContain('--client')
})

test.each([
  [{ request_count: 0 }, [/VAULT_ADDR/]],
  [
    { requests: [{ at_ms: 0, wait_ms: null, node: 'n0', method: 'GET', path: 'a', error: '', status: 403 }] },
    [/--config/],
  ],
  [{ timed_out: true }, [/add --until/]],
  [{ timed_out: true, repeat: 'npx fourtwelve grade --only baseline --until true -- job' }, []],
])('a failed baseline gets only the hints that it calls for: %j', (more, hints) => {
  const trials = [createTrial('baseline', { result: 'fail', request_count: 1, ...more })]
  const report = createReport([], { ...decide('inconclusive', 'not-gradable', 'It fails.'), trials })
  expect(gradeText(report, PLAIN).match(/^hint: .*/gm) ?? []).toEqual(hints.map((hint) => expect.stringMatching(hint)))
})

test('a failure lists the last of many retries and wraps the error, and --verbose adds the whole output', () => {
  const request = { at_ms: 0, wait_ms: 100, node: 'n0', method: 'PUT', path: 'a', error: '', position: 1 }
  const refused = Array.from({ length: 15 }, () => ({ ...request, status: 503, met_fault: true }))
  const failure = createTrial('overload', {
    result: 'fail',
    positions: [{ ...request, occurrence: 1, result: 'fail' }],
    requests: [...refused, { ...request, status: 400, met_fault: false }],
    error_line: `Error: ${'context: '.repeat(20)}the-cause`,
    output: `first-line\n${'more\n'.repeat(30)}`,
  })
  for (const trials of [[failure], [passed, failure]]) {
    const report = createReport(trials, FAILED)
    expect(gradeText(report, PLAIN)).toMatch(/PUT a +400\n[^]*\| Error: [^]*\| .*the-cause\n/)
    expect(gradeText(report, PLAIN, true)).toContain('| first-line')
  }
})
