/** Reads all clocks that this version of Node.js offers, before and after a simulated hour. */

import { simulate } from '@fourtwelve/test-cluster/fixture'
import crypto from 'node:crypto'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { beforeAll, expect, test } from 'vitest'
import { createSharedFolder } from '../../../../test/kit/folders.ts'

const HOUR = 3_600_000
/** The hour crosses midnight, so that a clock that has only the date advances, too. */
const BEFORE = Date.parse('2026-01-01T23:30:00Z')
const DAY = 24 * HOUR
const MANUAL = readFileSync(new URL('../../../../docs/reference/library.md', import.meta.url), 'utf8')
const FILE = join(createSharedFolder('fourtwelve-clocks-'), 'file')

const formatter = new Intl.DateTimeFormat('en-US', { timeZone: 'UTC', dateStyle: 'short', timeStyle: 'long' })
const parse = (text: string): number => Date.parse(text.replaceAll(/\s/g, ' '))
const joinParts = (parts: readonly Intl.DateTimeFormatPart[]): string => parts.map(({ value }) => value).join('')
const { Temporal } = globalThis

/**
 * Each clock returns milliseconds. A `date` counts them from 1970, and an `elapsed` clock from any start. A `real` clock
 * is not simulated, so the manual must have its name.
 */
type Clock = readonly [name: string, kind: 'date' | 'elapsed' | 'real', read: () => number]

const onlyWith = (feature: unknown, ...clocks: readonly Clock[]): readonly Clock[] =>
  feature === undefined ? [] : clocks

const CLOCKS: readonly Clock[] = [
  ['Date.now', 'date', () => Date.now()],
  ['new Date', 'date', () => new Date().getTime()],
  ['Date as a function', 'date', () => Date.parse(Date())],
  ['Intl format', 'date', () => parse(formatter.format())],
  ['Intl formatToParts', 'date', () => parse(joinParts(formatter.formatToParts()))],
  ['performance.timeOrigin', 'date', () => performance.timeOrigin + performance.now()],
  ['performance.now', 'elapsed', () => performance.now()],
  ['performance.mark', 'date', () => performance.timeOrigin + performance.mark('now').startTime],
  ['performance.measure', 'date', () => performance.timeOrigin + performance.measure('all').duration],
  ['performance.measure from a mark', 'elapsed', () => performance.measure('since', 'start').duration],
  ['process.hrtime', 'elapsed', () => process.hrtime()[0] * 1000],
  ['process.hrtime since a time', 'elapsed', () => process.hrtime([1, 0])[0] * 1000],
  ['process.hrtime.bigint', 'elapsed', () => Number(process.hrtime.bigint() / 1_000_000n)],
  ['process.uptime', 'elapsed', () => process.uptime() * 1000],
  ['os.uptime', 'elapsed', () => os.uptime() * 1000],
  ...onlyWith(
    Temporal,
    ['Temporal.Now.instant', 'date', () => Temporal.Now.instant().epochMilliseconds],
    ['Temporal.Now.zonedDateTimeISO', 'date', () => Temporal.Now.zonedDateTimeISO().epochMilliseconds],
    ['Temporal.Now.plainDateTimeISO', 'date', () => Date.parse(`${Temporal.Now.plainDateTimeISO('+09:00')}+09:00`)],
    ['Temporal.Now.plainDateISO', 'date', () => Date.parse(`${Temporal.Now.plainDateISO('UTC')}`) + (Date.now() % DAY)],
    [
      'Temporal.Now.plainTimeISO',
      'date',
      () => Date.parse(`${new Date().toISOString().slice(0, 11)}${Temporal.Now.plainTimeISO('UTC')}Z`),
    ],
  ),
  ['timeStamp', 'real', () => new Event('tick').timeStamp],
  ['lastModified', 'real', () => new File([], 'file').lastModified],
  ['files on disk', 'real', () => (writeFileSync(FILE, 'now'), statSync(FILE).mtimeMs)],
  ['node:vm', 'real', () => runInNewContext('Date.now()')],
  ['performance.nodeTiming', 'real', () => performance.nodeTiming.duration],
  ...onlyWith(crypto.randomUUIDv7, [
    'crypto.randomUUIDv7',
    'real',
    () => parseInt(crypto.randomUUIDv7().replace('-', '').slice(0, 12), 16),
  ]),
]

const readAll = (): Record<string, number> => Object.fromEntries(CLOCKS.map(([name, , read]) => [name, read()]))
const listFunctions = (): readonly unknown[] =>
  [Intl.DateTimeFormat.prototype, performance, os, Temporal?.Now ?? {}].map(Object.getOwnPropertyDescriptors)

const functions = listFunctions()
let before: Record<string, number>
let after: Record<string, number>

beforeAll(async () => {
  await simulate({}, async ({ url, sleep }) => {
    await sleep(`${BEFORE - Date.now()}ms`)
    performance.mark('start')
    before = readAll()
    await sleep('1h')
    after = readAll()
    await (await fetch(`${url}/v1/sys/leader`)).text()
  })
  return () => (performance.clearMarks(), performance.clearMeasures())
})

test.each(CLOCKS)('%s is a clock of the kind "%s"', (name, kind) => {
  expect(after[name] - before[name] === HOUR).toBe(kind !== 'real')
  if (kind === 'date') expect(after[name]).toBe(BEFORE + HOUR)
  if (kind === 'real')
    expect(/These clocks stay real:[^]*?\n\r?\n/.exec(MANUAL)?.[0].replaceAll(/\s+/g, ' ')).toContain(name)
})

test('the clocks are restored after the run', () => expect(listFunctions()).toEqual(functions))

test('a time that the program passes is not replaced', () =>
  simulate({}, async ({ url }) => {
    expect([formatter.format(0), joinParts(formatter.formatToParts(0))].map(parse)).toEqual([0, 0])
    expect(performance.mark('given', { startTime: 5, detail: 'a' })).toMatchObject({ startTime: 5, detail: 'a' })
    expect(performance.measure('given', { start: 5, duration: 2 }).duration).toBe(2)
    expect(performance.measure('given', undefined, 'given').duration).toBe(5)
    await (await fetch(`${url}/v1/sys/leader`)).text()
  }))
