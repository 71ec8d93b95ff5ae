/** The cluster that `fourtwelve exec` plans. It does not start, because the time of a real election varies. */

import { expect, test, vi } from 'vitest'
import { runWithCluster } from '../../../dist/commands/exec/run-with-cluster.js'
import { command } from '../../memory-io.ts'

vi.mock(import('@fourtwelve/live/spare-threads'))
vi.mock(import('../../../dist/commands/exec/run-with-cluster.js'), () => ({ runWithCluster: vi.fn(async () => 0) }))

test.each([
  ['standbys: 0', [], 'quick', 1_000_000],
  ['{ standbys: 0, election_timeout: 3s }', [], 'quick', 3_000_000],
  ['switches: { user_lockout: off }', [], 'quick', 1_000_000],
  ['switches: { failover: real }', [], 'real', 5_000_000],
  ['standbys: 0', ['--set', 'switches.failover=real'], 'real', 5_000_000],
  ['election_timeout: 2s', ['--set', 'switches.failover=real'], 'real', 2_000_000],
])('a failover is quick unless the user says otherwise: %s %j', async (config, flags, failover, election_timeout) => {
  await command(['exec', '--config', 'cluster.yaml', ...flags, '--', 'true'], { files: { 'cluster.yaml': config } })
  expect(vi.mocked(runWithCluster).mock.lastCall?.[1].served).toMatchObject({
    config: { election_timeout, switches: { failover } },
  })
})

test.each([
  ['{}', ['--lag', '5s'], 'worst-case'],
  ['{}', ['--set', 'lag=5s'], 'worst-case'],
  ['lag: 5s', [], 'worst-case'],
  ['lag: 5s', ['--balancer', 'plain'], 'plain'],
  ['lag: 5s', ['--lag', '0s'], undefined],
  ['lag: { default: 0s, links: { n0->n1: 5s } }', [], 'worst-case'],
  ['lag: { default: 0s, links: { n0->n1: 5s } }', ['--lag', '0s'], undefined],
  ['{}', ['--lag', '0s', '--set', 'lag.links.n0->n1=5s'], 'worst-case'],
  ['{}', [], undefined],
])('with %s and %j, the load balancer is %s', async (config, flags, mode) => {
  await command(['exec', '--config', 'cluster.yaml', ...flags, '--', 'true'], { files: { 'cluster.yaml': config } })
  expect(vi.mocked(runWithCluster).mock.lastCall?.[1].listening.balancer?.mode).toBe(mode)
})
