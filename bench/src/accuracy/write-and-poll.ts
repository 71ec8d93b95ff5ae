/** Measures the lag of a standby by writing a value and reading it without a pause. It shares no code with `probe`. */

import type { Server } from '@fourtwelve/benchmark/measuring/load'
import { setTimeout as sleep } from 'node:timers/promises'

export interface Nodes {
  readonly active: Server
  readonly standby: Server
}

export const ROUNDS = 50
/** The pause between writes is longer than any commit timer, so that the cluster is idle again. */
const PAUSE_MS = 200
const PROBES_MAX = 300
const SHOWN_MS_MAX = 10_000

export async function write({ address, token }: Server, path: string, body: object): Promise<void> {
  const request = { method: 'POST', headers: { 'X-Vault-Token': token }, body: JSON.stringify(body) }
  const response = await fetch(`${address}/v1/${path}`, request)
  const text = await response.text()
  if (!response.ok) throw new Error(`POST ${address}/v1/${path} returned ${response.status}: ${text}`)
}

const read = async ({ address, token }: Server): Promise<string> =>
  (await fetch(`${address}/v1/plain/counter`, { headers: { 'X-Vault-Token': token } })).text()

/** Waits for a stale read, which proves that the standby serves reads itself. A new standby may still forward them. */
async function waitForStaleRead({ active, standby }: Nodes): Promise<void> {
  for (let probe = 0; probe < PROBES_MAX; probe++) {
    await write(active, 'plain/counter', { probe })
    if ((await read(standby)).includes(`"probe":${probe - 1}}`)) return
    await sleep(PAUSE_MS)
  }
  throw new Error(
    `${standby.address} was never stale in ${PROBES_MAX} reads: use an OpenBao whose standbys serve reads`,
  )
}

/** Mounts `plain/`, and waits until the standby serves reads from its own state. */
export async function prepareNodes(nodes: Nodes): Promise<void> {
  await write(nodes.active, 'sys/mounts/plain', { type: 'kv' })
  await waitForStaleRead(nodes)
}

/** Returns the milliseconds from the response to each write until the standby shows it, sorted. */
export async function measureDelays({ active, standby }: Nodes): Promise<readonly number[]> {
  const delays: number[] = []
  for (let round = 0; round < ROUNDS; round++) {
    await sleep(PAUSE_MS)
    await write(active, 'plain/counter', { round })
    const written = performance.now()
    while (!(await read(standby)).includes(`"round":${round}}`))
      if (performance.now() - written > SHOWN_MS_MAX)
        throw new Error(`${standby.address} does not show a write after ${SHOWN_MS_MAX} ms`)
    delays.push(performance.now() - written)
  }
  return delays.toSorted((a, b) => a - b)
}
