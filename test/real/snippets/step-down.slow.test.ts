/** What `compare` says of `active-only` after a step-down holds, and so do its cures. */

import { SNIPPETS } from '@fourtwelve/comparison'
import { expect, test } from 'vitest'
import { lacks } from '../../kit/skip.ts'
import { startSnippetCluster } from './cluster.ts'
import { FRESH_EVERYWHERE, readAfterStepDown, STALE_BEHIND_SERVICE } from './step-down.ts'

test.skipIf(lacks('haproxy', '-v')).each([
  ['vault', {}, SNIPPETS.activeOnly, STALE_BEHIND_SERVICE],
  ['vault', { disable_performance_standby: true }, SNIPPETS.activeOnly, FRESH_EVERYWHERE],
  ['openbao', {}, SNIPPETS.baoActiveOnly, STALE_BEHIND_SERVICE],
] as const)('kept connections to %s with %j, after a step-down', async (dialect, config, lines, expected) => {
  await using cluster = await startSnippetCluster({ standbys: 2, dialect, config })
  const addresses = ['n0', 'n1', 'n2'].map((node) => cluster.address(node))
  const nodes = { addresses, token: cluster.token, holdFirst: () => cluster.hold('n0') }
  expect(await readAfterStepDown(nodes, lines)).toEqual(expected)
})
