/**
 * Faults as steps, clients that follow the active node, and metrics, on a recording cluster.
 */

import { micros, seconds } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { loaded, recordText, rows, script } from './fault-scenarios.ts'
import { goodScenario } from './read-valid-file.ts'
import type { Respond } from './recording-cluster.ts'

describe('steps', () => {
  test('inject faults, name their targets, and continue immediately', () => {
    const text = script(
      'kill: active, for: 5s',
      'wait_until: active',
      'slow_disk: { node: active, by: 5ms }',
      'wait: 10s',
    )
    const { done, run } = recordText(text, { election: 2_000_000 })
    expect(done.map((line) => line.replace(/^\S+ /, ''))).toEqual(['kill n0', 'slow-disk n1', 'restart n0'])
    expect(run.steps.map(({ action, verdict }) => [action, verdict])).toEqual([
      ['kill active for 5s: n0', 'done'],
      ['wait until a node is active', 'done'],
      ['slow-disk active by 5ms: n1', 'done'],
      ['wait 10s', 'done'],
    ])
    expect(run.steps[2]?.at).toBeGreaterThanOrEqual(seconds(2))
  })

  test('wait for an active node, and ignore a paused one', () => {
    const { run } = recordText(script('pause: n0', 'wait_until: active', 'wait_until: active, node: n1'), {
      election: 1_000_000,
    })
    expect(run.steps.map(({ verdict }) => verdict)).toEqual(['done', 'done', 'done'])
    expect(run.steps[2]?.at).toBeGreaterThanOrEqual(seconds(1))
  })

  test('fail if no node becomes active, or no node matches the target', () => {
    const text = script(
      'wait_until: active, node: n2',
      'kill: n0',
      'step_down: active',
      'get: sys/health, node: active',
    )
    const { run } = recordText(text, { election: 400_000_000 })
    expect(run.steps.map(({ failures }) => failures)).toEqual([
      ['n2 is not active after 5m'],
      [],
      ['skipped: no node matches the target'],
      ['no node is active now'],
    ])
  })

  test('resolve a role for each attempt', () => {
    const text = script(
      'get: sys/health, node: standby',
      'kill: n0',
      'wait_until: active',
      'get: sys/health, node: active, mitigation: go, expect: 200',
    )
    const nodes: string[] = []
    const { run } = recordText(text, {
      election: 0,
      respond: (node, now, runs) => {
        nodes.push(node)
        return { after: 1_000, status: runs && now > 500_000 ? 200 : 503 }
      },
    })
    expect(nodes[0]).toBe('n1')
    expect(run.steps[3]?.failures).toEqual([])
    expect(nodes.slice(1)).toEqual(['n1', 'n1'])
  })
})

describe('clients with the routing `active-only`', () => {
  test('follow the active node', () => {
    const text = `question: q\nduration: 4s\ntopology: { standbys: 2 }
clients: [{ name: c, sessions: 1, arrival: { rate: 1/s }, routing: active-only, flow: [{ get: sys/health }] }]
faults: [{ at: 1500ms, do: step-down }, { at: 2500ms, do: pause, target: active }]\n`
    const { records } = recordText(text)
    expect(records.flatMap((each) => (each.kind === 'call' ? [each.node] : []))).toEqual(['n0', 'n0', 'n1', 'n0'])
  })
})

describe('metrics', () => {
  test('count elections, faults, kills and restarts, but not the end of a fault', () => {
    const text = loaded(
      rows(
        'at: 1s, for: 1s, do: kill, target: active',
        'at: 4s, for: 1s, do: lag, target: n0->n1, lag: 1s',
        'at: 6s, do: restart, target: n2',
        'at: 7s, do: step-down',
        'at: 8s, for: 1s, do: forwarding, target: n1, delay: 1s',
      ),
    )
    expect(recordText(text).run.measurements.counts()).toMatchObject({
      faults: 5,
      faults_skipped: 0,
      kills: 1,
      restarts: 2,
      elections: 2,
    })
  })

  const outage = (respond: Respond, flow: string): number =>
    recordText(
      `question: q\nduration: 10s\nclients: [{ name: c, sessions: 1, arrival: { rate: 10/s }, flow: [${flow}] }]\n`,
      { respond },
    ).run.measurements.writeOutage()
  const between = (status: number) => (_: unknown, now: number) => ({
    after: 1_000,
    status: now >= 3_000_000 && now < 5_000_000 ? status : 200,
  })
  const WRITE = '{ put: secret/data/a, body: {} }'

  test.each([0, 307, 412, 500, 503])('have a write outage while writes get %i', (status) => {
    // The first failed write was sent at 3s, and the next one succeeded at 5s.
    expect(outage(between(status), WRITE)).toBe(2_001_000)
  })

  test('have no write outage for rejected writes or for reads', () => {
    expect(outage(between(403), WRITE)).toBe(1_000)
    expect(outage(between(503), '{ get: secret/data/a }')).toBe(0)
  })

  test('have a write outage from the first failed write until a write succeeds, or until the last attempt', () => {
    expect(outage(() => ({ after: 1_000, status: 200 }), WRITE)).toBe(1_000)
    const hanging = outage(
      (_, now) => ({ after: now >= 3_000_000 ? Math.max(1_000, 6_000_000 - now) : 1_000, status: 200 }),
      WRITE,
    )
    expect(hanging).toBe(3_000_000)
    const never = outage((_, now) => ({ after: 1_000, status: now >= 3_000_000 ? 503 : 200 }), WRITE)
    expect(never).toBe(9_900_000 + 1_000 - 3_000_000)
  })

  test('can be used in thresholds and must-happen conditions', () => {
    const { expect: wanted } = goodScenario(
      loaded(
        "expect: { thresholds: { write_outage: ['max<3s'], lost: ['count<5'] }, must_happen: ['elections == 1', 'kills >= 1'] }\n",
      ),
    )
    expect(wanted.thresholds[0]).toMatchObject({ metric: { name: 'write_outage' }, limit: micros(3_000_000) })
    expect(wanted.mustHappen).toHaveLength(2)
  })
})
