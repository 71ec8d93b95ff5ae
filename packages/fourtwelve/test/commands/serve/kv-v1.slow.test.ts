/** `fourtwelve serve --kv-v1` has the mount of `vault server -dev-kv-v1`. */

import { expect, test } from 'vitest'
import { send } from '../../../../../test/kit/requests.ts'
import { serve } from '../../../../../test/kit/serve.ts'

test('every node starts with version 1 and its given secrets, also after a reset', async () => {
  const given = 'given.secrets={ secret/app: { color: blue } }'
  const { ready } = await serve({}, '--kv-v1', '--root-token', 'root', '--lag', '1m', '--set', given)
  const expectVersionOne = async (): Promise<void> => {
    for (const address of Object.values(ready.addresses)) {
      const read = async (path: string) => (await send(address, path, { token: 'root', redirect: 'manual' })).body.data
      expect(await read('sys/mounts/secret')).toMatchObject({ options: { version: '1' } })
      expect(await read('secret/app')).toEqual({ color: 'blue' })
    }
  }
  await expectVersionOne()
  const reset = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{}' }
  expect((await send(ready.control, '/reset', reset)).status).toBe(200)
  await expectVersionOne()
})

test('--uninitialized is refused', async () => {
  await expect(serve({}, '--kv-v1', '--uninitialized')).rejects.toThrow(/exited with 4: .*without secret\//)
})
