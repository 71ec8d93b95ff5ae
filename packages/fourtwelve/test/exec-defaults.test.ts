/** The cluster that `fourtwelve exec` plans. It does not start, because the time of a real election varies. */

import { expect, test, vi } from 'vitest'
import { runWithCluster } from '../dist/exec/run-with-cluster.js'
import { command } from './memory-io.ts'

vi.mock(import('@fourtwelve/live/spare-threads'))
vi.mock(import('../dist/exec/run-with-cluster.js'), () => ({ runWithCluster: vi.fn(async () => 0) }))

test.each([
  ['standbys: 0', 1_000_000],
  ['{ standbys: 0, election_timeout: 3s }', 3_000_000],
])('a short election timeout applies unless the configuration has one: %s', async (config, micros) => {
  await command(['exec', '--config', 'cluster.yaml', '--', 'true'], { files: { 'cluster.yaml': config } })
  expect(vi.mocked(runWithCluster).mock.lastCall?.[1].served).toMatchObject({ config: { election_timeout: micros } })
})
