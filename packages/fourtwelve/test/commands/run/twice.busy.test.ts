/** `run --twice` finds every bundled scenario deterministic, with its repeats. */

import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { sampleRows } from '../../../../../test/kit/long-tests.ts'
import { command } from '../../memory-io.ts'

const NAMES = readdirSync(new URL('../../../../../scenarios/', import.meta.url)).filter((name) =>
  name.endsWith('.yaml'),
)

test.each(sampleRows(3, NAMES))('%s', async (name) => {
  const { code, out } = await command(['run', `scenarios/${name}`, '--twice', '--json'])
  expect([code, JSON.parse(out).verdict]).toEqual([0, 'pass'])
})
