import { MITIGATIONS } from '@fourtwelve/comparison'
import { expect, test } from 'vitest'
import { command } from '../../memory-io.ts'

const starter = (await command(['init'])).files.get('scenario.yaml') ?? ''
const run = (...flags: string[]) =>
  command(['run', 'a.yaml', ...flags], { files: { 'a.yaml': starter }, env: { COLUMNS: '80' } })

test('the starter is short, and a failure fits one screen with its requests', async () => {
  expect(starter.split('\n').length).toBeLessThanOrEqual(40)
  const { code, out } = await run('--lag', '5s')
  expect([code, out]).toEqual([3, expect.stringMatching(/GET secret\/data\/app +412[^]*\nFAIL .*\n(?: +\S.*\n)*$/)])
  expect(out.split('\n').length).toBeLessThanOrEqual(24)
  expect((await run('--lag', '5s', '--mitigation', 'new-token-forwarding')).code).toBe(0)
})

test.each(['vault', 'openbao'] as const)('run takes every mitigation of compare for %s', async (dialect) => {
  for (const { name } of MITIGATIONS[dialect]) {
    const { err } = await run('--dialect', dialect, '--set', 'duration=1s', '--mitigation', name, '--json')
    const warning = name === 'none' ? /keeps the\s+retries/ : /^$/
    // These two need a client that already waits, or a hand-over, and the starter has neither.
    expect(err, name).toMatch(['longer-wait', 'writers-index'].includes(name) ? /^$|does not apply/ : warning)
  }
})

test('an unknown mitigation gets a short error', async () => {
  const { code, err } = await run('--mitigation', 'go+bach')
  expect([code, err.length < 120, err]).toEqual([4, true, expect.stringContaining('did you mean "batch"')])
})

test('a job of the starter takes two round trips, even with batch tokens', async () => {
  expect(JSON.parse((await run('--mitigation', 'batch', '--json')).out).job_time_ms.p50).toBe(4)
})
