/** `compare` and `sweep` with more jobs than a node can handle. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { createFolder } from '../../../../../test/kit/folders.ts'
import { command } from '../../memory-io.ts'
import { simulateInThisThread } from '../../this-thread.ts'

simulateInThisThread()

const JOBS = '--lag 20ms --only active-only --set duration=300ms --jobs 1'
const print = async (words: string, ...more: string[]): Promise<string> =>
  (await command([...`${words} ${JOBS}`.split(' '), ...more])).out

it('compare gives an overloaded row no tick, until the servers have enough cores', async () => {
  const text = await print('compare --rate 400/s')
  expect(text).toMatch(/^\? active-only/m)
  expect(text).toContain('Overloaded with 2 cores (--cores) and AppRole: active-only (full at 143 jobs/s).')
  expect(text).not.toContain('would be safe')
  expect(JSON.parse(await print('compare --rate 400/s --cores 8 --json'))).toMatchObject({
    rows: [{ verdict: 'safe', active_busy: expect.closeTo(0.7), max_jobs_per_second: 572 }],
    recommendation: {
      text: expect.stringContaining('With 8 cores (--cores) and AppRole, the active node is full at 572 jobs/s.'),
    },
    command: expect.stringContaining('--cores 8'),
  })
})

it('sweep marks where a node is full, and the saved points of the older model', async () => {
  const folder = createFolder('fourtwelve-overload-')
  const file = join(folder, 'sweep.json')
  const sweep = (): Promise<string> => print('sweep --over rate=100/s,400/s', '--save', file)
  const text = await sweep()
  expect(text).toMatch(/^active-only +·{9}!{51}$/m)
  expect(text).toContain('the active node is full above 143 jobs a second')
  expect(await sweep()).toBe(text)

  const older: unknown = JSON.parse(readFileSync(file, 'utf8'), (key, value: unknown) =>
    key === 'model' || key === 'standby_busy' || key === 'max_jobs_per_second' ? undefined : value,
  )
  writeFileSync(file, JSON.stringify(older))
  expect(await sweep()).toMatch(/^active-only +\?{60}$[^]*The load of 2 results comes from an older model/m)
})
