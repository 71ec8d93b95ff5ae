/** The trials with `--dialect openbao`. */

import { describe, expect, test } from 'vitest'
import { sampleRows } from '../../../../test/kit/long-tests.ts'
import { client, grade } from './run-grade.ts'

const OPENBAO = ['--dialect', 'openbao']
const LAG_TRIALS = [...OPENBAO, '--only', 'new-token,long-lag,own-write']

describe.concurrent('on OpenBao, a client', () => {
  test('that sends the index and retries a 429 passes every trial', async () => {
    const { code, results, trials } = await grade(
      [...OPENBAO, '--positions', '4'],
      client({ retries: 6, waitMs: 200, sendsIndex: true }),
    )
    expect([code, new Set(Object.values(results)), 'overload' in results]).toEqual([0, new Set(['pass']), false])
    expect(trials['own-write']?.requests.map(({ status }) => status)).toEqual([200, 200, 429, 200])
  })

  const LOGINS = [
    ['not-exercised', ''],
    ['pass', `await fetch(url + path, { method: 'POST', body: '{"password":"pw"}' })`],
  ]
  test.for(sampleRows(2, LOGINS))('that logs in inline gets %s with partial coverage', async ([result, login]) => {
    const script = `const url = process.env.VAULT_ADDR + '/v1/', path = 'auth/userpass/login/ci'
      const password = Buffer.from('{"key":"password","value":"pw"}').toString('base64url')
      const headers = { 'X-Vault-Inline-Auth-Path': path, 'X-Vault-Inline-Auth-Parameter-P': password }
      if (!(await fetch(url + 'secret/data/app', { headers })).ok) process.exit(1)
      ${login}`
    const words = [process.execPath, '--input-type=module', '-e', script]
    const { code, trials } = await grade([...OPENBAO, '--only', 'bad-login'], words)
    const untested = 'Its inline logins are not tested, and can cause a lockout.'
    expect([code, trials['bad-login']]).toMatchObject([
      result === 'pass' ? 0 : 2,
      { result, coverage: 'partial', untested },
    ])
  })

  test('that lets standbys forward needs no retry', async () => {
    const { results } = await grade(LAG_TRIALS, client({ sendsIndex: true, inconsistent: 'forward-active-node' }))
    expect(results).toEqual({ baseline: 'pass', 'new-token': 'pass', 'long-lag': 'not-exercised', 'own-write': 'pass' })
  })

  test("that sends no index fails at the preflight of `bao kv` and at its own write, and gets OpenBao's lines", async () => {
    const words = client({ steps: ['login', 'preflight', 'write', 'read'] })
    const { results, trials, report } = await grade([...LAG_TRIALS, '--client', 'hvac'], words)
    expect(results).toMatchObject({ 'new-token': 'fail', 'long-lag': 'not-exercised', 'own-write': 'fail' })
    expect(trials['new-token']?.reason).toContain('403 of GET sys/internal/ui/mounts/secret/app')
    expect(trials['own-write']?.fix?.lines?.text).toContain('forward-active-node')
    expect(trials['new-token']?.fix?.advice).toContain('disable_standby_reads = true')
    expect(trials['own-write']?.repeat).toContain('--dialect openbao')
    const said = report.trials.map(({ reason, fix }) => `${reason} ${fix?.advice}`).join()
    expect(said).not.toMatch(/412|Proxy/)
  })
})
