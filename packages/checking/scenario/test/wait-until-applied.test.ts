import { MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { failures, simulateText, type SimulatedText } from './simulate-text.ts'

const HOUR = 3_600 * MICROS_PER_SECOND
/** Without heartbeats, which would be millions of events in a year. */
const QUIET = 'server: { election_timeout: 8760h }\n'
const WRITE = `  - { put: secret/data/a, node: n0, body: { data: { a: b } }, expect: 200 }`

/** The time from the apply to the end of the wait. */
function late({ run, history }: SimulatedText): number {
  const applied = history.findLast((record) => record.kind === 'apply' && record.node === 'n1')?.t ?? Number.NaN
  return run.ended - applied
}

test.each([
  ['300ms', 300_000],
  ['2h', 2 * HOUR],
  ['8760h', 8_760 * HOUR],
])('waits for a lag of %s, and ends within a thousandth of it or a millisecond', (lag, micros) => {
  const result = simulateText(
    `question: q\n${QUIET}lag: ${lag}\nsteps:\n${WRITE}\n  - { wait_until: applied, node: n1 }\n`,
  )
  expect(failures(result)).toEqual([])
  expect(result.run.ended).toBeGreaterThanOrEqual(micros)
  expect(late(result)).toBeGreaterThanOrEqual(0)
  expect(late(result)).toBeLessThanOrEqual(Math.max(1_000, micros / 1_000 + 1_000))
})

test('fails after twice the longest lag, with few polls', () => {
  const result = simulateText(
    `question: q\n${QUIET}steps:\n  - { hold: n0->n1 }\n${WRITE}\n  - { wait_until: applied, node: n1 }\n`,
  )
  expect(failures(result)).toEqual([
    '3: n1 has not caught up after 17520h: is it killed or paused, or its link held or cut?',
  ])
})

test('waits for entries that were committed at its start, not for uncommitted ones', () => {
  const result = simulateText(`question: q
topology: { standbys: 1 }
clients:
  - { name: stuck, sessions: 1, arrival: once, routing: n0, flow: [{ put: secret/data/a, body: { data: { a: b } } }] }
duration: 10s
faults: [{ at: 0s, do: cut, target: n0->n1 }]
steps:
  - { wait: 1s }
  - { wait_until: applied, node: n1 }
  - { get: sys/health, node: n1, expect: 473 }
`)
  expect(failures(result)).toEqual([])
  const indexOf = (kind: 'entry' | 'commit'): number => {
    const last = result.history.findLast((record) => record.kind === kind)
    return last?.kind === kind ? last.index : Number.NaN
  }
  expect(indexOf('entry')).toBeGreaterThan(indexOf('commit'))
  expect(result.run.steps[2]?.at).toBe(MICROS_PER_SECOND)
})
