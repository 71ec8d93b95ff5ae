/** The 474 of `sys/health` on a live cluster (docs/vault/system.md#cut-off). */

import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { serve } from '../../../../test/kit/serve.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'

/** With this election timeout, a cut-off node stays a performance standby, so only its 474 can fail a health check. */
const FLAGS = ['--set', 'version=1.19.0+ent', '--set', 'election_timeout=20s', '--balancer', 'perfstandbyok']

async function askHealth(address: string) {
  const response = await send(address, 'sys/health?standbyok=true&perfstandbyok=true')
  return [response.status, response.body.ha_connection_healthy]
}

test.skipIf(lacksOnWindows('signals'))(
  'a stall causes no 474, but a cut does, and the load balancer then leaves the standby out',
  async () => {
    const { ready, child: server } = await serve({}, ...FLAGS)
    const { n1, n2 } = ready.addresses
    server.kill('SIGSTOP')
    await sleep(11_000)
    // These requests already wait when the nodes continue, so no heartbeat can make up for the stall before them.
    const asked = Promise.all([n1, n2].map(askHealth))
    await sleep(100)
    server.kill('SIGCONT')
    expect((await asked).flat()).toEqual([200, true, 200, true])

    const headers = { 'Content-Type': 'application/json' }
    const cut = await send(ready.control, '/cut', { body: '{"link":"n0->n1"}', headers })
    expect(cut.ok).toBe(true)
    await expect.poll(() => askHealth(n1)).toEqual([474, false])
    const askInTurn = () => Promise.all([1, 2, 3].map(async () => (await askHealth(ready.vault_addr))[0]))
    await expect.poll(askInTurn).toEqual([200, 200, 200])
  },
)
