/** Each folder in `misses/` is a recording of a real OpenBao that `import` or `compare` once judged wrongly. */

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { sampleRows } from '../../long-tests.ts'
import { judgeRecording } from './judge.ts'

const FOLDER = join(import.meta.dirname, 'misses')
/** The output for these recordings must also match a pattern. */
const PRINTED: Record<string, RegExp> = {
  locks: /Lag has caused 14 errors/,
  labels: /^(?!.*(?:disagrees|routing: active-only)).*stale reads unknown.* 15 requests may have failed silently/,
  erase: /^(?!.*lag of your cluster was higher).*stale reads 17 of 20.*this pair is not simulated/,
  'grant-then-list-alone': /^(?!.*(?:another job's write|read nothing that)).*likely caused 8 errors/,
}
const others = readdirSync(FOLDER).filter((name) => !(name in PRINTED))

test.each([...Object.keys(PRINTED), ...sampleRows(3, others)])('%s', async (name) => {
  const { printed, wrong, ...result } = await judgeRecording(join(FOLDER, name))
  expect(result).toMatchObject({ isFalselySafe: false, isFalseAlarm: false, lagErrors: wrong.errors })
  if (name in PRINTED) expect(printed).toMatch(PRINTED[name])
})
