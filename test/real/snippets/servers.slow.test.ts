/** Only Vault Enterprise has performance standbys, so these lines are parsed as HCL and given to a live cluster. */

import { SNIPPETS, writeWalWaitSnippet } from '@fourtwelve/comparison'
import type { JsonObject } from '@fourtwelve/protocol'
import { setTimeout } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { parseHcl } from '../../../packages/vault/sdk/dist/formats/hcl/parse-hcl.js'
import type { HclItem } from '../../../packages/vault/sdk/dist/formats/hcl/syntax.js'
import { send } from '../../kit/requests.ts'
import { holdStandby, logIn, RED, releaseStandby, SECRET, startSnippetCluster } from './cluster.ts'

const LONGER_THAN_DEFAULT_WAIT_MS = 3000

const convertItems = (items: readonly HclItem[]): JsonObject =>
  Object.fromEntries(
    items.map(({ keys, value }) => {
      if (value.kind === 'list') throw new Error('no line has a list')
      const name = keys.map((key) => key.name).join()
      if (value.kind === 'object') return [name, convertItems(value.items)]
      return [name, value.type === 'BOOL' ? value.value === 'true' : value.value]
    }),
  )

async function startWith(lines: string) {
  const parsed = parseHcl(lines)
  if (parsed.kind === 'error') throw new Error(parsed.error)
  const cluster = await startSnippetCluster({ config: convertItems(parsed.items) })
  await holdStandby(cluster)
  return cluster
}

test.concurrent.each([
  ['', 412, 'blue', 400, 473],
  [SNIPPETS.newTokenForwarding.text, 200, 'blue', 400, 473],
  [SNIPPETS.forwardingByHeader.text, 412, 'blue', 200, 473],
  [SNIPPETS.disablePerformanceStandby.text, 200, 'red', 400, 429],
])(
  'with `%s`, a new token gets %i, a read %s, X-Vault-Forward %i, and sys/health %i',
  async (lines, token, color, header, health) => {
    await using cluster = await startWith(lines)
    const standby = cluster.address('n1')
    await send(cluster.url, SECRET, { token: cluster.token, body: RED })
    expect((await send(standby, SECRET, { token: await logIn(cluster.url) })).status).toBe(token)
    expect((await send(standby, SECRET, { token: cluster.token })).data['data']).toEqual({ color })
    expect(
      (await send(standby, SECRET, { token: cluster.token, headers: { 'X-Vault-Forward': 'active-node' } })).status,
    ).toBe(header)
    expect((await send(standby, 'sys/health')).status).toBe(health)
  },
)

test.concurrent('by default, a login through a standby that lags returns a token that the standby lacks', async () => {
  await using cluster = await startWith('')
  const standby = cluster.address('n1')
  expect((await send(standby, SECRET, { token: await logIn(standby) })).status).toBe(412)
})

test.concurrent('with a longer wait, it returns when the standby has the token', async () => {
  await using cluster = await startWith(writeWalWaitSnippet('30s').text)
  const standby = cluster.address('n1')
  const read = logIn(standby).then((token) => send(standby, SECRET, { token }))
  await setTimeout(LONGER_THAN_DEFAULT_WAIT_MS)
  await releaseStandby(cluster)
  expect((await read).status).toBe(200)
})
