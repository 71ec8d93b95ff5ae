/** What lag and faults of the link between two clusters do to reads and writes in the secondary. */

import { expect, test } from 'vitest'
import { failures, simulateText, type SimulatedText } from './simulate-text.ts'

const TWO = 'question: q\ntopology: { clusters: { east: { standbys: 1 }, west: { standbys: 2 } } }\n'
const write = (node: string, v: number, expected: string = '200'): string =>
  `{ put: secret/data/a, node: ${node}, body: { data: { v: ${v} } }, expect: ${expected} }`
const read = (node: string, v: number): string =>
  `{ get: secret/data/a, node: ${node}, expect: { status: 200, body: { data.data.v: ${v} } } }`

function run(lag: string, ...steps: readonly string[]): SimulatedText {
  const result = simulateText(
    `${TWO}lag: { default: 10ms, links: { east->west: ${lag} } }\nsteps:\n  - ${steps.join('\n  - ')}\n`,
  )
  expect(failures(result)).toEqual([])
  expect(result.invariants.filter(({ verdict }) => verdict === 'violated')).toEqual([])
  return result
}

const UNTIL_COPIED = '{ wait_until: applied, node: west/n2 }'

test('a secondary has a write when the lag of its link has passed', () => {
  const { run: result } = run('300ms', write('active', 1), UNTIL_COPIED, read('west/n2', 1))
  const [written, , seen] = result.steps
  expect((seen?.at ?? 0) - (written?.at ?? 0)).toBeGreaterThanOrEqual(300_000)
})

test('a held link keeps the old value, and a release brings the new one', () => {
  run(
    '0s',
    write('active', 1),
    UNTIL_COPIED,
    '{ hold: east->west }',
    write('active', 2),
    '{ wait: 5s }',
    read('west/n0', 1),
    '{ release: east->west }',
    read('west/n0', 2),
  )
})

test('a lag that is changed while entries wait applies to them, too', () => {
  run('1h', write('active', 1), '{ lag: 0s, link: east->west }', UNTIL_COPIED, read('west/n0', 1))
})

test('while the link is cut, the secondary reads and creates tokens, but writes nothing that is shared', () => {
  run(
    '0s',
    write('active', 1),
    UNTIL_COPIED,
    '{ cut: east->west }',
    write('active', 2),
    write('west/n1', 3, '500'),
    '{ post: auth/token/create, node: west/n1, expect: 200 }',
    read('west/n1', 1),
    '{ heal: east->west }',
    '{ wait: 2s }',
    read('west/n0', 2),
    write('west/n1', 4),
  )
})

test('the next active node of a secondary continues to copy, with the same lag', () => {
  run(
    '300ms',
    write('active', 1),
    UNTIL_COPIED,
    '{ kill: west/n0 }',
    write('active', 2),
    '{ wait: 30s }',
    write('active', 3),
    read('west/n2', 2),
    UNTIL_COPIED,
    read('west/n2', 3),
  )
})

test('a secondary follows its primary after a restore and a DR promotion', () => {
  run(
    '0s',
    write('active', 1),
    '{ backup: true }',
    write('active', 2),
    UNTIL_COPIED,
    '{ restore: true }',
    '{ wait: 2s }',
    read('west/n0', 1),
    '{ promote: true }',
    write('active', 3),
    '{ wait: 2s }',
    UNTIL_COPIED,
    read('west/n2', 3),
  )
})

test('the same seed gives the same run', () => {
  const random = `${TWO}duration: 10s
cooldown: 15s
lag: { default: 5ms..50ms, links: { east->west: 10ms..900ms } }
clients:
  - { name: a, arrival: { rate: 9/s, executor: poisson }, flow: [${write('n', 1).replace('node: n, ', '').replace(', expect: 200', '')}] }
  - { name: b, cluster: west, arrival: { rate: 9/s }, flow: [{ post: auth/token/create }, { get: secret/data/a }] }
faults:
  - { every: 4s, for: { min: 1s, max: 3s }, do: [cut, hold], target: east->west }
  - { every: 5s, for: 1s, do: [kill, pause], target: west/random }
`
  const [first, second] = [simulateText(random), simulateText(random)]
  expect(first.calls.length).toBeGreaterThan(200)
  expect(first.invariants.filter(({ verdict }) => verdict === 'violated')).toEqual([])
  expect(JSON.stringify(second.history)).toBe(JSON.stringify(first.history))
})
