/** The table of steps folds equal rows, and never a row that differs. */

import { expect, test } from 'vitest'
import { runOn } from './files.ts'

const POLL = `lag: 1s
steps:
  - { post: auth/token/create, body: { policies: [default] }, save: { new: auth.client_token } }
  - repeat: 30
    steps: [{ wait: 90ms }, { get: auth/token/lookup-self, node: standby, token: new, expect: 412 }]
`

test('a repeated group is shown once for each result', async () => {
  const { code, out } = await runOn(POLL, 'run')
  const rows = out.match(/^[✓✗].* GET auth\S+ +\d+|… .*/gm)?.map((row) => row.replaceAll(/\s+/g, ' '))
  expect([code, rows]).toEqual([
    1,
    [
      '✓ 90.6ms n1 GET auth/token/lookup-self 412',
      '… the last 2 steps 10 more times, until 990.6ms',
      '✗ 1.0806s n1 GET auth/token/lookup-self 200',
      '… the last 2 steps 18 more times, until 2.7006s',
    ],
  ])
})

test('--verbose shows every step', async () => {
  const { out } = await runOn(POLL, 'run', '--verbose')
  expect(out.match(/^[✓✗].* GET auth/gm)).toHaveLength(30)
})

test('a long table counts its folded steps', async () => {
  const distinct = Array.from({ length: 45 }, (_, at) => `{ wait: ${at + 1}ms }`)
  const { out } = await runOn(`steps: [${distinct.join(', ')}, { get: sys/health, repeat: 100 }]`, 'run')
  expect(out).toMatch(/… the same 99 more times.*\n +\(steps \d+ to 145 of 145;/)
})
