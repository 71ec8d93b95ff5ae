/** When and on which nodes the fault runner injects faults, on a recording cluster. */

import { milliseconds, seconds } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { loaded, recordText, rows, script } from './fault-scenarios.ts'
import type { Recording } from './recording-cluster.ts'

describe('a fault with `for`', () => {
  test.each([
    ['do: kill, target: n1', 'kill n1', 'restart n1'],
    ['do: pause, target: n1', 'pause n1', 'resume n1'],
    ['do: hold, target: n0->n1', 'hold n0->n1', 'release n0->n1'],
    ['do: cut, target: n0->n1', 'cut n0->n1', 'heal n0->n1'],
    ['do: slow-disk, target: n1, by: 1ms', 'slow-disk n1', 'slow-disk n1'],
    ['do: slow-apply, target: n1, by: 1ms', 'slow-apply n1', 'slow-apply n1'],
    ['do: clock-skew, target: n1, by: -1s', 'clock-skew n1', 'clock-skew n1'],
    ['do: forwarding, target: n1, fails: true', 'forwarding n1', 'forwarding n1'],
    ['do: shipper-buffer, target: n1, entries: 3', 'shipper-buffer n1', 'shipper-buffer n1'],
    ['do: lag, target: n0->n1, lag: 1s', 'lag n0->n1', 'lag n0->n1'],
    ['do: spike, target: n0->n1, add: 1s', 'spike n0->n1', 'spike n0->n1'],
    ['do: condition, target: n1, condition: sealed', 'condition n1', 'condition n1'],
  ])('%s ends after this time', (row, begin, end) => {
    expect(recordText(loaded(rows(`at: 3s, for: 2s, ${row}`))).done).toEqual([`3000 ${begin}`, `5000 ${end}`])
  })

  test('restores the configured lag', () => {
    const of = (row: string, head = ''): unknown =>
      recordText(loaded(`${head}${rows(`at: 1s, for: 1s, ${row}`)}`)).faults[1]?.fault
    expect(of('do: slow-disk, target: n1, by: 1ms')).toEqual({ kind: 'slow-disk', node: 'n1', by: 0 })
    expect(of('do: clock-skew, target: n1, by: -1s')).toEqual({ kind: 'clock-skew', node: 'n1', by: 0 })
    expect(of('do: forwarding, target: n1, delay: 1s')).toEqual({
      kind: 'forwarding',
      node: 'n1',
      delay: 0,
      fails: false,
    })
    expect(of('do: shipper-buffer, target: n1, entries: 3')).toEqual({
      kind: 'shipper-buffer',
      node: 'n1',
      entries: null,
    })
    const lag = 'lag: { default: 20ms, links: { n0->n1: 7ms } }\n'
    const drawn = (value: number): object => ({ kind: 'sampled', distribution: { dist: 'constant', value } })
    expect(of('do: lag, target: n0->n1, lag: raft', lag)).toMatchObject({ lag: drawn(7_000) })
    expect(of('do: lag, target: n2->n1, lag: raft', lag)).toMatchObject({ lag: drawn(7_000) })
    expect(of('do: lag, target: n1->n0, lag: raft', lag)).toMatchObject({ lag: drawn(20_000) })
  })

  test('is not ended again after it was ended or replaced', () => {
    const steps = 'steps:\n  - { wait: 2s }\n  - { restart: n1 }\n'
    expect(recordText(loaded(`${rows('at: 1s, for: 5s, do: kill, target: n1')}${steps}`)).done).toEqual([
      '1000 kill n1',
      '2000 restart n1',
    ])
    const twice = rows('at: 1s, for: 3s, do: hold, target: n0->n1', 'at: 2s, for: 8s, do: hold, target: n0->n1')
    expect(recordText(loaded(twice)).done).toEqual(['1000 hold n0->n1', '2000 hold n0->n1', '10000 release n0->n1'])
    const paused = rows('at: 1s, for: 9s, do: pause, target: n1', 'at: 2s, for: 1s, do: kill, target: n1')
    expect(recordText(loaded(paused)).done).toEqual(['1000 pause n1', '2000 kill n1', '3000 restart n1'])
  })
})

describe('a promotion, and a restore of a backup', () => {
  const before = rows('at: 1s, do: kill, target: n1', 'at: 1s, do: cut, target: n0->n2')
  const listEnds = (...faults: string[]) =>
    recordText(loaded(before + faults.map((fault) => `  - { ${fault} }\n`).join(''))).done.slice(2 + faults.length)

  test.each([
    ['a promotion', ['at: 2s, do: promote']],
    ['a restore of a backup', ['at: 500ms, do: backup', 'at: 2s, do: restore']],
  ])('%s restarts all nodes, so that they are not restarted at the end', (_, faults) => {
    expect(listEnds(...faults)).toEqual(['20000 heal n0->n2'])
  })

  test('a restore without a backup restarts no node, so the killed node is restarted at the end', () => {
    expect(listEnds('at: 2s, do: restore')).toEqual(['20000 restart n1', '20000 heal n0->n2'])
  })
})

describe('the target of a fault', () => {
  test('is resolved when the fault is injected, and the fault ends on the same node', () => {
    const text = loaded(
      rows(
        'at: 1s, for: 5s, do: kill, target: active',
        'at: 3s, for: 1s, do: slow-disk, by: 1ms, target: active',
        'at: 4500ms, for: 1s, do: pause, target: standby',
        'at: 7s, do: step-down',
      ),
    )
    expect(recordText(text).done).toEqual([
      '1000 kill n0',
      '3000 slow-disk n1',
      '4000 slow-disk n1',
      '4500 pause n2',
      '5500 resume n2',
      '6000 restart n0',
      '7000 step-down n1',
    ])
  })

  test('is the active node with the higher term, if there are two', () => {
    const text = loaded(rows('at: 1s, for: 9s, do: pause, target: active', 'at: 2s, do: hold, target: active->n2'))
    expect(recordText(text).done).toEqual([
      '1000 pause n0',
      '2000 hold n1->n2',
      '10000 resume n0',
      '20000 release n1->n2',
    ])
  })

  test('can be missing: then the fault is skipped and counted', () => {
    const text = loaded(
      rows(
        'at: 1s, for: 9s, do: kill, target: active',
        'at: 2s, do: step-down',
        'at: 3s, do: pause, target: n0',
        'at: 4s, for: 1s, do: kill, target: standby',
      ),
      1,
    )
    const { done, run } = recordText(text, { election: 30_000_000 })
    expect(done).toEqual(['1000 kill n0', '4000 kill n1', '5000 restart n1', '10000 restart n0'])
    expect(run.measurements.counts()).toMatchObject({ faults: 2, faults_skipped: 2, kills: 2, restarts: 2 })
  })

  test('`random` selects every running node and every link between two nodes', () => {
    const text = loaded(
      rows(
        'every: 100ms, for: 1ms, do: slow-disk, by: 1ms, target: random',
        'every: 100ms, for: 1ms, do: slow-apply, by: 1ms, target: random-standby',
        'every: 100ms, for: 1ms, do: cut, target: random',
        'every: 100ms, for: 1ms, do: hold, target: random->active',
      ),
    )
    const { faults } = recordText(text)
    const hit = (kind: string): string[] => [
      ...new Set(
        faults.flatMap(({ fault }) =>
          fault.kind !== kind
            ? []
            : 'node' in fault
              ? [String(fault.node)]
              : 'link' in fault
                ? [String(fault.link)]
                : [],
        ),
      ),
    ]
    expect(hit('slow-disk').toSorted()).toEqual(['n0', 'n1', 'n2'])
    expect(hit('slow-apply').toSorted()).toEqual(['n1', 'n2'])
    expect(hit('cut').toSorted()).toEqual(['n0->n1', 'n0->n2', 'n1->n0', 'n1->n2', 'n2->n0', 'n2->n1'])
    expect(hit('hold').toSorted()).toEqual(['n1->n0', 'n2->n0'])
  })
})

describe('the end of a run', () => {
  const HOLDING = ['do: kill, target: n1', 'do: cut, target: n0->n2', 'do: pause, target: n0']
  const faults = rows(...HOLDING.map((row, at) => `at: ${at + 1}s, ${row}`))

  test('ends all active faults before the cooldown', () => {
    const { done, run } = recordText(loaded(`cooldown: 3s\n${faults}`))
    expect(done.slice(3)).toEqual(['20000 restart n1', '20000 heal n0->n2', '20000 resume n0'])
    expect(run.ended).toBeGreaterThanOrEqual(seconds(23))
  })

  test('waits for the steps if they take longer than the duration', () => {
    const { done } = recordText(loaded(`cooldown: 1s\n${faults}steps: [{ wait: 30s }]\n`))
    expect(done.slice(3)).toEqual(['30000 restart n1', '30000 heal n0->n2', '30000 resume n0'])
  })

  test('keeps the state after the last step if there are only steps', () => {
    expect(recordText(script('kill: n1', 'wait: 1s')).done).toEqual(['0 kill n1'])
    expect(recordText(`${script('kill: n1', 'wait: 1s')}cooldown: 1s\n`).done).toEqual(['0 kill n1', '1000 restart n1'])
  })

  test('records the final state of all nodes after a cooldown', () => {
    const { records, run } = recordText(loaded(`cooldown: 3s\n${faults}`))
    const rests = records.filter(({ kind }) => kind === 'final-state')
    const at = run.ended
    expect(rests).toMatchObject([
      { node: 'n0', running: true, role: 'active', term: 1, persisted: 9, applied: 9, chain: 7, pending: 0, t: at },
      { node: 'n1', running: true, t: at },
      { node: 'n2', running: true, t: at },
    ])
    expect(recordText(loaded(faults)).records.some(({ kind }) => kind === 'final-state')).toBe(false)
  })

  test('does not wait forever for clients without a response, and records their number', () => {
    const flow = 'flow: [{ put: secret/data/a, body: {} }]'
    const text = `question: q\nduration: 2s\ncooldown: 1s\nclients: [{ name: c, sessions: 3, arrival: once, mitigation: go-no-retry, ${flow} }]\n`
    const { records, run } = recordText(text, { respond: () => null })
    expect(run.ended).toBe(seconds(123))
    expect(records.filter((each) => each.kind === 'final-state').map(({ pending }) => pending)).toEqual([3, 3])
  })
})

describe('a repeated fault', () => {
  const STORM = rows(
    'every: 1s, from: 2s, until: 15s, for: { min: 200ms, max: 2s }, do: [kill, cut, step-down, pause], target: random',
  )

  test('is deterministic for a seed', () => {
    const once = recordText(loaded(STORM), { seed: 5 })
    expect(recordText(loaded(STORM), { seed: 5 }).done).toEqual(once.done)
    expect(recordText(loaded(STORM), { seed: 6 }).done).not.toEqual(once.done)
  })

  test('respects its times, injects one fault at a time, and ends it', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const { faults } = recordText(loaded(STORM), { seed })
      const begun = faults.filter(({ fault }) => !['restart', 'heal', 'resume'].includes(fault.kind))
      expect(begun[0]?.t).toBeGreaterThanOrEqual(milliseconds(2_500))
      expect(begun.at(-1)?.t).toBeLessThan(seconds(15))
      const holding = new Set<string>()
      for (const { fault } of faults) {
        const what = 'node' in fault ? fault.node : 'link' in fault ? fault.link : ''
        if (['restart', 'heal', 'resume'].includes(fault.kind)) holding.delete(what)
        else {
          expect(holding.size).toBe(0)
          if (fault.kind !== 'step-down') holding.add(what)
        }
      }
      expect(holding.size).toBe(0)
      const gaps = begun.slice(1).map(({ t }, at) => t - (begun[at]?.t ?? Number.NaN))
      for (const gap of gaps) {
        expect(gap).toBeGreaterThanOrEqual(milliseconds(499))
        expect(gap).toBeLessThanOrEqual(seconds(2) + 2)
      }
    }
  })

  test('selects each of its faults', () => {
    const kinds = new Set<string>()
    for (let seed = 1; seed <= 10; seed++)
      for (const { fault } of recordText(loaded(STORM), { seed }).faults) kinds.add(fault.kind)
    expect([...kinds].toSorted()).toEqual(['cut', 'heal', 'kill', 'pause', 'restart', 'resume', 'step-down'])
  })

  const FIVE = (keepsQuorum: boolean): string =>
    loaded(
      rows(
        ...[1, 2, 3].map(() => `every: 500ms, for: 3s, do: [kill, pause], target: random, keep_quorum: ${keepsQuorum}`),
      ),
      4,
    )
  const mostDown = ({ faults }: Recording): number => {
    const down = new Set<string>()
    return Math.max(
      ...faults.map(({ fault }) => {
        if (fault.kind === 'kill' || fault.kind === 'pause') down.add(fault.node)
        if (fault.kind === 'restart' || fault.kind === 'resume') down.delete(fault.node)
        return down.size
      }),
    )
  }

  test('never stops more than a minority of the nodes, unless `keep_quorum` is false', () => {
    for (let seed = 1; seed <= 10; seed++) expect(mostDown(recordText(FIVE(true), { seed }))).toBeLessThanOrEqual(2)
    expect(Math.max(...[1, 2, 3, 4, 5].map((seed) => mostDown(recordText(FIVE(false), { seed }))))).toBeGreaterThan(2)
    const { done, run } = recordText(loaded(rows('every: 1s, for: 1s, do: kill, target: random'), 1))
    expect(done).toEqual([])
    expect(run.measurements.counts().faults_skipped).toBeGreaterThan(5)
  })
})
