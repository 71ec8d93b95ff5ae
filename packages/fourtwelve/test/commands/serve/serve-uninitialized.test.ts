/** `fourtwelve serve --uninitialized`: what `vault operator init` and `unseal` do to a new cluster. */

import { expect, test } from 'vitest'
import { send } from '../../../../../test/kit/requests.ts'
import { serve } from '../../../../../test/kit/serve.ts'

test('waits for sys/init; its nodes join, and are unsealed one by one', async () => {
  const { ready, end } = await serve({}, '--standbys', '1', '--uninitialized')
  expect(ready).toMatchObject({ root_token: null, unseal_key: null })
  const { n0 = '', n1 = '' } = ready.addresses
  const health = async (address: string): Promise<number> => (await send(address, 'sys/health')).status
  expect([await health(n0), await health(n1)]).toEqual([501, 501])
  const readConditions = async (): Promise<string[]> =>
    (await send(ready.control, '/status')).body.nodes.map(({ condition }) => condition)
  expect(await readConditions()).toEqual(['uninitialized', 'uninitialized'])

  const keys = { secret_shares: 1, secret_threshold: 1 }
  const { body } = await send(n0, 'sys/init', { method: 'PUT', body: keys, redirect: 'manual' })
  const {
    keys: [key],
    root_token: token,
  } = body as unknown as { keys: [string]; root_token: string }
  await expect.poll(() => health(n1)).toBe(503)
  for (const address of [n0, n1])
    await send(address, 'sys/unseal', { method: 'PUT', body: { key }, redirect: 'manual' })
  expect([await health(n0), await health(n1)]).toEqual([200, 473])
  expect((await send(n1, 'auth/token/lookup-self', { token, redirect: 'manual' })).status).toBe(200)

  const post = { method: 'POST', headers: { 'Content-Type': 'application/json' } }
  await send(ready.control, '/pause', { ...post, body: '{"node":"n1"}' })
  await send(ready.control, '/condition', { ...post, body: '{"node":"n1","condition":"sealed"}' })
  expect(await readConditions()).toEqual(['normal', 'sealed'])
  // On Windows, a process cannot handle SIGTERM, so it has no exit code.
  expect(await end('SIGTERM')).toBe(process.platform === 'win32' ? null : 0)
})
