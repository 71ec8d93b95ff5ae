/** `grade --strict`, its two trials, and the coverage of a pass. */

import { describe, expect, test } from 'vitest'
import { client, grade } from './run-grade.ts'

/** Returns the command of a program that can call `send`, which neither retries nor follows a redirect. */
const program = (code: string): readonly string[] => [
  process.execPath,
  '--input-type=module',
  '-e',
  `const headers = { 'X-Vault-Token': process.env.VAULT_TOKEN }
  const send = (path, data) => fetch(process.env.VAULT_ADDR + '/v1/secret/data/' + path,
    { headers, redirect: 'manual', ...(data && { method: 'POST', body: JSON.stringify({ data }) }) })
  const retry = async (path) => { while ((await send(path)).status >= 500) await new Promise((done) => setTimeout(done, 100)) }
  ${code}`,
]

describe.concurrent('grade', { timeout: 120_000 }, () => {
  test.for(['vault', 'openbao'])('fails a write that ignores a 307 or a broken connection on %s', async (dialect) => {
    const flags = ['--dialect', dialect, '--only', 'lost-response,redirect']
    const { trials } = await grade(flags, program(`await send('new', { a: 'b' })`))
    expect(trials['lost-response']).toMatchObject({ result: 'fail', fix: { cause: 'no-retry' } })
    expect(trials['redirect']).toMatchObject({ result: 'fail', fix: { cause: 'redirect-not-followed' } })
  })

  test('--strict fails a client that spins on a 500', async () => {
    const spinning = program(`while ((await send('app')).status !== 200);`)
    const { trials } = await grade(['--strict', '--only', 'step-down'], spinning)
    expect(trials['step-down']).toMatchObject({ result: 'fail', fix: { cause: 'no-wait' } })
  })

  test('--strict reaches a request that a partial trial leaves out', async () => {
    const words = program(`await retry('a'); if ((await send('b')).status !== 404) process.exit(1); await retry('c')`)
    const flags = ['--only', 'step-down', '--positions', '2']
    const untested = '1 of 3 requests were not tested: raise --positions.'
    expect((await grade(flags, words)).trials['step-down']).toMatchObject({ result: 'pass', untested })
    expect((await grade(['--strict', ...flags], words)).code).toBe(1)
  })

  test('--strict exits with 2 if a request could not be tested', async () => {
    const words = client({ steps: ['login', 'renewAside'], retries: 5 })
    const { code, report, trials } = await grade(['--strict', '--only', 'step-down,own-write'], words)
    expect([code, report.result, report.incomplete]).toEqual([2, 'inconclusive', ['step-down']])
    expect([trials['step-down']?.coverage, trials['own-write']?.coverage]).toEqual(['partial', 'not-applicable'])
  })
})
