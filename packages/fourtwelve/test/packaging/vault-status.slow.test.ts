/** The image's commands `vault` and `bao`, on a live cluster and next to the real CLIs. */

import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { BAO } from '../../../../test/kit/real-servers.ts'
import { send } from '../../../../test/kit/requests.ts'
import { serve } from '../../../../test/kit/serve.ts'
import { lacks } from '../../../../test/kit/skip.ts'
import { folder, ROOT, run } from './packed-package.ts'

const runOurs = (line: string) => run(line, [`${ROOT}packages/fourtwelve/image/bin`])

/** The indexes rise between two calls. */
const maskIndexes = (out: string): string => out.replaceAll(/(?<=(?:index|wal)(?:":)? +)\d+/gi, '1')

const CLIS = [
  { name: 'vault', path: 'vault', variable: 'VAULT_ADDR', flags: ['--set', 'version=1.19.0+ent'] },
  { name: 'bao', path: BAO, variable: 'BAO_ADDR', flags: ['--dialect', 'openbao'] },
] as const

async function expectSameStatus(cli: (typeof CLIS)[number], address: string, code: number): Promise<void> {
  for (const [variables, flags, read] of [
    [`VAULT_ADDR=${address}/other BAO_ADDR=${address}/other ${cli.variable}=${address}/`, '', String],
    [`${cli.variable}=${address}/other`, `--address ${address} -format=json`, JSON.parse],
  ] as const) {
    const [ours, real] = await Promise.all([
      runOurs(`${variables} ${cli.name} status ${flags}`),
      run(`HOME=${folder} ${variables} ${cli.path} status ${flags}`),
    ])
    expect([ours.code, real.code], ours.out).toEqual([code, code])
    expect(read(maskIndexes(ours.out))).toEqual(read(maskIndexes(real.out)))
  }
}

describe('vault status', () => {
  for (const cli of CLIS)
    test.skipIf(lacks(cli.path, 'version'))(`has the output and the exit codes of the real ${cli.name}`, async () => {
      const { ready } = await serve({}, '--one-port', '--standbys', '1', '--uninitialized', ...cli.flags)
      const { n0, n1 } = ready.addresses
      await expectSameStatus(cli, n0, 2)
      const { keys } = (
        await send(n0, 'sys/init', {
          method: 'PUT',
          body: { secret_shares: 1, secret_threshold: 1 },
          redirect: 'manual',
        })
      ).body
      await expect.poll(async () => (await send(n1, 'sys/health')).status).toBe(503)
      await expectSameStatus(cli, n0, 2)
      for (const address of [n0, n1]) {
        await send(address, 'sys/unseal', { method: 'PUT', body: { key: keys[0] }, redirect: 'manual' })
        await expectSameStatus(cli, address, 0)
      }
    })

  test('asks its own cluster by default, verifies certificates, and fails when the server has ended', async () => {
    const file = join(folder, 'ready.json')
    const { ready, end } = await serve({}, '--standbys', '0', '--tls', '--ready-file', file)
    const status = `vault status -address=${ready.vault_addr}`
    expect((await runOurs(`FOURTWELVE_READY_FILE=${file} vault status`)).code).toBe(0)
    expect(await runOurs(status)).toEqual({ code: 1, out: expect.stringContaining('certificate') })
    expect((await runOurs(`${status} -tls-skip-verify`)).code).toBe(0)
    for (const prefix of ['BAO', 'VAULT'])
      expect(
        (await runOurs(`${prefix}_ADDR=${ready.vault_addr} ${prefix}_CACERT=${ready.ca_file} bao status`)).code,
      ).toBe(0)
    expect((await runOurs(`VAULT_CACERT=${ready.ca_file} ${status}`)).code).toBe(0)
    await end('SIGTERM')
    expect(await runOurs(status)).toEqual({ code: 1, out: expect.stringContaining('ECONNREFUSED') })
  })

  test.each([
    [503, 'no healthy node', '{"errors":["no healthy node"]}'],
    [200, 'no seal status', '{}'],
    [200, 'too long', ' '.repeat(100_000)],
  ])('fails for a %i: %s', async (status, message, body) => {
    const server = createServer((_, response) => response.writeHead(status).end(body)).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const ended = await runOurs(`vault status -address=http://127.0.0.1:${server.address().port}`)
    expect(ended).toEqual({ code: 1, out: expect.stringContaining(message) })
  })
})

test.each([
  ['kv get secret/app', 127, /not Vault's CLI[^]*"Replace a dev server"/],
  ['status', 1, /no cluster is ready/],
  ['status -help', 0, /^Usage/],
  ['status -address', 1, /-address has no value/],
  ['status -address=8200', 1, /"8200" is not a URL/],
  ['status -format=yaml', 1, /use table or json/],
  ['status now', 1, /"now" is not supported/],
])('vault %s exits with %i', async (words, code, message) => {
  expect(await runOurs(`FOURTWELVE_READY_FILE= vault ${words}`)).toEqual({ code, out: expect.stringMatching(message) })
})
