/** What `compare` says of `active-only` after a step-down holds on a real OpenBao, and so do its cures. */

import { LINES } from '@fourtwelve/comparison'
import { expect, test } from 'vitest'
import { ask, BAO, startRealCluster } from '@fourtwelve/benchmark/servers/real-cluster'
import { lacks } from '../skip.ts'
import { FRESH_EVERYWHERE, readAfterStepDown, STALE_BEHIND_SERVICE } from './step-down.ts'

test.skipIf(lacks(BAO, 'version') || lacks('haproxy', '-v')).each([
  ['', STALE_BEHIND_SERVICE],
  [LINES.baoDisableStandbyReads.text, FRESH_EVERYWHERE],
])('kept connections to a real OpenBao with %j, after a step-down', { timeout: 180_000 }, async (hcl, expected) => {
  await using cluster = await startRealCluster(BAO, { delayable: true, hcl: () => hcl })
  const { active, addresses } = cluster
  await ask(active, 'POST', 'sys/mounts/secret', { type: 'kv', options: { version: '2' } })
  const nodes = { addresses, token: active.token, holdFirst: () => active.hold() }
  expect(await readAfterStepDown(nodes, LINES.baoActiveOnly)).toEqual(expected)
})
