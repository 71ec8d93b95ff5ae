/** The points that release 1.4.0 has saved keep their figures, and are marked as those of an older model. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { createFolder } from '../../../../../test/kit/folders.ts'
import { command } from '../../memory-io.ts'
import { simulateInThisThread } from '../../this-thread.ts'

simulateInThisThread()

const SWEEP =
  'sweep --over rate=100/s,400/s --lag 20ms --only active-only,batch+active-only --set duration=300ms --jobs 1'

/** Release 1.4.0 printed this part for SWEEP with `--shard 1/2 --json`. */
const OLDER = readFileSync(new URL('format-5.part', import.meta.url), 'utf8')

it('a continued part gets format 15, and only its saved point is marked', async () => {
  const folder = createFolder('fourtwelve-older-')
  const file = join(folder, 'part.json')
  const older = JSON.parse(OLDER)
  writeFileSync(file, JSON.stringify({ ...older, finished: false, points: [older.points[0]] }))
  const words = [...`${SWEEP} --shard 1/2 --save`.split(' '), file]
  const { out } = await command(words)
  expect(out).toMatch(/^active-only +\?+!+$[^]*above 143 jobs[^]*The load of 1 result comes from an older model/m)
  const { version, points } = JSON.parse(readFileSync(file, 'utf8'))
  expect([version, points[0], points[1].rows[0].model]).toEqual([15, older.points[0], 12])
  expect((await command(words)).out).toBe(out)
})

it('merge marks only the older part, whose full node stays full', async () => {
  const files = { older: OLDER, fresh: (await command(`${SWEEP} --shard 2/2 --json`.split(' '))).out }
  const { out } = await command(['merge', 'older', 'fresh'], { files })
  expect(out).toMatch(/^active-only +\?+!+\n\S+ +·+!+$[^]*The load of 2 results comes from an older model/m)
  expect(JSON.parse((await command(['merge', 'older', 'fresh', '--json'], { files })).out).version).toBe(15)
})
