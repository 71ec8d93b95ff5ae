/** What `compare` says of `active-only` after a step-down holds on a real OpenBao, and so do its cures. */

import { SNIPPETS } from '@fourtwelve/comparison'
import { expect, test } from 'vitest'
import { ask, BAO, startRealCluster } from '../../kit/real-servers.ts'
import { send } from '../../kit/requests.ts'
import { eventually } from '../../kit/waiting.ts'
import { lacks } from '../../kit/skip.ts'
import { SECRET } from './cluster.ts'
import { FRESH_EVERYWHERE, readAfterStepDown, STALE_BEHIND_SERVICE } from './step-down.ts'

/** Waits until a node answers reads itself. After a step-down, OpenBao forwards them for up to about a second. */
const waitForOwnReads = ({ address, token }) =>
  eventually(async () => {
    const headers = { 'X-Vault-Token': token, 'X-Vault-No-Request-Forwarding': 'true' }
    expect((await send(address, SECRET, { headers, redirect: 'manual' })).status).toBe(200)
  })

test.skipIf(lacks(BAO, 'version') || lacks('haproxy', '-v')).each([
  ['', STALE_BEHIND_SERVICE],
  [SNIPPETS.baoDisableStandbyReads.text, FRESH_EVERYWHERE],
])('kept connections to a real OpenBao with %j, after a step-down', async (hcl, expected) => {
  await using cluster = await startRealCluster(BAO, { delayable: true, hcl: () => hcl })
  const { active, addresses } = cluster
  await ask(active, 'POST', 'sys/mounts/secret', { type: 'kv', options: { version: '2' } })
  const holdFirst = async () => {
    if (expected === STALE_BEHIND_SERVICE) await waitForOwnReads(active)
    active.hold()
  }
  const nodes = { addresses, token: active.token, holdFirst }
  expect(await readAfterStepDown(nodes, SNIPPETS.baoActiveOnly)).toEqual(expected)
})
