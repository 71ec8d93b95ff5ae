/** The playground and `sweep` name the same lag as the one above which jobs fail. */

import { ANSWERS, type PlaygroundData } from '@fourtwelve/page'
import type { SweepJson } from '@fourtwelve/report'
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { command } from '../../packages/fourtwelve/test/memory-io.ts'

const FILE = new URL('../../packages/page/playground.json', import.meta.url)
const { limits } = (JSON.parse(readFileSync(FILE, 'utf8')) as PlaygroundData).sweep

const PAGE_STEP_MS = 100
/** About 80 runs, on a machine that others use. */
const TIMEOUT_MS = 300_000

it.each(ANSWERS)(
  'the limit of $mitigation is that of sweep, within a step of the page',
  async ({ key, mitigation }) => {
    const { out } = await command(['sweep', '--over', 'lag=0s..6s', '--only', mitigation, '--json'])
    const found = (JSON.parse(out) as SweepJson).break_points.find(({ kind }) => kind.endsWith('-enough'))
    const [shown, printed] = [limits[key], found?.lag_ms ?? null]
    expect(shown === null).toBe(printed === null)
    expect(Math.abs(Number(shown) - Number(printed)), `${shown} and ${printed}`).toBeLessThan(PAGE_STEP_MS)
  },
  TIMEOUT_MS,
)
