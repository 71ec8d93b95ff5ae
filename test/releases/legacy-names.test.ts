/** How the names of release 0.1.0 and today's work together. */

import { createHistoryUpgrader, micros } from '@fourtwelve/protocol'
import { formatProblem, parseScenario, type Setting } from '@fourtwelve/scenario'
import { startCluster } from 'fourtwelve'
import { expect, test } from 'vitest'
import { readReleased, runOnFiles } from './releases.ts'
import { listFields, parseLines } from './surface.js'

const OLD = readReleased('32c340d', 'scenario.yaml')
const NEW = readReleased('d0990ee', 'scenario.yaml')

function parse(text: string, ...set: Setting[]) {
  const warnings: string[] = []
  const parsed = parseScenario(text, {
    file: 'f',
    set,
    warn: (line) => warnings.push(line),
    traces: () => ({ values: [micros(1), micros(2)] }),
  })
  return 'problems' in parsed ? { problems: parsed.problems.map(formatProblem) } : { ...parsed, warnings }
}

test.each([
  ['seed', '1', 'seed', '1'],
  ['server.cost.read', '5ms', 'server.service_time.read', '5ms'],
  ['server.switches', '{epoch_on_restore: keeps}', 'server.switches', '{epoch_on_restore: unchanged}'],
  ['steps.1.as', 'index', 'steps.1.mitigation', 'read-your-writes'],
  ['clients.app.mitigation', 'go-bare', 'clients.app.mitigation', 'go-no-retry'],
  ['expect.laws.except.0', 'token-gate', 'expect.invariants.except.0', 'token-index-applied'],
])('--set %s=%s is %s=%s, in an old file and in a new one', (oldPath, oldValue, path, value) => {
  const expected = parse(NEW, [path, value])
  expect(expected).toMatchObject({ warnings: [] })
  expect(parse(OLD, [oldPath, oldValue])).toEqual(expected)
  expect(parse(OLD, [path, value])).toEqual(expected)
  expect(parse(NEW, [oldPath, oldValue])).toEqual(expected)
})

test('an error below an old key has its place, and the path as it is written', () => {
  expect(parse(OLD.replace('read: 1ms', 'read: soon'))).toEqual({
    problems: [expect.stringMatching(/^f:9:17: server\.cost\.read: /)],
  })
})

test('an old name that contradicts the new one is rejected', async () => {
  expect(parse(OLD.replace('delivery:', 'replication: 1s, delivery:'))).toEqual({
    problems: [expect.stringContaining('"delivery"')],
  })
  await expect(startCluster({ data: 'a', dataDir: 'b' })).rejects.toThrow('"data"')
})

test('`sample`, and a trace without `changes_every`, load with a warning', async () => {
  const trace: Setting = ['lag', '{dist: trace, file: a.csv, column: w_ms}']
  expect(parse(OLD, trace)).toMatchObject({
    scenario: { lag: { default: { changesEvery: 10_000_000 } } },
    warnings: [expect.stringContaining('keeps each value for 10s')],
  })
  expect(parse(OLD, trace, ['lag.changes_every', '1s'])).toMatchObject({ warnings: [] })
  const lag = 'lag={dist: constant, value: 100ms, sample: entry}'
  expect(await runOnFiles('32c340d', ['run', 'scenario.yaml', '--set', lag])).toMatchObject({
    code: 0,
    err: expect.stringContaining('scenario.yaml: warning: `sample`'),
  })
})

test('an upgraded history has no field that format 3 lacks, except for a later switch', () => {
  const current = listFields(parseLines(readReleased('d0990ee', 'history.ndjson')))
  const upgraded = listFields(parseLines(readReleased('32c340d', 'history.ndjson')).map(createHistoryUpgrader()))
  expect(upgraded.filter((field: string) => !current.includes(field))).toEqual([
    expect.stringContaining('.switches.standby_writes'),
  ])
})

test('one file can have runs of both formats', async () => {
  const both = ['32c340d', 'd0990ee', '32c340d'].map((release) => readReleased(release, 'history.ndjson')).join('')
  expect((await runOnFiles('32c340d', 'check both', { both })).out).toContain('3 passed')
})

test('old flags set the new ones, and no help shows them', async () => {
  expect((await runOnFiles('32c340d', 'serve --port 0 --data d --storage memory')).err).toContain(
    'remove it or --data-dir',
  )
  for (const command of ['serve', 'check', 'mutants', 'ctl'])
    expect((await runOnFiles('32c340d', `${command} --help`)).out).not.toMatch(
      /--data |served-headers|--laws|--clean|[|/]state/,
    )
})

const HISTORY = readReleased('d0990ee', 'history.ndjson')

test.each([
  ['blank lines', `${'\n'.repeat(2000)}${HISTORY.replaceAll('\n', '\r\n \t\r\n')} `],
  ['a byte order mark', `\ufeff${HISTORY}`],
  ['UTF-16', Buffer.from(`\ufeff${HISTORY}`, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\ufeff${HISTORY}`, 'utf16le').swap16()],
])('a history with %s reads like a clean one', async (_, saved) => {
  const { out } = await runOnFiles('d0990ee', 'check h --json', { h: HISTORY })
  expect(await runOnFiles('d0990ee', 'check h --json', { h: saved })).toMatchObject({ code: 0, out })
})

test.each([
  ['\n\n{"kind":"call"}\n', 'h:3: a history must start with a `run` record'],
  ['\n \n', 'it is empty'],
])('blank lines count as lines, but not as records: %j', async (h, error) => {
  expect(await runOnFiles('d0990ee', 'check h', { h })).toMatchObject({ code: 4, err: expect.stringContaining(error) })
})

test('a history whose lines end with CR alone is rejected with that cause', async () => {
  expect((await runOnFiles('d0990ee', 'check h', { h: HISTORY.replaceAll('\n', '\r') })).err).toContain('CR alone')
})
