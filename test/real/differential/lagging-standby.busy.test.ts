/**
 * Sends the random requests of every area through a lagging standby of a simulation, with waits of hours and days.
 * `simulate` fails if an invariant is violated, and would then fail a user's correct client too.
 */

import * as fc from 'fast-check'
import { simulate, type SimulatedCluster, type SimulateOptions } from 'fourtwelve'
import { expect, test } from 'vitest'
import { leaveRowsToLong } from '../../kit/long-tests.ts'
import { FIRST_SEED, runs } from '../../kit/random-runs.ts'
import { AREAS } from './areas/all-areas.ts'
import { step as createStep, type Area } from './areas/area.ts'
import { runName } from './normalize.ts'
import { fillRequest, stepText, textAt, type Sequence } from './sequence.ts'
import { drawSequences, drawTour } from './sequences.ts'
import { connect } from './server.ts'

const CLUSTERS: Record<string, SimulateOptions> = {
  Vault: { route: ['n1'], lag: '300ms' },
  OpenBao: { route: ['n1'], lag: '300ms', dialect: 'openbao' },
  'a secondary': { route: ['west/n1'], lag: '300ms', clusters: 2 },
}
const WAITS = fc.constantFrom('0s', '0s', '0s', '1s', '1s', '1s', '2h', '3d')
/** Most things that can expire or become due have done so after this time. */
const MONTH = '33d'

/** Sends a sequence, and repeats its reads a month later. Returns how many requests have succeeded. */
async function sendSequence({ url, token, sleep }: SimulatedCluster, sequence: Sequence, seed: number) {
  const connection = connect(url, async () => {})
  const given = {
    run: runName(1),
    root: token,
    address: url,
    peer: 'peer.invalid:1',
    unknown: 's.0123456789abcdefghijklmn',
  }
  const saved = new Map(Object.entries(given))
  const steps = [...sequence, ...sequence.filter(({ request }) => ['GET', 'LIST'].includes(request.method))]
  const waits = fc.sample(fc.noBias(WAITS), { seed, numRuns: steps.length })
  let successes = 0
  for (const [at, step] of steps.entries()) {
    await sleep(at === sequence.length ? MONTH : waits[at])
    const request = fillRequest(step.request, saved)
    if (request === null) continue
    const { status, body } = await connection.send(request)
    if (status < 300) successes++
    for (const [name, place] of Object.entries(step.save ?? {})) {
      const value = textAt(body, place)
      if (value !== null) saved.set(name, value)
    }
  }
  await connection.stop()
  return successes
}

/** The comparison with Vault cannot wait for a rotation, so the keys of its area have no period. */
function addRotation(area: Area): Area {
  if (area.name !== 'transit') return area
  const key = '${run}-transit/keys/signer'
  const steps = [createStep('POST', `${key}/config`, { auto_rotate_period: '1h' }), createStep('GET', key)]
  return { ...area, opening: [...area.opening, ...steps] }
}

const listRows = (cluster: string) => AREAS.map((area) => [cluster, area.name, area] as const)
const ROWS = [...listRows('Vault'), ...leaveRowsToLong(['OpenBao', 'a secondary'].flatMap(listRows))]

test.each(ROWS)('on %s, the requests of %s violate no invariant', async (cluster, _, area) => {
  const sequences = drawSequences([addRotation(area)], FIRST_SEED)
  const count = drawTour(area, FIRST_SEED).length + runs(2)
  let successes = 0
  for (let seed = FIRST_SEED; seed < FIRST_SEED + count; seed++) {
    const sequence: Sequence = sequences.next().value
    const options = { ...CLUSTERS[cluster], seed, allow: ['failed-requests'], limits: { time: '365d' } } as const
    successes += await simulate(options, (simulated) => sendSequence(simulated, sequence, seed)).catch((error) => {
      throw new Error(`${error.message}\nThe sequence:\n${sequence.map(stepText).join('\n')}`)
    })
  }
  expect(successes).toBeGreaterThan(0)
})
