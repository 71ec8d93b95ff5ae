import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { BIN } from '../start-process.ts'

test.each([
  [200_000, 512, 4, 'starts 4000000 flows within a minute'],
  [10_000, 128, 4, 'needs more memory than Node has'],
  [10, 128, 0, ''],
])('%i new tokens a second in a heap of %i MiB exit with %i', (rate, heap, status, error) => {
  const cwd = createFolder('heap-')
  const client = `{ name: a, arrival: { rate: ${rate}/s }, flow: [{ post: auth/token/create }] }`
  writeFileSync(join(cwd, 'a.yaml'), `question: Does it fit?\nduration: 20s\nclients: [${client}]\n`)
  const env = { ...process.env, NODE_OPTIONS: `--max-old-space-size=${heap}` }
  expect(spawnSync(process.execPath, [BIN, 'run', 'a.yaml'], { cwd, env, encoding: 'utf8' })).toMatchObject({
    status,
    stderr: expect.stringContaining(error),
  })
})

/** Each job stores a large value of its own, so that few jobs fill the heap. */
const writeLargeValues = (rate: number, kib: number) => `
duration: 20s
clients:
  - name: a
    arrival: { rate: ${rate}/s }
    flow: [{ post: 'secret/data/\${session}', body: { data: { v: '\${session}${'x'.repeat(kib * 1024)}' } } }]
expect: { thresholds: { failed_jobs: [count==0] } }`

test.each([
  'compare --only none,go --jobs 2',
  'sweep --over lag=1ms,2ms --only none --jobs 1',
  'fuzz --seeds 1..1 --jobs 1',
])('a full heap in a thread of %s exits with 4 and advice', (words) => {
  const cwd = createFolder('heap-')
  writeFileSync(join(cwd, 'a.yaml'), writeLargeValues(500, 240))
  const env = { ...process.env, NODE_OPTIONS: '--max-old-space-size=64' }
  const argv = [BIN, ...words.split(' '), 'a.yaml']
  expect(spawnSync(process.execPath, argv, { cwd, env, encoding: 'utf8' })).toMatchObject({
    status: 4,
    stderr: expect.stringMatching(/needs more memory than Node has[^]*--max-old-space-size=256/),
  })
})
