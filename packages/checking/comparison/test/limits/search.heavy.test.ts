/** Tests the parts of the search for a lag limit that the table of limits cannot show. */

import { findLagLimit, getUnchanged, prepareWorkload, rateOf } from '@fourtwelve/comparison'
import { describe, expect, it } from 'vitest'
import { findLimitOfOneJob } from '../../dist/lag-limits/lag-limit.js'
import { listSlowerVariants } from '../../dist/lag-limits/pauses.js'
import {
  client,
  HANDING_WRITE,
  listPauses,
  logInAs,
  MS,
  ofClients,
  ofJob,
  READ,
  reader,
  RENEW,
  S,
  WRITE,
  writer,
} from '../rules/small-inputs.ts'
import { jobs, load, run } from '../run-comparison.ts'

const readAfter = (pause) => ofJob([WRITE, { ...READ, pause }])

it.each([
  [2900 * MS, 2 * S, 2985 * MS],
  [3 * S, 3 * S, 3980 * MS],
  [99 * S, 45 * S, 30 * 86_400 * S],
])('a pause of %i µs gives a limit of %i µs, with a counterexample at the next lag', async (pause, limit, lag) => {
  expect(await findLagLimit(readAfter(pause), { run })).toMatchObject({ limit, counterexample: { lag } })
})

it('a stale read sets no limit if stale reads are allowed', async () => {
  expect(await findLagLimit(readAfter(S), { run, allowsStale: true })).toEqual({ limit: 'any' })
})

it.each([
  [S, 3 * S],
  [3 * S, 3 * S],
  [4 * S, 'any'],
])('the rough bound of a limit of %i µs is on the same side of what is enough', async (exact, bound) => {
  expect(await findLimitOfOneJob(readAfter(exact), { run }, (limit) => limit > 3 * S)).toBe(bound)
})

it('the limit of a flow with too many schedules is unknown', async () => {
  const found = await findLagLimit(ofJob(Array(70).fill({ ...WRITE, path: 'secret/data/${session}' })), { run })
  expect(found).toMatchObject({ isLimitUnknown: true, doubt: 'too-many-schedules' })
})

describe('the sample of a file', () => {
  it.each(['1/h', '10/s'])('keeps the constant rate %s, however long its lag needs', (rate) => {
    const file = jobs([], { client: { arrival: { rate } }, lag: { dist: 'lognormal', median: '1s', sigma: 1 } })
    const sample = load(file)
    expect(rateOf({ clients: sample.clients })).toBe(rateOf(sample))
    expect(sample.clients[0].flowsMax).toBeGreaterThanOrEqual(100)
    expect(getUnchanged(sample).clients).toEqual(load(file, { duration: '10s' }).clients)
  })

  it('lasts at most 750 s on a live cluster', () => {
    const file = load(jobs([], { client: { arrival: { rate: '1/min' } } }), { duration: '1h' })
    expect(prepareWorkload(file, [], undefined, true).scenario).toMatchObject({
      duration: 750 * S,
      clients: file.clients,
    })
  })

  it('is not made so long that its given data expires', () => {
    const flow = [{ post: 'auth/approle/login', token: 'none', body: { role_id: 'app', secret_id: 'id' } }]
    const findHours = (ttl) => {
      const requests = [
        { put: 'sys/auth/approle', body: { type: 'approle' } },
        { put: 'auth/approle/role/app', body: { role_id: 'app', secret_id_ttl: ttl } },
        { put: 'auth/approle/role/app/custom-secret-id', body: { secret_id: 'id' } },
      ]
      const file = jobs([], { client: { arrival: { rate: '1/h' }, flow }, duration: '2h', requests })
      return Math.round(load(file).duration / (3600 * S))
    }
    expect(['24h', '700h'].map(findHours)).toEqual([2, 150])
  })
})

describe('lists of pauses', () => {
  const pausing = (...longerPauses) => ({ ...READ, pause: S, longerPauses })

  it.each([
    ['give no slower job for a single pause', [READ], []],
    ['give a job for each longer pause, the slowest first', [pausing(0, S, 2 * S)], [[3 * S], [2 * S]]],
    [
      'give only the quickest job within each step of 250 ms',
      [pausing(0, 100 * MS, 400 * MS, 300 * MS, 450 * MS)],
      [[1300 * MS]],
    ],
    [
      'are read at the same position',
      [pausing(0, S), pausing(2 * S, 0)],
      [
        [S, 3 * S],
        [2 * S, S],
      ],
    ],
  ])('%s', (_, flow, pauses) => {
    const list = (...before) =>
      listSlowerVariants(ofJob([...before, ...flow])).map(({ clients }) => listPauses(clients[0]).slice(before.length))
    expect(list(logInAs('brief'), RENEW)).toEqual(pauses)
    // Without anything that expires, only the slowest job is needed.
    expect(list()).toEqual(pauses.slice(0, 1))
  })

  it('repeat the test only for the slower client and its readers', () => {
    const slow = writer([pausing(0, S), HANDING_WRITE])
    const [{ clients }] = listSlowerVariants(ofClients(client(), slow, reader()))
    expect(clients.map(({ name }) => name)).toEqual(['writer', 'reader'])
  })
})
