import { CLIENT_PRESETS } from '@fourtwelve/client'
import { micros, seconds, type Micros } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { createDeadlines } from '../dist/requests/deadlines.js'
import { failures, simulateText, type SimulatedText } from './simulate-text.ts'

const countsOf = ({ run }: SimulatedText): ReturnType<SimulatedText['run']['measurements']['counts']> =>
  run.measurements.counts()

/** n1 is partitioned from n0 and n2, which are a majority. */
const CUT_OFF = `question: q
duration: 4s
topology: { standbys: 2 }
faults: [{ at: 0s, do: cut, target: n0->n1 }]
`
const writesThrough = (mitigation: string): string => `${CUT_OFF}clients:
  - name: ci
    sessions: 1
    arrival: { rate: 1/s }
    routing: n1
    mitigation: ${mitigation}
    flow: [{ post: secret/data/a, body: { data: { a: b } } }]
expect: { must_happen: ['http_307 >= 1'] }
`

describe('a redirect', () => {
  test.each(['none', 'go', 'go-no-retry'])(
    'is followed by %s: the same request goes to the node that is named',
    (mitigation) => {
      const result = simulateText(writesThrough(mitigation))
      expect(result.calls.map(({ op, attempt, node }) => [op, attempt, node])).toEqual(
        [1, 2, 3, 4].flatMap((op) => [
          [op, 1, 'n1'],
          [op, 2, 'n0'],
        ]),
      )
      expect(result.replies.map(({ status }) => status)).toEqual([307, 200, 307, 200, 307, 200, 307, 200])
    },
  )

  test('is counted as a request and a 307, but not as a retry', () => {
    expect(countsOf(simulateText(writesThrough('go')))).toMatchObject({
      requests: 8,
      operations: 4,
      ok: 4,
      http_307: 4,
      retries: 0,
      unexpected: 0,
    })
  })

  test('is followed in steps too, and later retries go to its target', () => {
    const result = simulateText(`question: q
topology: { standbys: 2 }
values: { forged: hvs.no }
steps:
  - { cut: n0->n1 }
  - { put: secret/data/a, node: n1, body: { data: { a: b } }, expect: { status: 200, served_by: n0 } }
  - { put: secret/data/a, node: n1, mitigation: go, index: forged, forward: true, body: { data: { a: b } }, expect: 412 }
server: { replication: { allow_forwarding_via_header: true } }
`)
    expect(failures(result)).toEqual([])
    expect(result.calls.map(({ attempt, node }) => [attempt, node])).toEqual([
      [1, 'n1'],
      [2, 'n0'],
      [1, 'n1'],
      [2, 'n0'],
      [3, 'n0'],
      [4, 'n0'],
    ])
    expect(countsOf(result)).toMatchObject({ http_307: 2, http_412: 3, retries: 2 })
    expect(result.run.steps[1]?.reply).toMatchObject({ node: 'n1', servedBy: 'n0', attempts: 2, forwarded: null })
  })

  test('that is not followed is unexpected', () => {
    const status = (expected: string): number =>
      countsOf(
        simulateText(`question: q
duration: 1s
clients:
  - { name: ci, sessions: 1, arrival: once, routing: n1, flow: [{ get: sys/health${expected} }] }
expect: { must_happen: ['requests == 1'] }
`),
      ).unexpected
    // 473 from sys/health is unexpected too, unless the flow expects it.
    expect(status('')).toBe(1)
    expect(status(', expect: 473')).toBe(0)
  })
})

describe('the timeout of a client', () => {
  /** The active node does not notice that it has no majority: a write waits for 90s, and then returns 500. */
  const STUCK = `question: q
topology: { standbys: 1 }
server: { election_timeout: 1h }
steps:
  - { cut: n0->n1 }
`

  test('ends a request in flight, and ignores its response', () => {
    const result = simulateText(`${STUCK}
  - { post: secret/data/a, node: n0, mitigation: go, body: { data: { a: b } }, expect: 200 }
  - { wait: 100s }
`)
    expect(failures(result)).toEqual(['2: expected a response, but the client timed out'])
    expect(result.run.steps[1]?.reply).toMatchObject({ took: seconds(60), attempts: 1, status: 0 })
    expect(result.calls).toHaveLength(1)
    expect(result.replies).toMatchObject([
      { t: seconds(60), status: 0, errors: ['the client gave up at its own deadline'] },
    ])
    expect(countsOf(result)).toMatchObject({ requests: 1, operations: 1, lost: 1, http_500: 0 })
  })

  test('is optional', () => {
    const result = simulateText(`${STUCK}
  - { post: secret/data/a, node: n0, mitigation: go-no-retry, body: { data: { a: b } }, expect: 500 }
`)
    expect(failures(result)).toEqual([])
    expect(result.run.steps[1]?.reply?.took).toBe(seconds(90))
  })

  test('ends a wait between retries', () => {
    const result = simulateText(`question: q
lag: 1h
duration: 90s
values: { forged: djE6 }
clients:
  - name: agent
    sessions: 1
    arrival: once
    routing: n1
    mitigation: go
    retry: { max: 12 }
    flow: [{ get: secret/data/a, index: forged, expect: 412 }]
expect: { must_happen: ['http_412 >= 1'] }
`)
    const { measurements } = result.run
    expect(measurements.latencies().value({ kind: 'max' })).toBe(seconds(60))
    expect(countsOf(result)).toMatchObject({ operations: 1, unexpected: 1, lost: 0, failed_412: 0 })
    expect(result.replies.every(({ status }) => status === 412)).toBe(true)
  })
})

describe('createDeadlines', () => {
  /** A fake clock and its timers. */
  const stage = (): {
    readonly cluster: Parameters<typeof createDeadlines>[0]
    readonly timers: { at: number; ring: () => void }[]
    pass(to: number): void
  } => {
    let now = 0
    const timers: { at: number; ring: () => void }[] = []
    return {
      cluster: {
        now: () => micros(now),
        after: (delay: Micros, then: () => void) => void timers.push({ at: now + delay, ring: then }),
      },
      timers,
      pass(to) {
        for (;;) {
          const due = timers.findIndex(({ at }) => at <= to)
          if (due < 0) break
          const [timer] = timers.splice(due, 1)
          now = Math.max(now, timer?.at ?? 0)
          timer?.ring()
        }
        now = to
      },
    }
  }

  test('calls back in time for open operations only, with at most one timer', () => {
    const anyOperation = fc.record({ begins: fc.nat(200), lasts: fc.nat(200) })
    fc.assert(
      fc.property(fc.array(anyOperation, { maxLength: 30 }), (operations) => {
        const { cluster, timers, pass } = stage()
        const deadlines = createDeadlines(cluster, { ...CLIENT_PRESETS.none, timeout: micros(100) })
        const missed: number[] = []
        const moments = operations
          .flatMap(({ begins, lasts }, one) => [
            { at: begins, what: 'begin', one },
            { at: begins + lasts, what: 'end', one },
          ])
          .toSorted((a, b) => a.at - b.at)
        const ends = new Map<number, () => void>()
        for (const { at, what, one } of moments) {
          pass(at)
          if (what === 'end') ends.get(one)?.()
          else
            ends.set(
              one,
              deadlines.begin(() => missed.push(cluster.now() - at - 100 === 0 ? one : Number.NaN)),
            )
          expect(timers.length).toBeLessThanOrEqual(1)
        }
        pass(1_000)
        const overdue = operations.flatMap(({ lasts }, one) => (lasts >= 100 ? [one] : []))
        expect(missed.toSorted((a, b) => a - b)).toEqual(overdue)
        expect(timers).toEqual([])
      }),
    )
  })
})
