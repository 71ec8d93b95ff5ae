/** `fourtwelve exec` with real processes. */

import { execFileSync, spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { BIN, startIn } from './start-process.ts'

const exec = (...argv: readonly string[]): ReturnType<ReturnType<typeof startIn>> => startIn('.')('exec', ...argv)
const script = (text: string): readonly string[] => ['--', process.execPath, '--input-type=module', '-e', text]

test('runs a command with the address and token of a cluster, and ends with its code', () => {
  const { code, out, err } = exec(
    '--lag',
    '1m',
    ...script(`
      const { VAULT_ADDR, VAULT_TOKEN, FOURTWELVE_STANDBYS, FOURTWELVE_CONTROL, FOURTWELVE_READY_FILE } = process.env
      const created = await fetch(VAULT_ADDR + '/v1/auth/token/create', {
        method: 'POST', headers: { 'X-Vault-Token': VAULT_TOKEN }, body: '{"policies":["default"]}',
      })
      const token = (await created.json()).auth.client_token
      for (const address of [VAULT_ADDR, ...FOURTWELVE_STANDBYS.split(',')])
        console.log((await fetch(address + '/v1/auth/token/lookup-self', { headers: { 'X-Vault-Token': token } })).status)
      console.log((await fetch(FOURTWELVE_CONTROL + '/status')).status)
      console.log(FOURTWELVE_READY_FILE)
      process.exit(7)`),
  )
  const [readyFile = '', ...statuses] = out.trim().split('\n').toReversed()
  expect([code, err, statuses]).toEqual([7, '', ['200', '412', '412', '200']])
  expect(existsSync(readyFile)).toBe(false)
})

test('lets fourtwelve ctl find the cluster, whose token stays the same after a reset', () => {
  const { code, out } = exec('--standbys', '0', '--', process.execPath, BIN, 'ctl', 'reset', '--json')
  expect([code, JSON.parse(out)]).toMatchObject([0, { root_token: 'root' }])
})

test('passes a signal on, and ends with the code of the command', async () => {
  const text = `process.on('SIGTERM', () => process.exit(9)); setInterval(() => undefined, 1000); console.log('runs')`
  const child = spawn(process.execPath, [BIN, 'exec', '--standbys', '0', ...script(text)], { stdio: 'pipe' })
  child.stdout.once('data', () => child.kill('SIGTERM'))
  expect(await new Promise((done) => child.once('exit', done))).toBe(9)
})

test('says what is wrong if the command cannot be started', () => {
  expect(exec('--standbys', '0', '--', 'no-such-command')).toEqual({
    code: 4,
    out: '',
    err: 'fourtwelve: no-such-command cannot be started: no such file or directory\n',
  })
})

test('does not pass on the namespace of another Vault', () => {
  const argv = [BIN, 'exec', '--standbys', '0', ...script('console.log(process.env.VAULT_NAMESPACE)')]
  expect(execFileSync(process.execPath, argv, { env: { VAULT_NAMESPACE: 'admin' }, encoding: 'utf8' })).toBe(
    'undefined\n',
  )
})
