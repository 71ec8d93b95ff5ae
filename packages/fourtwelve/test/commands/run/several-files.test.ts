/** Tests that `run` gives several files one common result, and shows which file each finding is about. */

import { expect, test } from 'vitest'
import { exitCodeOfResult } from '../../../dist/terminal/exit-codes.js'
import { command } from '../../memory-io.ts'
import { flatten, runOn, writeLogins } from './files.ts'

const writeStep = (status: number): string => `steps: [{ get: sys/mounts, node: n0, expect: ${status} }]`
const files = { 'staging/deploy.yaml': writeStep(200), 'prod/deploy.yaml': writeStep(404), 'api.yaml': writeStep(200) }
const runAll = (...flags: string[]) => command(['run', ...Object.keys(files), ...flags], { files })

test('two files with one name are shown with their paths', async () => {
  expect((await runAll()).out).toMatch(/^✓ staging\/deploy\.yaml\b[^]*^✗ prod\/deploy\.yaml\b[^]*^✓ api$/m)
  expect((await runAll('--verbose')).out).toMatch(/^deploy \(prod\/deploy\.yaml\)$/m)
  expect((await runAll('--markdown')).out.match(/^### .*/gm)).toEqual([
    '### deploy (staging/deploy.yaml)',
    '### deploy (prod/deploy.yaml)',
    '### api',
  ])
})

test('redirected Markdown leaves the verdict on standard error', async () => {
  const { code, err } = await runAll('--markdown')
  expect([code, flatten(err)]).toEqual([1, expect.stringMatching(/^FAIL prod\/deploy\.yaml: .* 2 passed, 1 failed $/)])
  expect((await runOn(writeStep(200), 'run', '--markdown')).err).toMatch(/^PASS /)
  expect((await runOn(writeStep(404), 'run', '--markdown')).err).toMatch(/^FAIL /)
  expect((await command(['run', 'api.yaml', '--markdown'], { files, isTerminal: true })).err).not.toContain('PASS')
})

test.each([
  ['a repeat', 'lag: 20ms..100ms\nduration: 1s', 'mitigation: fast-retry', []],
  ['a note about the file', 'lag: 20ms\nduration: 1s', 'mitigation: go', ['--lag', '1s', '--lag', '10ms', '--strict']],
])('--twice accepts a run with %s', async (_, keys, client, flags) => {
  const text = writeLogins(keys, `arrival: { rate: 5/s }, ${client}`)
  const { code, out } = await runOn(text, 'run', '--twice', ...flags)
  expect([code, flatten(out)]).toEqual([0, expect.stringContaining('A second run was identical.')])
})

test('a result that is not deterministic has its own exit code', () => {
  const findings = [{ code: 'step-failed' }, { code: 'not-deterministic' }]
  expect(exitCodeOfResult({ verdict: 'fail', findings })).toBe(6)
  expect(exitCodeOfResult({ verdict: 'fail', findings: findings.slice(0, 1) })).toBe(1)
})
