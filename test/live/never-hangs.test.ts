/** Faults on a live cluster leave no request and no step waiting for something that never comes. */

import { parseScenario } from '@fourtwelve/scenario'
import { startCluster } from 'fourtwelve'
import { expect, onTestFinished, test } from 'vitest'
import { runLive } from '../../packages/fourtwelve/dist/run/live-run.js'
import { explainVerdict } from '../run-scenario.ts'

const HEALS = 60
const CLIENTS = 32

test('a request that is forwarded while its link heals is not lost in silence', async () => {
  const config = {
    election_timeout: '60s',
    max_request_duration: '20s',
    replication: { allow_forwarding_via_header: true },
  }
  const cluster = await startCluster({ standbys: 2, lag: '0ms', config })
  onTestFinished(() => cluster.stop())
  const statuses = new Set<number>()
  let heals = 0
  const read = async (): Promise<void> => {
    const headers = { 'X-Vault-Token': cluster.token, 'X-Vault-Forward': 'active-node' }
    while (heals < HEALS) {
      const response = await fetch(`${cluster.address('n1')}/v1/auth/token/lookup-self`, {
        headers,
        redirect: 'manual',
      })
      await response.text()
      statuses.add(response.status)
    }
  }
  const clients = Array.from({ length: CLIENTS }, read)
  for (; heals < HEALS; heals++) {
    await cluster.cut('n0->n1')
    await cluster.heal('n0->n1')
  }
  await Promise.all(clients)
  // A lost request would end with 500 after max_request_duration.
  expect(statuses).toEqual(new Set([200, 307]))
})

test('wait_until: applied does not wait for a write that was rolled back', async () => {
  const steps = [
    { cut: 'n0->n1' },
    { cut: 'n0->n2' },
    { node: 'n0', post: 'auth/token/create', expect: 500 },
    { kill: 'n0' },
    { wait_until: 'active' },
    { wait_until: 'applied', node: 'n1' },
  ]
  const file = { topology: { standbys: 2 }, server: { election_timeout: '1s' }, steps }
  const parsed = parseScenario(JSON.stringify(file), { file: 'rolled-back.yaml' })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  expect(explainVerdict(await runLive(parsed.scenario))).toEqual(['pass'])
})
