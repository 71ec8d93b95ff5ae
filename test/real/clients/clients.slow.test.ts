/**
 * Real clients: all their everyday operations work. A client is skipped if its language is not installed. Building them
 * takes minutes.
 */

import type { TestCluster } from 'fourtwelve'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { sampleRows } from '../../kit/long-tests.ts'
import { shouldSkip } from '../../kit/skip.ts'
import { build, CLIENTS, runEveryday, whyNot } from './clients.ts'
import { ACTIVE, clusterForClients, STANDBY } from './cluster-for-clients.ts'

const PATHS = [
  'auth/userpass/login/alice',
  'secret/data/app',
  'auth/token/create',
  'auth/token/lookup-self',
  'auth/token/renew-self',
  'auth/token/revoke-self',
]

const clients = await Promise.all(
  CLIENTS.filter(({ hasEveryday }) => hasEveryday).map(async (client) => ({
    ...client,
    skipped: await whyNot(client),
  })),
)

let cluster: TestCluster
beforeAll(async () => {
  cluster = await clusterForClients()
})
afterAll(() => cluster.stop())

describe.each(clients)('$name', (client) => {
  describe.skipIf(shouldSkip(client.skipped))(`in ${client.language}`, () => {
    beforeAll(() => build(client))

    test.each(
      sampleRows(4, [
        [STANDBY, '400ms'],
        [STANDBY, '0ms'],
        [ACTIVE, '400ms'],
        [ACTIVE, '0ms'],
      ]),
    )('logs in, creates tokens, writes, reads, lists, renews and revokes on %s at a lag of %s', async (node, lag) => {
      const token = await cluster.reset()
      await cluster.waitUntilApplied(STANDBY)
      await cluster.lag('all', lag)
      await runEveryday(client, { VAULT_ADDR: cluster.address(node), VAULT_TOKEN: token })
      const history = await cluster.history()
      const paths = history.flatMap((record) => (record.kind === 'call' && record.node === node ? [record.path] : []))
      expect(paths).toEqual(expect.arrayContaining(PATHS))
    })
  })
})
