import {
  ASK_FOR_LEADER,
  gradeJunit,
  gradeMarkdown,
  gradeText,
  ONLY_QUICK_FAILOVER,
  type GradeReport,
} from '@fourtwelve/report'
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
    result: 'pass',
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

const passed = createTrial('new-token')
const quick = createTrial('crash', { coverage: 'partial', untested: ONLY_QUICK_FAILOVER })
const inapplicable = createTrial('bad-login', { result: 'not-exercised', coverage: 'not-applicable' })
const limited = createTrial('overload', {
  result: 'not-exercised',
  coverage: 'partial',
  untested: 'Raise --positions.',
})

test.each([
  [[passed], {}, 'PASS  The client passes 1 of 1 trial.'],
  [[passed, quick], {}, 'PASS  The client fails 0 of 2 trials: 1 passed and 1 was not fully tested.'],
  [[passed, inapplicable], {}, 'PASS  The client fails 0 of 2 trials: 1 passed and 1 does not apply.'],
  [[inapplicable], {}, 'UNCHECKED  The client works without faults, but no fault could be injected.'],
  [[limited], {}, 'UNCHECKED  The client fails 0 of 1 trial: 1 was not fully tested.'],
  [
    [passed, { ...limited, has_doubtful_waits: true }],
    {},
    'UNCHECKED  The client fails no trial, but may not have waited in overload.',
  ],
  [
    [passed, limited],
    { result: 'inconclusive', incomplete: ['overload'] },
    'UNKNOWN  The client was not fully tested in overload, which --strict requires.',
  ],
])('the last line says what a grade covers: %#', (trials, more, verdict) => {
  expect(gradeText(createReport(trials, more), PLAIN).trimEnd().split('\n').at(-1)).toBe(verdict)
})

test('every form shows what was not tested, and the warnings', () => {
  const report = createReport([passed, quick, inapplicable, limited], { warnings: ['No renewal was seen.'] })
  for (const text of [gradeText(report, PLAIN), gradeMarkdown(report), gradeJunit(report)]) {
    expect(text).toMatch(/quick failover/)
    expect(text).toMatch(/Raise \\?-\\?-positions/)
    expect(text).toMatch(/does not apply/i)
    expect(text).toContain('No renewal was seen')
  }
  expect(gradeJunit(report)).toContain('tests="7" failures="0" errors="0" skipped="4"')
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
  const report = createReport(failures, { result: 'fail' })
  const text = gradeText(report, PLAIN)
  expect(text).toContain('1. Retry (3 trials)')
  expect(text).toContain('This code is for all of these.')
  expect(text.match(/^retries = 5$/gm)).toHaveLength(1)
  expect(text).toMatch(/FAIL {2}The client fails 3 of 3 trials, for 1 reason\.\n$/)
  expect(gradeText(report, PLAIN, true).match(/Repeat: /g)).toHaveLength(3)
})

test('the advice to ask for the leader is listed apart from other retries, and promises no code', () => {
  const fail = (name: string, title: string, lines: object | null) =>
    createTrial(name, { result: 'fail', fix: { cause: 'no-retry', title, note: null, lines } })
  const trials = [fail('step-down', 'Retry', { text: 'retries = 5' }), fail('crash', ASK_FOR_LEADER, null)]
  const text = gradeText(createReport(trials, { result: 'fail', client: 'other' }), PLAIN)
  expect(text).toContain(`2. ${ASK_FOR_LEADER} (crash)`)
  expect(text).toContain('This code is for only step-down.')
  expect(text).not.toContain('--client')
})

test.each([
  ['npx fourtwelve grade --only baseline -- job', true],
  ['npx fourtwelve grade --only baseline --until true -- job', false],
])('a failed baseline of `%s` suggests --until: %s', (repeat, isSuggested) => {
  const report = createReport([], {
    result: 'inconclusive',
    trials: [createTrial('baseline', { result: 'fail', repeat })],
  })
  expect(gradeText(report, PLAIN).includes('add --until')).toBe(isSuggested)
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
    const report = createReport(trials, { result: 'fail' })
    expect(gradeText(report, PLAIN)).toMatch(/PUT a +400\n[^]*\| Error: [^]*\| .*the-cause\n/)
    expect(gradeText(report, PLAIN, true)).toContain('| first-line')
  }
})
