/** Parses all faults with all parameters: as rows of `faults`, as repeated rows, and as steps. */

import { micros, milliseconds, seconds } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { goodScenario, LEAST, problemLines } from './read-valid-file.ts'

const THREE = `${LEAST}duration: 1m\ntopology: { standbys: 2 }\n`
const rowsOf = (...rows: readonly string[]): unknown => goodScenario(`${THREE}faults:\n${lines(rows)}`).faults
const stepsOf = (...steps: readonly string[]): unknown =>
  goodScenario(`question: q\ntopology: { standbys: 2 }\nsteps:\n${lines(steps)}`).steps
const lines = (rows: readonly string[]): string => rows.map((row) => `  - ${row}\n`).join('')
const link = (from: string, to: string): object => ({ from, to })

describe('a row of `faults`', () => {
  test.each<[row: string, fault: object, lasting?: number]>([
    ['do: lag, target: n0->n1, lag: raft', { kind: 'lag', link: link('n0', 'n1'), lag: { kind: 'raft' } }],
    [
      'do: spike, target: active->n1, add: 1s, for: 2s',
      { kind: 'spike', link: link('active', 'n1'), add: seconds(1) },
      seconds(2),
    ],
    [
      'do: hold, target: n0->n1, for: 1s',
      { kind: 'hold', link: link('n0', 'n1'), after: null, rejections: null },
      seconds(1),
    ],
    ['do: release, target: n0->n1', { kind: 'release', link: link('n0', 'n1') }],
    ['do: cut, target: n1->n2', { kind: 'cut', link: link('n1', 'n2'), one_way: false }],
    ['do: cut, target: random, one_way: true', { kind: 'cut', link: link('random', 'random'), one_way: true }],
    ['do: heal, target: standby->random', { kind: 'heal', link: link('standby', 'random') }],
    ['do: pause, target: active, for: 1s', { kind: 'pause', node: 'active' }, seconds(1)],
    ['do: resume, target: n2', { kind: 'resume', node: 'n2' }],
    ['do: kill, target: random', { kind: 'kill', node: 'random', loses: 'unflushed' }],
    ['do: kill, target: n0, loses: nothing, for: 3s', { kind: 'kill', node: 'n0', loses: 'nothing' }, seconds(3)],
    ['do: restart, target: random-standby', { kind: 'restart', node: 'random-standby' }],
    [
      'do: forwarding, target: n1, delay: 200ms',
      { kind: 'forwarding', node: 'n1', delay: milliseconds(200), fails: false },
    ],
    [
      'do: forwarding, target: standby, fails: true, for: 1s',
      { kind: 'forwarding', node: 'standby', delay: 0, fails: true },
      seconds(1),
    ],
    ['do: slow-disk, target: n1, by: 20ms', { kind: 'slow-disk', node: 'n1', by: milliseconds(20) }],
    ['do: slow-apply, target: n1, by: 0s', { kind: 'slow-apply', node: 'n1', by: 0 }],
    ['do: clock-skew, target: n1, by: -5s', { kind: 'clock-skew', node: 'n1', by: seconds(-5) }],
    ['do: shipper-buffer, target: active, entries: 10', { kind: 'shipper-buffer', node: 'active', entries: 10 }],
    ['do: shipper-buffer, target: active', { kind: 'shipper-buffer', node: 'active', entries: null }],
    ['do: step-down', { kind: 'step-down', node: 'active' }],
    ['do: step-down, target: n1', { kind: 'step-down', node: 'n1' }],
    ['do: promote', { kind: 'promote' }],
    ['do: backup', { kind: 'backup' }],
    ['do: restore', { kind: 'restore' }],
  ])('{ at: 5s, %s }', (row, fault, lasting) => {
    expect(rowsOf(`{ at: 5s, ${row} }`)).toEqual([{ kind: 'once', at: seconds(5), fault, for: lasting ?? null }])
  })

  test('can be repeated, with several faults', () => {
    expect(
      rowsOf(
        '{ every: 3s, from: 2s, until: 40s, for: 1s, do: [kill, cut, step-down], target: random }',
        '{ every: 1s, for: { min: 1ms, max: 2s }, do: slow-disk, by: 5ms, target: standby, keep_quorum: false }',
        '{ every: 1s, do: [step-down, backup], target: active }',
      ),
    ).toEqual([
      {
        kind: 'repeated',
        every: seconds(3),
        from: seconds(2),
        until: seconds(40),
        for: { min: seconds(1), max: seconds(1) },
        keepsQuorum: true,
        faults: [
          { kind: 'kill', node: 'random', loses: 'unflushed' },
          { kind: 'cut', link: link('random', 'random'), one_way: false },
          { kind: 'step-down', node: 'random' },
        ],
      },
      {
        kind: 'repeated',
        every: seconds(1),
        from: 0,
        until: null,
        for: { min: milliseconds(1), max: seconds(2) },
        keepsQuorum: false,
        faults: [{ kind: 'slow-disk', node: 'standby', by: milliseconds(5) }],
      },
      {
        kind: 'repeated',
        every: seconds(1),
        from: 0,
        until: null,
        for: null,
        keepsQuorum: true,
        faults: [{ kind: 'step-down', node: 'active' }, { kind: 'backup' }],
      },
    ])
  })

  test.each<[row: string, message: string]>([
    [
      '{ at: 1s, do: slow_disk, target: n1, by: 1s }',
      '9:5: faults.0: unknown `do` "slow_disk" (did you mean "slow-disk"?)',
    ],
    ['{ at: 1s, do: kil, target: n0 }', '(did you mean "kill"?)'],
    ['{ at: 1s, do: kill }', '9:5: faults.0.target: missing'],
    ['{ at: 1s, do: promote, target: n0 }', '9:28: faults.0: unknown key "target": use at, do'],
    ['{ at: 1s, do: promote, for: 1s }', '9:28: faults.0: unknown key "for": use at, do'],
    ['{ at: 1s, do: resume, target: n0, for: 1s }', '9:5: faults.0: `resume` has no `for`: write `do: pause`'],
    ['{ at: 1s, do: spike, target: n0->n1, for: 1s }', '9:5: faults.0.add: missing'],
    [
      '{ at: 1s, do: lag, target: n0->n1, lag: 1s, add: 1s }',
      'faults.0: unknown key "add": use at, for, do, target, lag',
    ],
    ['{ at: 1s, do: slow-disk, target: n1 }', '9:5: faults.0.by: missing'],
    ['{ at: 1s, do: slow-disk, target: n1, by: -5ms }', '9:46: faults.0.by: must not be negative: -5ms'],
    ['{ at: 1s, do: clock-skew, target: n1, by: 5 }', '9:47: faults.0.by: missing unit: write 5s or 5ms'],
    [
      '{ at: 1s, do: clock-skew, target: n1, by: soon }',
      'faults.0.by: must be a duration such as 5s or -5s, not "soon"',
    ],
    ['{ at: 1s, do: clock-skew, target: n1, by: 9000h }', 'faults.0.by: must be at most 8760h'],
    ['{ at: 1s, do: kill, target: n0, loses: all }', 'faults.0.loses: must be one of unflushed, nothing, not "all"'],
    ['{ at: 1s, do: shipper-buffer, target: n0, entries: 0 }', 'faults.0.entries: must be at least 1, not 0'],
    [
      '{ at: 1s, do: kill, target: activ }',
      '9:33: faults.0.target: must be a node such as n0, or one of active, standby, random, random-standby, not "activ" (did you mean "active"?)',
    ],
    [
      '{ at: 1s, do: kill, target: n9 }',
      '9:33: faults.0.target: unknown node "n9": the nodes are n0 to n2 (`topology.standbys` is 2)',
    ],
    [
      '{ at: 1s, do: kill, target: n0->n1 }',
      '9:33: faults.0.target: unknown node "n0->n1": the nodes are n0 to n2 (`topology.standbys` is 2)',
    ],
    ['{ at: 1s, do: cut, target: n1 }', 'faults.0.target: write `target: active->n1`'],
    ['{ at: 1s, do: cut, target: n0->activ }', '(did you mean "n0->active"?)'],
    [
      '{ at: 1s, do: cut, target: n0->n7 }',
      'faults.0.target: unknown node "n7": the nodes are n0 to n2 (`topology.standbys` is 2)',
    ],
    ['{ at: 1s, do: cut, target: n1->n1 }', 'faults.0.target: must be a link between two different nodes'],
    ['{ at: 1s, do: cut, target: active->active }', 'faults.0.target: must be a link between two different nodes'],
    [
      '{ at: 1s, do: [cut, kill], target: random }',
      '9:5: faults.0: `do` can be a list only with `every`: add it, or use one fault',
    ],
    ['{ every: 1s, do: [cut, kil], for: 1s }', '9:28: faults.0.do.1: unknown value "kil" (did you mean "kill"?)'],
    ['{ every: 1s, do: [] }', 'faults.0.do: must not be empty'],
    ['{ every: 1s, do: [step-down, kill] }', '9:5: faults.0: missing `for`: how long each kill lasts'],
    ['{ every: 1us, do: promote }', '9:14: faults.0.every: must be at least 1ms'],
    ['{ every: 1s, from: 5s, until: 5s, do: promote }', '9:35: faults.0.until: must be later than `from`'],
    ['{ every: 1s, do: kill, for: { min: 2s, max: 1s } }', '9:33: faults.0.for: `min` must not be longer than `max`'],
    ['{ every: 1s, do: kill, for: 1s, by: 1s }', '9:41: faults.0.by: not a parameter of kill: remove it'],
    ['{ every: 1s, do: [kill, slow-disk], for: 1s }', '9:5: faults.0.by: missing'],
    ['{ every: 1s, do: [kill, slow-disk], for: 1s, by: -1s }', '9:54: faults.0.by: must not be negative: -1s'],
    [
      '{ every: 1s, do: [kill, cut], for: 1s, target: active }',
      '9:52: faults.0.target: must be a link such as n0->n1 or active->n1, or random, not "active"',
    ],
    ['{ every: 1s, from: 60s, do: promote }', '9:24: faults.0.from: must be before `duration` (1m)'],
  ])('%s is invalid', (row, message) => {
    const [line, ...others] = problemLines(`${THREE}faults:\n  - ${row}\n`)
    expect(line).toContain(message)
    expect(others).toEqual([])
  })

  test('must start before the cooldown', () => {
    expect(problemLines(`${LEAST}duration: 5s\ncooldown: 2s\nfaults: [{ at: 6s, do: promote }]\n`)).toEqual([
      'f.yaml:8:16: faults.0.at: must be before `duration` (5s)',
    ])
  })
})

describe('a fault as a step', () => {
  test.each<[step: string, fault: object, lasting?: number]>([
    ['spike: n0->n1, add: 1s, for: 2s', { kind: 'spike', link: link('n0', 'n1'), add: seconds(1) }, seconds(2)],
    ['lag: raft, link: active->n2', { kind: 'lag', link: link('active', 'n2'), lag: { kind: 'raft' } }],
    ['cut: n0->n1, one_way: true', { kind: 'cut', link: link('n0', 'n1'), one_way: true }],
    ['hold: n0->n1, for: 1s', { kind: 'hold', link: link('n0', 'n1'), after: null, rejections: null }, seconds(1)],
    ['kill: n0', { kind: 'kill', node: 'n0', loses: 'unflushed' }],
    ['kill: active, loses: nothing, for: 3s', { kind: 'kill', node: 'active', loses: 'nothing' }, seconds(3)],
    ['restart: n0', { kind: 'restart', node: 'n0' }],
    ['pause: n1', { kind: 'pause', node: 'n1' }],
    ['resume: n1', { kind: 'resume', node: 'n1' }],
    ['forwarding: { node: n1, fails: true }', { kind: 'forwarding', node: 'n1', delay: 0, fails: true }],
    ['slow_disk: { node: n1, by: 20ms }, for: 1s', { kind: 'slow-disk', node: 'n1', by: milliseconds(20) }, seconds(1)],
    ['slow_apply: { node: standby, by: 1s }', { kind: 'slow-apply', node: 'standby', by: seconds(1) }],
    ['clock_skew: { node: n1, by: -1us }', { kind: 'clock-skew', node: 'n1', by: micros(-1) }],
    ['shipper_buffer: { node: n0, entries: 2 }', { kind: 'shipper-buffer', node: 'n0', entries: 2 }],
    ['step_down: active', { kind: 'step-down', node: 'active' }],
    ['promote: true', { kind: 'promote' }],
    ['backup: true', { kind: 'backup' }],
    ['restore: true', { kind: 'restore' }],
    ['condition: { node: n1, condition: sealed }', { kind: 'condition', node: 'n1', condition: 'sealed' }],
  ])('{ %s }', (step, fault, lasting) => {
    expect(stepsOf(`{ ${step}, note: why }`)).toEqual([{ kind: 'fault', fault, for: lasting ?? null, note: 'why' }])
  })

  test('can target the active node or a standby, and wait for an active node', () => {
    expect(
      stepsOf(
        '{ get: sys/health, node: active }',
        '{ get: sys/health, node: standby }',
        '{ wait_until: active }',
        '{ wait_until: active, node: n1 }',
        '{ wait_until: applied, node: standby }',
      ),
    ).toMatchObject([
      { node: 'active' },
      { node: 'standby' },
      { kind: 'wait-until-active', node: null },
      { kind: 'wait-until-active', node: 'n1' },
      { kind: 'wait-until-applied', node: 'standby' },
    ])
  })

  test.each<[step: string, message: string]>([
    ['{ promote: n0 }', '4:16: steps.0.promote: must be true, not "n0"'],
    ['{ kill: activ }', '(did you mean "active"?)'],
    ['{ kil: n0 }', '4:5: steps.0: unknown key "kil" (did you mean "kill"?)'],
    ['{ slow-disk: { node: n1, by: 1s } }', '(did you mean "slow_disk"?)'],
    ['{ slow_disk: { node: n1 } }', '4:18: steps.0.slow_disk.by: missing'],
    ['{ slow_disk: { by: 1s } }', '4:18: steps.0.slow_disk.node: missing'],
    ['{ slow_disk: { node: n1, by: -1s } }', '4:34: steps.0.slow_disk.by: must not be negative: -1s'],
    ['{ kill: n0, one_way: true }', '4:17: steps.0: unknown key "one_way": use kill, loses, for, note'],
    ['{ get: sys/health, node: leader }', '4:30: steps.0.node: write `node: active`'],
    ['{ get: sys/health, node: random }', '4:30: steps.0.node: name a node, or remove `node`'],
    [
      '{ wait_until: active, node: active }',
      '4:33: steps.0.node: unknown node "active": the nodes are n0 to n2 (`topology.standbys` is 2)',
    ],
  ])('%s is invalid', (step, message) => {
    const [line, ...others] = problemLines(`question: q\ntopology: { standbys: 2 }\nsteps:\n  - ${step}\n`)
    expect(line).toContain(message)
    expect(others).toEqual([])
  })
})

describe('`crash` is another name for `kill`', () => {
  test.each([
    '{ at: 1s, do: kill, target: n0, loses: nothing, for: 3s }',
    '{ at: 1s, do: kill, target: standby, for: forever }',
    '{ every: 3s, for: 1s, do: kill }',
    '{ every: 3s, for: 1s, do: [cut, kill], loses: nothing }',
  ])('in the row %s', (row) => {
    expect(rowsOf(row.replace('kill', 'crash'))).toEqual(rowsOf(row))
  })

  test.each(['{ kill: n0 }', '{ kill: active, loses: nothing, for: 3s, note: a }'])('in the step %s', (step) => {
    expect(stepsOf(step.replace('kill', 'crash'))).toEqual(stepsOf(step))
  })

  test.each([
    ['{ crash: activ }', 'steps.0.crash: '],
    ['{ crash: n1, kill: n2 }', 'unknown key "crash"'],
  ])('but %s is refused', (step, words) => {
    expect(problemLines(`question: q\ntopology: { standbys: 2 }\nsteps: [${step}]`).join()).toContain(words)
  })
})
