/**
 * Real clients: all operations work, and each client retries a 412 as expected. A client is skipped if its language is
 * not installed. Building them takes minutes.
 */

import type { TestCluster } from 'fourtwelve'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  ACTIVE,
  callsTo,
  carryOut,
  clusterForClients,
  OPERATIONS,
  STANDBY,
  tokensCreated,
} from './cluster-for-clients.ts'
import { build, BUILD_MS_MAX, CLIENTS, runClient, whyNot } from './clients.ts'
import { IS_LONG } from '../random-runs.ts'
import { shouldSkip } from '../skip.ts'

const POLL_MS = 20

/**
 * The statuses that a client gets for a new token, as a regular expression: if the standby never applies the token, and
 * if it does so after the first 412.
 */
const STATUSES: Readonly<Record<string, { readonly endless?: string; readonly short?: string }>> = {
  'hvac, default': { endless: '412' },
  'hvac, retry-recipe': { endless: '412 412 412 412' },
  'bao, the command line of OpenBao, default': { endless: '412' },
  // It retries a dozen times, with longer and longer delays.
  'bao, the command line of OpenBao, proxy': { short: '(412 )+200' },
  'github.com/hashicorp/vault/api, default': { endless: '412 412 412', short: '(412 )+200' },
  'github.com/hashicorp/vault/api, bare-config': { endless: '412' },
  'vault-java-driver (jopenlibs), default': { endless: '412' },
  'vault-java-driver (jopenlibs), with-retries': { endless: '412 412 412 412 412 412', short: '(412 )+200' },
  'vaultrs, default': { endless: '412' },
  'node-vault, default': { endless: '412' },
  'node-vault, retries': { short: '(412 )+200' },
  'hashi-vault-js, default': { endless: '412' },
  '@litehex/node-vault, default': { endless: '412' },
  'node-vault-client, default': { endless: '412' },
  // It logs in again for each attempt, so its token is always new.
  'node-vault-client, automatic-login': { endless: '412( 412)+' },
}

const clients = await Promise.all(CLIENTS.map(async (client) => ({ ...client, skipped: await whyNot(client) })))

let cluster: TestCluster
beforeAll(async () => {
  cluster = await clusterForClients()
})
afterAll(() => cluster.stop())

/** Holds back replication while a client runs, or only until it has received a 412. */
async function holdStandby<T>(isUntil412: boolean, run: () => Promise<T>): Promise<T> {
  await cluster.hold(STANDBY)
  const running = run()
  const ended = Promise.allSettled([running])
  while ((await Promise.race([ended, sleep(POLL_MS, null)])) === null)
    if (isUntil412 && (await cluster.history()).some((record) => record.kind === 'reply' && record.status === 412))
      break
  await cluster.release(STANDBY)
  return running
}

describe.each(clients)('$name', (client) => {
  describe.skipIf(shouldSkip(client.skipped))(`in ${client.language}`, () => {
    beforeAll(() => build(client), BUILD_MS_MAX)

    test.each([
      [ACTIVE, '0ms'],
      [STANDBY, '400ms'],
      ...(IS_LONG
        ? [
            [STANDBY, '0ms'],
            [ACTIVE, '400ms'],
          ]
        : []),
    ])('logs in, creates tokens, writes, reads, lists, renews and revokes on %s at a lag of %s', async (node, lag) => {
      const wish = { node, lag, CLIENT_TASK: 'everyday', CLIENT_SETTING: 'default' } as const
      const seen = await carryOut(cluster, wish, (task) => runClient(client, task))
      expect(seen.done.filter(({ ok }) => !ok)).toEqual([])
      expect(seen.done.map(({ op }) => op)).toEqual(OPERATIONS)
      expect(callsTo(seen, node).length).toBeGreaterThanOrEqual(OPERATIONS.length)
    })

    test.each(Object.keys(client.settings))('retries a 412 as often as expected, with setting %s', async (setting) => {
      const expected = STATUSES[`${client.name}, ${setting}`]
      if (expected === undefined) throw new Error(`add ${client.name}, ${setting} to STATUSES`)
      for (const [hold, statuses] of Object.entries(expected)) {
        const wish = { node: STANDBY, lag: '0ms', CLIENT_TASK: 'fresh-token', CLIENT_SETTING: setting } as const
        const seen = await carryOut(cluster, wish, (task) =>
          holdStandby(hold === 'short', () => runClient(client, task)),
        )
        const received = callsTo(seen, STANDBY).map(({ reply }) => reply?.status)
        expect(received.join(' ')).toMatch(new RegExp(`^${statuses}$`))
        expect(seen.done.at(-1)).toMatchObject({ op: 'read', ok: received.at(-1) === 200 })
        expect(tokensCreated(seen)).toBe(setting === 'automatic-login' ? received.length : 1)
      }
    })

    if ('automatic-login' in client.settings) {
      test('succeeds if standbys forward new tokens', async () => {
        const forwarding = await clusterForClients({ allow_forwarding_via_token: 'new_token' })
        try {
          const wish = {
            node: STANDBY,
            lag: '1s',
            CLIENT_TASK: 'fresh-token',
            CLIENT_SETTING: 'automatic-login',
          } as const
          const seen = await carryOut(forwarding, wish, (task) => runClient(client, task))
          expect(seen.done).toMatchObject([{ op: 'read', ok: true }])
          expect(tokensCreated(seen)).toBe(1)
        } finally {
          await forwarding.stop()
        }
      })
    }
  })
})
