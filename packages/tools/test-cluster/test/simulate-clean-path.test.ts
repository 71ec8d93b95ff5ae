/** A program must repeat a redirected request at its normalized path. */

import { simulate } from '@fourtwelve/test-cluster/fixture'
import { expect, test } from 'vitest'

const write = (options, redirect = 'follow') =>
  simulate({ route: ['active'], ...options }, async ({ url, token, readCommitted }) => {
    const request = { method: 'POST', headers: { 'X-Vault-Token': token }, body: '{"data":{"color":"blue"}}', redirect }
    const send = async () => (await fetch(`${url}/v1/secret/data//app`, request)).text()
    await send().catch(send)
    return readCommitted('secret/data/app')
  })

test.each([[[]], [[{ fault: 'lost-response', request: 1 }]], [[{ fault: 'lost-response', request: 2 }]]])(
  'a write that follows the 307 for // is stored and passes, with the faults %j',
  async (faults) => {
    expect(await write({ dialect: 'openbao', faults })).toMatchObject({ data: { color: 'blue' } })
  },
)

test('a run fails if a write is lost at the redirect for //', async () => {
  await expect(write({ dialect: 'openbao' }, 'manual')).rejects.toThrow('got 307 and never succeeded')
  await expect(write({ dialect: 'vault' })).rejects.toThrow('got 301 and never succeeded')
})

test('a read that follows the 301 for // passes', () =>
  simulate({ route: ['active'] }, async ({ url, token }) => {
    const response = await fetch(`${url}/v1/auth/token//lookup-self`, { headers: { 'X-Vault-Token': token } })
    expect(await response.json()).toMatchObject({ data: { id: token } })
  }))

test("a run fails if the program ignores a standby's redirect", async () => {
  const run = simulate({ route: ['n1'] }, async ({ url, token }) => {
    const headers = { 'X-Vault-Token': token }
    await (await fetch(`${url}/v1/sys/storage/raft/snapshot`, { headers, redirect: 'manual' })).text()
  })
  await expect(run).rejects.toThrow('got 307 and never succeeded')
})
