/** Live clusters, with clients over HTTP, rank mitigations as the simulation does. */

import type { ComparisonJson, ComparisonRow } from '@fourtwelve/report'
import { expect, test } from 'vitest'
import { leaveToLong } from '../../../../../test/kit/long-tests.ts'
import { command } from '../../memory-io.ts'

const rows = async (...argv: readonly string[]): Promise<readonly ComparisonRow[]> => {
  const { code, out, err } = await command(['compare', '--lag', '1500ms', '--json', ...argv])
  expect({ code, err }).toEqual({
    code: 0,
    err: expect.stringMatching(
      /^comparing .+\n(warning: This machine .+\n)?(warning: A live run does not apply .+\n)?$/,
    ),
  })
  return (JSON.parse(out) as ComparisonJson).rows
}

type Interval = readonly [number, number]
type Figure = (row: ComparisonRow) => Interval

/** The figures of the ranking that a busy machine does not change. */
const FIGURES: readonly Figure[] = [
  ({ failed_interval: interval }) => interval,
  ({ old_value_interval: interval }) => interval,
]

leaveToLong(() =>
  test('compare --live ranks mitigations as the simulation does', async () => {
    const live = await rows('--live')
    const simulated = await rows('--only', live.map(({ mitigation }) => mitigation).join(','))
    const inSimulation = new Map(simulated.map((row) => [row.mitigation, row]))
    for (const figure of FIGURES) {
      for (const row of live) {
        const expected = inSimulation.get(row.mitigation)
        if (expected === undefined) throw new Error(`${row.mitigation} was not simulated`)
        const [[low, high], [expectedLow, expectedHigh]] = [figure(row), figure(expected)]
        expect(
          low <= expectedHigh && expectedLow <= high,
          `${row.mitigation}: ${low}..${high}, ${expectedLow}..${expectedHigh}`,
        ).toBe(true)
      }
    }
    expect(live.at(-1)?.mitigation).toBe('none')
  }),
)
