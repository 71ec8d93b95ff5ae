/**
 * Sends every operation of the differential test to a standby of a real OpenBao, and to one of a live cluster. Both
 * must forward the same requests, and answer the others themselves.
 */

import { startCluster } from 'fourtwelve'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { AREAS } from '../differential/areas/all-areas.ts'
import type { Area } from '../differential/areas/area.ts'
import { runName } from '../differential/normalize.ts'
import { startPeer } from '../differential/peer.ts'
import { fillRequest, stepText, textAt, type Saved, type Sequence, type Step } from '../differential/sequence.ts'
import { drawTour } from '../differential/sequences.ts'
import { BAO, startRealCluster } from '../../kit/real-servers.ts'
import { lacks } from '../../kit/skip.ts'
import { eventually } from '../../kit/waiting.ts'
import { createLiveTwin, createRealTwin } from './http-twin.ts'
import type { Reply, Twin } from './twin.ts'

const SEED = 7
const NAMES_NODES = { enable_response_header_raft_node_id: true }
/** The namespaces of the dialect follow Vault's rules, and the other two areas need headers or raw bodies. */
const COMPARED = AREAS.filter(({ name }) => !/namespaces|odd|inline/.test(name))
/** These requests would disturb the whole cluster. OpenBao enables audit devices only in its configuration. */
const LEFT_OUT = /seal|step-down|rekey|generate-|snapshot|revoke-self|sys\/(?:init|audit\/|quotas\/)|raft\/join/

interface Side {
  readonly twin: Twin
  readonly given: Readonly<Record<string, string>>
}

async function send(twin: Twin, to: 'active' | 'standby', { request, save = {} }: Step, saved: Saved) {
  const filled = fillRequest(request, saved)
  if (filled === null) return null
  const reply = await twin.send(to, { ...filled, wrapTtl: filled.headers?.['X-Vault-Wrap-TTL'] })
  for (const [name, place] of Object.entries(save)) {
    const value = textAt(reply.body, place)
    if (value !== null) saved.set(name, value)
  }
  return reply
}

/** Holds the standby when it has all earlier writes, and serves each new mount of KV version 2. */
async function holdCurrent(twin: Twin): Promise<void> {
  await twin.release()
  const listMounts = { method: 'GET', path: 'sys/mounts' }
  const { body, index } = await twin.send('active', listMounts)
  // A real standby can serve cached data after it has applied a write, so it must also accept the newest index.
  await eventually(async () => expect((await twin.send('standby', { ...listMounts, index: [index] })).status).toBe(200))
  for (const [mount, { options }] of Object.entries(body.data)) {
    if (options?.version !== '2') continue
    const read = () => twin.send('standby', { method: 'GET', path: `${mount}config` })
    await eventually(async () => expect((await read()).status).toBe(200))
  }
  await twin.hold()
}

/** Returns the reply to each step after the opening. A standby that lags has the mounts, but nothing in them. */
async function sendLeg({ twin, given }: Side, area: Area, leg: Sequence, lags: boolean, run: string) {
  const saved = new Map(Object.entries({ ...given, run }))
  const mounts = area.opening.findLastIndex(({ request }) => /^sys\/(?:mounts|auth)\//.test(request.path)) + 1
  const replies: (Reply | null)[] = []
  for (const [at, step] of leg.entries()) {
    const isOpening = at < area.opening.length
    const mayHaveWritten = at === area.opening.length || replies.at(-1)?.by === 'active'
    if (at === mounts || (!lags && mayHaveWritten)) await holdCurrent(twin)
    const isSent = !LEFT_OUT.test(step.request.path)
    const reply = isSent ? await send(twin, isOpening ? 'active' : 'standby', step, saved) : null
    replies.push(isOpening ? null : reply)
  }
  return replies
}

describe.skipIf(lacks(BAO, 'version'))('a standby of OpenBao and its twin forward the same requests', () => {
  const running: { stop(): Promise<void> }[] = []
  const keep = <T extends (typeof running)[number]>(server: T): T => (running.push(server), server)
  let sides: readonly Side[]
  let legs = 0

  beforeAll(async () => {
    const { host: peer } = keep(await startPeer())
    const real = keep(await startRealCluster(BAO, { delayable: true, server: () => NAMES_NODES }))
    const live = keep(await startCluster({ dialect: 'openbao', lag: '0ms', storage: 'memory', config: NAMES_NODES }))
    const shared = { peer, unknown: 's.0123456789abcdefghijklmn' }
    sides = [
      { twin: createRealTwin(real, 1), given: { ...shared, root: real.active.token, address: real.active.address } },
      { twin: createLiveTwin(live), given: { ...shared, root: live.token, address: live.address('n0') } },
    ]
    const body = { type: 'kv', options: { version: '2' } }
    await sides[0].twin.send('active', { method: 'POST', path: 'sys/mounts/secret', body })
  })
  afterAll(() => Promise.all(running.map((server) => server.stop())))

  const rows = COMPARED.flatMap((area) => [true, false].map((lags) => ({ name: area.name, lags, area })))
  test.each(rows)('$name, lagging: $lags', async ({ area, lags }) => {
    const differences: string[] = []
    for (const leg of drawTour(area, SEED)) {
      const run = runName(++legs)
      const [real, live] = await Promise.all(sides.map((side) => sendLeg(side, area, leg, lags, run)))
      for (const [at, theirs] of real.entries()) {
        const lacksPath = String(theirs?.body?.errors).includes('unsupported path')
        if (theirs !== null && live[at] !== null && !lacksPath && theirs.by !== live[at].by)
          differences.push(`${stepText(leg[at])}: OpenBao's ${theirs.by} returned ${theirs.status}`)
      }
    }
    expect(differences).toEqual([])
  })
})
