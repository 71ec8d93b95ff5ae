/** `serve` takes the root token of a new cluster from the variables of a dev server. */

import { expect, test } from 'vitest'
import { createFolder } from '../../../../../test/kit/folders.ts'
import { serve } from '../../../../../test/kit/serve.ts'
import { command } from '../../memory-io.ts'
import { tokenStatus } from '../../vault-calls.ts'

const BOTH = { VAULT_DEV_ROOT_TOKEN_ID: 'of-vault', BAO_DEV_ROOT_TOKEN_ID: 'of-bao' }
const SERVE = ['serve', '--port=0', '--standbys=0', '--json']

test.each([
  [['--dialect=openbao'], BOTH, 'of-bao'],
  [[], { ...BOTH, VAULT_DEV_ROOT_TOKEN_ID: '' }, 'of-bao'],
  [['--root-token=mine'], BOTH, 'mine'],
  [['--uninitialized'], BOTH, null],
])('with %j and %j, the root token is %s', async (flags, env, token) => {
  const { out } = await command([...SERVE, ...flags], { env })
  expect(JSON.parse(out).root_token).toBe(token)
})

test('an invalid token is ignored with a warning', async () => {
  const { out, err } = await command(SERVE, { env: { VAULT_DEV_ROOT_TOKEN_ID: 'a.b' } })
  expect(JSON.parse(out).root_token).toMatch(/^hvs\./)
  expect(err).toMatch(/warning: VAULT_DEV_ROOT_TOKEN_ID: .* without spaces or dots/)
})

test('a cluster from a data directory keeps its token', async () => {
  const directory = createFolder('fourtwelve-dev-')
  await command([...SERVE, '--data-dir', directory], { env: BOTH })
  const { ready, end } = await serve(
    { env: { VAULT_DEV_ROOT_TOKEN_ID: 'other' } },
    '--standbys=0',
    '--data-dir',
    directory,
  )
  expect(ready.root_token).toBeNull()
  expect(await tokenStatus(ready.vault_addr, 'of-vault')).toBe(200)
  expect(await tokenStatus(ready.vault_addr, 'other')).toBe(403)
  await end('SIGTERM')
})
