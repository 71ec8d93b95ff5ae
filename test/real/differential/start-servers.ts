/** Runs a real server and fourtwelve for the tests of a suite. */

import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll } from 'vitest'
import { startPeer } from './peer.ts'
import type { Servers } from './run-sequence.ts'
import type { Referee } from './referees.ts'
import { startFourtwelve, startReal } from './server.ts'

/** Returns a function that a test calls to get the running servers. */
export function useServers(referee: Referee): () => Servers {
  const started: { stop(): Promise<void> }[] = []
  let servers: Servers
  beforeAll(async () => {
    const [peer, real] = [await startPeer(), await startReal(referee)]
    started.push(peer, real)
    const ours = await startFourtwelve(referee, real.version)
    started.push(ours)
    // Some times are in whole seconds, so the first request waits for the next one.
    const startedAt = Math.ceil(Date.now() / 1_000) * 1_000
    await sleep(startedAt + 1 - Date.now())
    servers = { referee, peer: peer.host, real, ours, startedAt }
  })
  afterAll(() => Promise.all(started.map((server) => server.stop())))
  return () => servers
}
