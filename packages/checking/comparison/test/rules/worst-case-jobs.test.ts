/** Tests the routes and the timing of the jobs from which "safe up to" is computed. */

import { CLIENT_PRESETS, decide, listWaits } from '@fourtwelve/client'
import { withRetry } from '@fourtwelve/scenario'
import { sum } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { keepsIndex } from '../../dist/lag-limits/jobs-together.js'
import { countHarmedJobs } from '../../dist/lag-limits/limit-test.js'
import { mayOverlap } from '../../dist/lag-limits/one-job.js'
import { listSlowerVariants } from '../../dist/lag-limits/pauses.js'
import { followRoute, ON_ACTIVE, ON_STANDBY, restrictRoutes } from '../../dist/lag-limits/routes.js'
import { APART, isCopyOf, pinJob, planWorstCaseJobs, separate } from '../../dist/lag-limits/worst-case-jobs.js'
import {
  ACTIVE_ONLY,
  client,
  HANDING_WRITE,
  listNodes,
  listPauses,
  LOGIN,
  LOOP,
  MS,
  ofClients,
  ofJob,
  ON_N2,
  OPENBAO,
  perSecond,
  READ,
  READ_OTHER,
  READ_VERSION,
  reader,
  S,
  STICKY,
  WAITING_READ,
  workload,
  WRITE,
  writer,
} from './small-inputs.ts'

describe('a pinned job', () => {
  it.each([
    ['moves to a standby at the given request', {}, 1, 'n0 n1 n1'],
    ['stays on the node that its client names', ON_N2, 1, 'n2 n2 n2'],
    ['ignores that node if it is the ordinary job before the lag', ON_N2, 3, 'n0 n0 n0'],
    [
      'keeps the node of a request behind an active-only load balancer',
      { ...ACTIVE_ONLY, flow: [{ ...READ, node: 'n2' }] },
      1,
      'n2',
    ],
  ])('%s', (_, rest, movesAt, nodes) => {
    expect(listNodes(pinJob(workload(), client([READ, READ, READ], rest), movesAt))).toBe(nodes)
  })

  it('uses the active node of a cluster without standbys', () => {
    const topology = [
      { name: 'east', standbys: 1 },
      { name: 'west', standbys: 0 },
    ]
    const job = client([READ, { ...READ, cluster: 'west' }], { cluster: 'east' })
    expect(listNodes(pinJob({ topology }, job, 0))).toBe('east/n1 west/n0')
  })

  it.each([
    ['none', []],
    ['hvac-retry', [0, 200, 400]],
    ['vault-ruby-retry', [50, 50]],
    ['vault-ruby-retry-20', [50, 50, 100, 200, 400, 800, ...Array(14).fill(1000)]],
  ])('waits no longer between retries than %s must', (mitigation, waits) => {
    const { retry } = withRetry(CLIENT_PRESETS[mitigation], pinJob(workload(), client([READ], { mitigation }), 0).retry)
    expect(listWaits(retry).map(({ max }) => max / MS)).toEqual(waits)
  })

  it.each([
    [null, [S, 2 * S]],
    [1200 * MS, [S, 1200 * MS]],
    [100 * MS, [100 * MS, 100 * MS]],
  ])('takes the shortest waits of the Go client with a `max_wait` of %s', (maxWait, waits) => {
    const job = client([READ], { mitigation: 'go', retry: { max: null, min: null, maxWait } })
    const policy = withRetry(CLIENT_PRESETS.go, pinJob(workload(), job, 0).retry)
    expect([1, 2].map((number) => decide(policy, { number, elapsed: 0, status: 412 }, 0.9).after)).toEqual(waits)
  })
})

describe('a route', () => {
  const MIDDLE = { from: 1, until: 2 }

  it('sends only its own requests to the standby', () => {
    expect(listNodes(followRoute(workload(), client([READ, READ, READ]), MIDDLE))).toBe('n0 n1 n0')
  })

  it.each([
    ['random', MIDDLE],
    ['sticky', ON_STANDBY],
    ['node', ON_STANDBY],
    ['active-only', ON_ACTIVE],
  ])('must be possible with %s routing', (kind, route) => {
    expect(restrictRoutes({ routing: { kind } }, [MIDDLE])).toEqual([route])
  })
})

describe('a copy of a job', () => {
  it('has its own name, session and hand-overs', () => {
    expect(separate(client([WAITING_READ, HANDING_WRITE]), 2, false)).toMatchObject({
      name: 'job 2',
      sessionName: 'job.2',
      flow: [
        { after: 'done 2', handOver: undefined },
        { after: undefined, handOver: 'done 2' },
      ],
    })
  })

  it('keeps a session for which data is prepared', () => {
    expect(separate(client(), 2, true).sessionName).toBe('job')
  })

  it('is not confused with a client of a similar name', () => {
    expect(['job 12', 'job-2', 'job-2 1'].map((name) => isCopyOf(name, client()))).toEqual([true, false, false])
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
    expect(listSlowerVariants(ofJob(flow)).map(({ clients }) => listPauses(clients[0]))).toEqual(pauses)
  })

  it('repeat the test only for the slower client and its readers', () => {
    const slow = writer([pausing(0, S), HANDING_WRITE])
    const [{ clients }] = listSlowerVariants(ofClients(client(), slow, reader()))
    expect(clients.map(({ name }) => name)).toEqual(['writer', 'reader'])
  })
})

it.each([
  ['one session in a loop', false, [LOOP]],
  ['two sessions', true, [{ ...LOOP, sessions: 2 }]],
  ['two clients', true, [LOOP, LOOP]],
  ['a client with a rate', true, [{ ...perSecond(1), sessions: 1 }]],
])('the jobs of %s may overlap: %s', (_, expected, clients) => {
  expect(mayOverlap(clients)).toBe(expected)
})

it.each([
  ['go', 1, false],
  ['read-your-writes', null, false],
  ['read-your-writes', 1, true],
  ['proxy-retry', null, true],
])("a job with %s and sessions: %s can send an earlier job's index: %s", (mitigation, sessions, expected) => {
  expect(keepsIndex({ mitigation, sessions })).toBe(expected)
})

it('a missed write counts as harm unless stale reads are allowed', () => {
  const counts = { failed: 1, missedWrites: 2 }
  expect([countHarmedJobs(counts), countHarmedJobs(counts, true)]).toEqual([3, 1])
})

describe('the worst-case jobs', () => {
  const JOB_TIME = 5 * S
  const plan = (scenario, colliding = []) =>
    planWorstCaseJobs(scenario, { clients: scenario.clients.slice(-1), colliding: new Set(colliding) }, JOB_TIME, S)
  const listCopies = ({ clients }, of = 'job') => clients.filter(({ name }) => name.startsWith(`${of} `))
  const findLagStart = ({ lag }) => lag.default.spikes.every
  /** Returns when a job would send each request if responses took no time, counted from the start of the lag. */
  const timeRequests = (job, planned) =>
    job.flow.map((_, at) => sum(listPauses(job).slice(0, at + 1)) - findLagStart(planned))

  it('switch to the standby at each request, and again after a later write and at its read', () => {
    const [planned] = plan(ofJob([LOGIN, WRITE, READ_OTHER, READ]))
    const fromLogin = ['n1 n1 n1 n1', 'n0 n1 n1 n1', 'n0 n0 n1 n1', 'n0 n0 n0 n1']
    expect(listCopies(planned).map(listNodes)).toEqual([...fromLogin, 'n0 n0 n1 n1', 'n0 n0 n0 n1'])
    expect(listNodes(planned.clients[0])).toBe('n0 n0 n0 n0')
  })

  it.each([
    [STICKY, 'n1 n1'],
    [ON_N2, 'n2 n2'],
    [ACTIVE_ONLY, 'n0 n0'],
  ])('do not switch with %j', (routing, nodes) => {
    expect(listCopies(plan(ofJob([READ, READ], routing))[0]).map(listNodes)).toEqual([nodes])
  })

  it('send their write in turn from the start of the lag, whatever their pauses are', () => {
    const [planned] = plan(
      ofJob(
        [
          { ...LOGIN, pause: S },
          { ...WRITE, pause: 2 * S },
        ],
        STICKY,
      ),
    )
    const [fromLogin, fromWrite] = listCopies(planned).map((job) => timeRequests(job, planned))
    expect(findLagStart(planned)).toBe(JOB_TIME + 3 * APART)
    expect(fromLogin).toEqual([0, 2 * S])
    expect(fromWrite[0]).toBeLessThan(0)
    expect(fromWrite[1]).toBe(APART)
  })

  it('run alone, after the ordinary job has ended, if they collide', () => {
    const scenario = ofJob([READ, READ])
    const plans = plan(scenario, scenario.clients)
    expect(plans.map((planned) => listCopies(planned).length)).toEqual([0, 1, 1])
    expect(findLagStart(plans[1])).toBe(2 * JOB_TIME + 3 * APART)
  })

  it('run alone if they write a value that they need, but not if only another client writes it', () => {
    expect(plan(ofJob([READ_VERSION, WRITE]))).toHaveLength(3)
    expect(plan(ofClients(writer([WRITE]), client([READ_VERSION])))).toHaveLength(1)
  })

  it('lose the index of a shared OpenBao client', () => {
    const [copy] = listCopies(plan(ofJob([READ], { mitigation: 'bao-strong-shared' }, OPENBAO))[0])
    expect(copy).toMatchObject({ mitigation: 'go', flow: [{ inconsistent: ['fail'] }] })
  })

  it('of a reader each get a writer on the active node, which writes during the lag', () => {
    const [planned] = plan(ofClients(writer(), reader([LOGIN, WAITING_READ], [S, 2 * S])))
    const writers = listCopies(planned, 'writer')
    expect(listCopies(planned, 'reader').map(listNodes)).toEqual(['n1 n1', 'n0 n1', 'n0 n1', 'n0 n1'])
    expect(writers.map(listNodes)).toEqual(['n0', 'n0', 'n0', 'n0'])
    // In the first two cases, the lag begins at the reader's login, which is at least 1 s ahead of the write.
    expect(writers.flatMap((job) => timeRequests(job, planned))).toEqual([S, S + APART, 2 * APART, 3 * APART])
  })
})
