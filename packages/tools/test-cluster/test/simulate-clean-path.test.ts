/** OpenBao's 307 to a normalized path is no failure, unlike a standby's 307 to the active node. */

import { simulate } from '@fourtwelve/test-cluster/fixture'
import { expect, test } from 'vitest'

test('a write to a path with // is stored, and the run passes', async () => {
  const stored = await simulate({ dialect: 'openbao', balancer: 'plain' }, async ({ url, token, readCommitted }) => {
    const request = { method: 'POST', headers: { 'X-Vault-Token': token }, body: '{"data":{"color":"blue"}}' }
    await (await fetch(`${url}/v1/secret/data//app`, request)).text()
    return readCommitted('secret/data/app')
  })
  expect(stored).toMatchObject({ data: { color: 'blue' } })
})

test("a run fails if the program ignores a standby's redirect", async () => {
  const run = simulate({ route: ['n1'] }, async ({ url, token }) => {
    const headers = { 'X-Vault-Token': token }
    await (await fetch(`${url}/v1/sys/storage/raft/snapshot`, { headers, redirect: 'manual' })).text()
  })
  await expect(run).rejects.toThrow('got 307 and never succeeded')
})
