/** Tests what a program needs if it runs for weeks: long waits, faults in late requests, and keys that become due. */

import { anyConditions, simulate, type SimulatedCluster } from '@fourtwelve/test-cluster/fixture'
import fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'

const DAY_MS = 86_400_000
const limits = { time: '41d' }

const get = ({ url, token }: SimulatedCluster, path: string): Promise<Response> =>
  fetch(`${url}/v1/${path}`, { headers: { 'X-Vault-Token': token } })

function watchWarnings(): () => string[] {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined)
  onTestFinished(() => warn.mockRestore())
  return () => warn.mock.calls.map(([text]) => String(text)).filter((text) => text.startsWith('simulate:'))
}

test.each([
  ['40d', 40 * DAY_MS],
  ['1s1us', 1_000.001],
  ['0s', 0],
])('sleep waits for exactly %s', (duration, time) =>
  simulate({ limits }, async (cluster) => {
    await cluster.sleep(duration)
    await get(cluster, 'sys/leader')
    expect(cluster.requests()[0].time).toBe(time)
  }),
)

test.each([
  [500, 'sleep(500): give a duration'],
  ['-1s', "sleep('-1s'): give a duration"],
  ['3w', 'unknown unit "w"'],
  ['42d', 'raise limits.time'],
])('sleep(%j) fails', async (duration, message) => {
  await expect(simulate({ limits }, ({ sleep }) => sleep(duration))).rejects.toThrow(message)
})

test('sleep must be awaited, inside its run', async () => {
  const program = async (cluster: SimulatedCluster) => {
    await get(cluster, 'sys/leader')
    void cluster.sleep('1s')
    return cluster
  }
  await expect(simulate({}, program)).rejects.toThrow('left a timer of 1000ms')
  const { sleep } = await simulate({ allow: ['timers'] }, program)
  await expect(sleep('1s')).rejects.toThrow('this run has ended')
})

test('a timer that overflows gets one warning, in a run that passes', async () => {
  const listWarnings = watchWarnings()
  const run = (ms: number) =>
    simulate({}, async (cluster) => {
      await get(cluster, 'sys/leader')
      await new Promise((done) => setTimeout(done, ms))
    })
  await run(1)
  const unused = simulate({}, () => new Promise((done) => setTimeout(done, 40 * DAY_MS)))
  await expect(unused).rejects.toThrow('sent no request')
  expect(listWarnings()).toEqual([])
  for (const days of [25, 40]) await run(days * DAY_MS)
  expect(listWarnings()).toEqual([expect.stringMatching(/covered 1ms of simulated time.*sleep\('40d'\)/)])
})

test.each([
  ['aaabab', 1, 2, [4]],
  ['abbbba', 2, 1, [6]],
  ['abbbba', 4, 2, [4]],
  ['abbbba', 1, 3, []],
  ['abcdefgfh', 8, 6, [9]],
  ['abcdefghg', 1, 7, [9]],
])('in reads of %s, a fault from request %i for kind %i reaches %j', (names, request, requestKind, expected) =>
  simulate({ faults: [{ fault: 'rate-limit', request, requestKind, for: '0s' }] }, async (cluster) => {
    for (const name of names) await get(cluster, `secret/data/${name}`)
    expect(cluster.requests().flatMap(({ status }, at) => (status === 429 ? [at + 1] : []))).toEqual(expected)
  }),
)

test('an invalid kind or bound is an error', async () => {
  const run = simulate({ faults: [{ fault: 'crash', request: 1, requestKind: 31 }] }, () => {})
  await expect(run).rejects.toThrow('faults.0.requestKind: must be an integer from 1 to 30')
  expect(() => anyConditions({ requests: 'every' })).toThrow("requests: must be an integer from 1 to 1000000, or 'all'")
})

test('a login after 1,500 renewals gets about as many faults as the first, and late renewals get some', () => {
  const drawn = fc.sample(anyConditions({ faults: ['crash'] }), { seed: 1, numRuns: 2_000 })
  const count = (kind: number, from: number, to: number): number =>
    drawn.filter(({ faults }) =>
      faults.some(({ request, requestKind }) => requestKind === kind && request >= from && request <= to),
    ).length
  expect(count(1, 2, 1_502) / count(1, 1, 1)).toBeGreaterThan(0.6)
  expect(count(2, 100, 1_501)).toBeGreaterThan(20)
})

test('a fault in a late request shrinks, and replays from JSON', async () => {
  const listWarnings = watchWarnings()
  const program = async (cluster: SimulatedCluster): Promise<void> => {
    for (const name of 'abbbbbbbbbbb') await get(cluster, `secret/data/${name}`)
    expect((await get(cluster, 'secret/data/a')).status).toBe(404)
  }
  const run = (conditions: object) => simulate({ ...conditions, allow: ['failed-requests'] }, program)
  const conditions = anyConditions({ lag: '0s..0s', outage: '0s..0s', faults: ['rate-limit'] })
  const { counterexample } = await fc.check(fc.asyncProperty(conditions, run), { seed: 1 })
  const [replayed] = JSON.parse(JSON.stringify(counterexample))
  expect(replayed).toEqual({
    lag: '0ms',
    route: [],
    faults: [{ fault: 'rate-limit', request: 2, requestKind: 1, for: '0ms' }],
  })
  await expect(run(replayed)).rejects.toThrow('From request 13, requests get a 429')
  expect(listWarnings()).toEqual([])
})

test.each([
  ['transit/keys/jwt', {}],
  ['transit/export/public-key/jwt', { dialect: 'openbao' }],
  ['transit/keys/jwt', { clusters: 2, route: ['west/n0'] }],
])('reads of %s rotate a due key once with %j, and readCommitted does not', (path, options) => {
  const requests = [
    { put: 'sys/mounts/transit', body: { type: 'transit' } },
    { put: 'transit/keys/jwt', body: { type: 'ed25519', auto_rotate_period: '24h' } },
  ]
  return simulate({ lag: '5s', given: { requests }, ...options }, async (cluster) => {
    const stored = cluster.readCommitted(path)
    await cluster.sleep('27h')
    expect(cluster.readCommitted(path)).toEqual(stored)
    for (const response of await Promise.all([get(cluster, path), get(cluster, path)])) {
      const { keys } = (await response.json()).data
      expect(Object.keys(keys)).toEqual(['1', '2'])
      expect(cluster.readCommitted(path).keys).toEqual(keys)
    }
  })
})
