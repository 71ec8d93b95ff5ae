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
