/** The presets that `compare` plays behave as the real clients did when `grade` measured them. */

import { CLIENT_PRESETS, decide, policyFor, PROGRAMS, type ClientPolicy } from '@fourtwelve/client'
import { micros, MICROS_PER_MS } from '@fourtwelve/protocol'
import { LONG_LAG_MS } from '@fourtwelve/report'
import { describe, expect, test } from 'vitest'
import { measuredOf, nameRow, ROWS } from './graded.ts'

/** A measured wait includes the client's own work, on a machine that may be busy. */
const SLACK_MS = 500
const TIMER_PRECISION_MS = 2
/** The waits that `rate-limit` and `overload` ask for. */
const PUSHBACK_MS = 1_000
const CRASH_MS = 12_000

/** In milliseconds, if every attempt gets this status. `unit` chooses between the shortest and the longest. */
function listWaits(preset: ClientPolicy, method: 'GET' | 'POST', status: number, unit = 0) {
  const policy = policyFor(preset, { method, index: [] })
  const waits: number[] = []
  for (let elapsed = 0; ;) {
    const decision = decide(policy, { number: waits.length + 1, elapsed: micros(elapsed), status }, unit)
    if (decision.kind !== 'retry') return waits
    waits.push(decision.after / MICROS_PER_MS)
    elapsed += decision.after
  }
}

const sum = (waits: readonly number[]) => waits.reduce((total, wait) => total + wait, 0)
const passIf = (holds: boolean) => (holds ? 'pass' : 'fail')

const CASES = ROWS.flatMap((row) => (row.preset === undefined ? [] : [{ name: nameRow(row), preset: row.preset, row }]))

describe.each(CASES)('$name is the preset $preset', ({ preset, row }) => {
  const policy = CLIENT_PRESETS[preset]

  test('in the trials', () => {
    expect(measuredOf(row).results).toMatchObject({
      'new-token': passIf(listWaits(policy, 'GET', 412).length >= 2 && listWaits(policy, 'POST', 412).length > 0),
      'long-lag': passIf(sum(listWaits(policy, 'GET', 412)) >= LONG_LAG_MS),
      'own-write': passIf(policy.index.kind === 'remember'),
      'step-down': passIf(listWaits(policy, 'POST', 500).length > 0),
      crash: passIf(sum(listWaits(policy, 'POST', 502)) >= CRASH_MS),
      'rate-limit': passIf(sum(listWaits(policy, 'GET', 429)) >= PUSHBACK_MS),
      overload: passIf(sum(listWaits(policy, 'POST', 503)) >= PUSHBACK_MS),
    })
  })

  test('in its waits after a 412', () => {
    const { waits_ms: waits, longest_lag: lag } = measuredOf(row)
    const [shortest, longest] = [listWaits(policy, 'GET', 412), listWaits(policy, 'GET', 412, 0.999)]
    // A client that had not given up has shown only its first waits.
    if (lag?.at_least === true) expect(shortest.length).toBeGreaterThanOrEqual(waits.length)
    else expect(waits).toHaveLength(shortest.length)
    for (const [at, wait] of waits.entries()) {
      expect(wait).toBeGreaterThanOrEqual((shortest[at] ?? 0) - TIMER_PRECISION_MS)
      expect(wait).toBeLessThanOrEqual((longest[at] ?? 0) + SLACK_MS)
    }
  })
})

test('`compare --client` plays the preset that was measured for the program', () => {
  for (const { program, preset } of ROWS) if (program !== undefined) expect(PROGRAMS[program].preset).toBe(preset)
})
