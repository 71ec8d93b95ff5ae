/** A node that is killed or stopped during large writes ends, and keeps what it has acknowledged. */

import { expect, test } from 'vitest'
import { createFolder } from '../kit/folders.ts'
import { send } from '../kit/requests.ts'
import { serve } from '../kit/serve.ts'
import { extendTimeout } from '../kit/timeouts.ts'
import { eventually, until } from '../kit/waiting.ts'
import { runs } from '../kit/random-runs.ts'

const CLIENTS = 16
const KILLS = runs(1)
const SECRET = { data: { text: 'x'.repeat(900_000) } }

/** Calls `end` while the clients write. Returns the names of the acknowledged secrets. */
async function interruptWrites(url: string, end: () => Promise<void>): Promise<readonly string[]> {
  const written: string[] = []
  const write = async (client: number): Promise<void> => {
    for (
      let nth = 0;
      (await send(url, `secret/data/${client}-${nth}`, { token: 'root', body: SECRET })).status === 200;
      nth++
    )
      written.push(`${client}-${nth}`)
  }
  const clients = Promise.allSettled(Array.from({ length: CLIENTS }, (_, client) => write(client)))
  await until(() => written.length >= CLIENTS)
  await end()
  await clients
  return written
}

test('every kill and a stop return', { timeout: extendTimeout(KILLS * 30_000) }, async () => {
  const flags = ['--standbys', '0', '--root-token', 'root', '--no-history']
  const { ready, end } = await serve({}, ...flags, '--data-dir', createFolder('fourtwelve-large-'))
  const control = async (verb: string, body: object): Promise<void> => {
    const response = await send(ready.control, `/${verb}`, { body })
    expect(response.status, response.text).toBe(200)
  }
  for (let kill = 0; kill < KILLS; kill++) {
    const written = await interruptWrites(ready.vault_addr, () => control('kill', { node: 'n0' }))
    await control('restart', { node: 'n0' })
    await eventually(async () => {
      const { data } = await send(ready.vault_addr, 'secret/metadata?list=true', { token: 'root' })
      expect(data['keys']).toEqual(expect.arrayContaining([...written]))
    })
    await control('reset', {})
    if (kill % 10 === 9) console.info(`${kill + 1} of ${KILLS} kills have returned`)
  }
  await interruptWrites(ready.vault_addr, async () => expect(await end('SIGTERM')).toBe(0))
})
