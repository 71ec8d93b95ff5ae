/** Faults on a live cluster leave no request and no step waiting for something that never comes. */

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { linkId, nodeId } from '@fourtwelve/protocol'
import { parseScenario, parseServeConfig } from '@fourtwelve/scenario'
import { expect, onTestFinished, test } from 'vitest'
import { leaveToLong } from '../kit/long-tests.ts'
import { runLive } from '../../packages/fourtwelve/dist/runners/live-run.js'
import { serveCluster } from '../../packages/tools/test-cluster/dist/cluster/cluster.js'
import { raw } from '../../packages/runtimes/http/test/raw-client.ts'
import { explainVerdict } from '../kit/run-scenario.ts'

const REQUESTS = 2000

leaveToLong(() =>
  test('a request that is forwarded while its link heals is not lost in silence', async () => {
    const config = {
      lag: '0ms',
      election_timeout: '60s',
      max_request_duration: '20s',
      replication: { allow_forwarding_via_header: true },
    }
    const read = parseServeConfig(JSON.stringify(config), { file: 'heal.yaml' })
    if ('problems' in read) throw new Error(JSON.stringify(read.problems))
    const running = await serveCluster({
      served: read.cluster,
      host: '127.0.0.1',
      port: 0,
      controlPort: 0,
      balancer: null,
      tls: null,
      rootToken: 'root',
      storage: 'memory',
      data: null,
      hasDebugHeaders: false,
      keepsHistory: true,
      onNodeExit: (_, why) => expect.fail(why),
      onReset: () => undefined,
      onWarning: () => undefined,
    })
    onTestFinished(() => running.stop())
    const { cluster, addresses } = running
    const link = linkId(nodeId(0), nodeId(1))
    /** All at once, so that the node is busy with them whatever this thread does. */
    const post = (node: number, path: string): Socket => {
      const request = raw(`POST /v1/${path}`, { 'X-Vault-Token': 'root', 'X-Vault-Forward': 'active-node' })
      return connect(Number(new URL(addresses[nodeId(node)] ?? '').port), '127.0.0.1').end(request.repeat(REQUESTS))
    }
    await text(post(0, 'auth/token/create'))
    await cluster.cut(link, false)
    const forwarded = post(1, 'auth/token/lookup-self')
    await once(forwarded, 'readable')
    // n0 sends its long history first, so it heals later than n1.
    const [responses] = await Promise.all([text(forwarded), cluster.collectRecords(), cluster.heal(link)])
    // A lost request would end with an error after max_request_duration.
    expect(responses.match(/HTTP\/1.1 (200|307) /g)?.length).toBe(REQUESTS)
  }),
)

test('wait_until: applied does not wait for a write that was rolled back', async () => {
  const steps = [
    { cut: 'n0->n1' },
    { cut: 'n0->n2' },
    { node: 'n0', post: 'auth/token/create', expect: 500 },
    { kill: 'n0' },
    { wait_until: 'active' },
    { wait_until: 'applied', node: 'n1' },
  ]
  const file = { topology: { standbys: 2 }, server: { election_timeout: '1s', switches: { failover: 'quick' } }, steps }
  const parsed = parseScenario(JSON.stringify(file), { file: 'rolled-back.yaml' })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  expect(explainVerdict(await runLive(parsed.scenario))).toEqual(['pass'])
})

test('a run that ends before its last faults are injected raises no error afterwards', async () => {
  const restarts = Array.from({ length: 50 }, () => ({ restart: 'n1' }))
  const steps = [{ node: 'n0', post: 'auth/token/create', expect: 200 }, ...restarts]
  const parsed = parseScenario(JSON.stringify({ topology: { standbys: 2 }, steps }), { file: 'last-faults.yaml' })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  // Vitest fails the run if a promise of the stopped cluster is rejected.
  expect(explainVerdict(await runLive(parsed.scenario))).toEqual(['pass'])
})
