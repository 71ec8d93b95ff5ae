/** Tests redirects, broken connections and the coverage of a pass with real processes. */

import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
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

describe.concurrent('grade', () => {
  test.for(['vault', 'openbao'])('fails a write that ignores a 307 or a broken connection on %s', async (dialect) => {
    const flags = ['--dialect', dialect, '--only', 'lost-response,redirect']
    const { trials } = await grade(flags, program(`await send('new', { a: 'b' })`))
    expect(trials['lost-response']).toMatchObject({ result: 'fail', fix: { cause: 'no-retry' } })
    expect(trials['redirect']).toMatchObject({ result: 'fail', fix: { cause: 'redirect-not-followed' } })
  })

  test('fails a client that spins on a 500', async () => {
    const spinning = program(`while ((await send('app')).status !== 200);`)
    const { trials } = await grade(['--only', 'step-down'], spinning)
    expect(trials['step-down']).toMatchObject({ result: 'fail', fix: { cause: 'no-wait' } })
  })

  test('gives a read a 503 and a broken connection', async () => {
    const words = program(`if ((await send('app')).status !== 200) process.exit(1)`)
    const { results } = await grade(['--only', 'overload,lost-response'], words)
    expect(results).toEqual({ baseline: 'pass', overload: 'fail', 'lost-response': 'fail' })
  })

  test('does not expect a client to repeat a request that has used up its token', async () => {
    const words = program(`const body = '{"num_uses":1}'
      const create = () => fetch(process.env.VAULT_ADDR + '/v1/auth/token/create', { headers, method: 'POST', body })
      headers['X-Vault-Token'] = (await (await create().catch(create)).json()).auth.client_token
      if (!(await send('app').catch(() => send('app'))).ok) process.exit(1)`)
    const { code, trials } = await grade(['--only', 'lost-response'], words)
    expect([code, trials['lost-response']?.positions]).toMatchObject([
      0,
      [{ path: 'auth/token/create', result: 'pass' }],
    ])
  })

  test('fails a client if --always succeeds only without faults', async ({ onTestFinished }) => {
    const folder = createFolder('fourtwelve-grade-', onTestFinished)
    const file = join(folder, 'out')
    const words = program(`const { writeFileSync } = await import('node:fs')
      writeFileSync(${JSON.stringify(file)}, '')
      const first = await send('app')
      if (first.ok) writeFileSync(${JSON.stringify(file)}, await first.text())
      else await retry('app')`)
    const { trials } = await grade(['--only', 'step-down', '--always', `grep -q blue ${file}`], words)
    expect(trials['step-down']?.reason).toBe('--always failed after an error of GET secret/data/app.')
  })

  test('exits with 2 if a request could not be tested', async () => {
    const words = client({ steps: ['login', 'renewAside'], retries: 5 })
    const { code, report, trials } = await grade(['--only', 'step-down,own-write'], words)
    expect([code, report.result, report.incomplete]).toEqual([2, 'inconclusive', ['step-down']])
    expect([trials['step-down']?.coverage, trials['own-write']?.coverage]).toEqual(['partial', 'not-applicable'])
  })
})
