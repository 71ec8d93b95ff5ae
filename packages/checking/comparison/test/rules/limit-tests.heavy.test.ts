/**
 * Tests the extra simulations in which `compare` looks for a failure below the lag that it would call safe
 * (docs/reference/verdicts.md#how-safe-up-to-is-computed).
 */

import { constantLag } from '@fourtwelve/runtime-contract'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { describe, expect, it } from 'vitest'
import { needsAccessChange } from '../../dist/lag-limits/access-changes.js'
import { listAddedWaits, listLongWaits } from '../../dist/lag-limits/added-waits.js'
import { findDependencies, findSharedReads } from '../../dist/lag-limits/dependencies.js'
import { listInterruptions } from '../../dist/lag-limits/interrupted-jobs.js'
import { findRenewedTtl, listTestsTogether, mayRenewTooLate, planJobs } from '../../dist/lag-limits/jobs-together.js'
import { findLagLimit, findLimitOfOneJob } from '../../dist/lag-limits/lag-limit.js'
import { listLearnedIndexes } from '../../dist/lag-limits/learned-index.js'
import { createOneJobCheck } from '../../dist/lag-limits/one-job.js'
import { listOutageTests, mayRetryOnStoppedNode } from '../../dist/lag-limits/outage-jobs.js'
import { followRoute, listRoutes, ON_ACTIVE } from '../../dist/lag-limits/routes.js'
import { turnStepsIntoClient } from '../../dist/lag-limits/single-writes.js'
import { listUndoneWrites } from '../../dist/lag-limits/undone-writes.js'
import { APART, listPrepared } from '../../dist/lag-limits/worst-case-jobs.js'
import { dryRun } from '../../dist/measuring/dry-run.js'
import {
  ACTIVE_ONLY,
  client,
  CUT,
  faultStep,
  HANDING_WRITE,
  HOLD,
  KILL,
  listNodes,
  listPauses,
  LOGIN,
  logInAs,
  LOOP,
  MS,
  ofClients,
  ofJob,
  ON_N2,
  ONCE,
  OPENBAO,
  perSecond,
  READ,
  READ_MISSING,
  READ_OTHER,
  READ_VERSION,
  reader,
  RENEW,
  repeated,
  requestStep,
  S,
  STICKY,
  timed,
  totals,
  WAITING_READ,
  waitStep,
  withSituation,
  withStandbys,
  workload,
  WRITE,
  writer,
} from './small-inputs.ts'

/** Calls a rule for the first client of a scenario. */
const forFirst = (rule, scenario) => rule(scenario, scenario.clients[0])
const findClient = ({ clients }, name) => clients.find((one) => one.name === name)
const listRoutesOf = (tests, name = 'job') => tests.map(({ plan }) => listNodes(findClient(plan(S), name)))
const BRIEF_LOGIN = logInAs('brief')
const OWN_READ = { ...READ, token: RENEW.token }
const DELETE = { ...READ, method: 'DELETE' }
const OTHER_WRITER = writer([WRITE])

describe('dependencies', () => {
  it.each([
    ['a read of the written path', [WRITE, READ], [{ write: 0, read: 1 }]],
    ['a read of the same storage key', [WRITE, { ...READ, path: 'secret/metadata/db' }], [{ write: 0, read: 1 }]],
    ['a read that must find nothing', [DELETE, { ...READ_MISSING, path: READ.path }], [{ write: 0, read: 1 }]],
    ['no read before the write', [READ, READ, WRITE], []],
    ['no read of another secret', [WRITE, READ_OTHER], []],
    ['no second write', [WRITE, WRITE], []],
    ['no use of a new token', [LOGIN, { ...READ, path: 'auth/token/lookup-self', token: RENEW.token }], []],
  ])('within a job include %s', (_, flow, own) => {
    expect(findDependencies(ofJob(flow))).toEqual([{ own, handed: [] }])
  })

  it('between jobs include only writes up to the hand-over, and reads from the wait on', () => {
    const [, { handed }] = findDependencies(ofClients(writer([HANDING_WRITE, WRITE]), reader([READ, WAITING_READ])))
    expect(handed).toEqual([{ writer: 0, write: 0, read: 1, isByValue: false }])
  })

  it('distinguish a handed token from the data that is read with it', () => {
    const scenario = ofClients(
      writer([WRITE, { ...LOGIN, handOver: 'done' }]),
      reader([{ ...WAITING_READ, token: RENEW.token }]),
    )
    expect(findDependencies(scenario)[1].handed).toEqual([
      { writer: 0, write: 0, read: 0, isByValue: false },
      { writer: 0, write: 1, read: 0, isByValue: true },
    ])
  })

  it('follow a chain of hand-overs', () => {
    const relay = { ...reader([{ ...WRITE, path: READ_OTHER.path, after: 'done', handOver: 'next' }]), name: 'relay' }
    const [{ handed }] = findDependencies(ofClients(reader([{ ...READ, after: 'next' }]), relay, writer()))
    expect(handed).toEqual([{ writer: 1, write: 0, read: 0, isByValue: false }])
  })

  it("include a writer's policy only if the reader is refused without it", () => {
    const grant = {
      ...HANDING_WRITE,
      path: 'sys/policies/acl/ci',
      body: { policy: 'path "*" { capabilities = ["read", "delete"] }' },
    }
    const needsGrant = (request) => {
      const clients = [reader([LOGIN, { ...request, token: RENEW.token, after: 'done' }]), writer([grant])]
      return needsAccessChange(workload({ clients }), clients[0], [clients[1]])
    }
    expect([DELETE, READ].map(needsGrant)).toEqual([true, false])
  })

  it('take a write below sys/ in a namespace for a change of access, but no secret with such a name', () => {
    const { given } = workload()
    const requests = [{ path: 'sys/namespaces/team', body: {} }]
    const needsWrite = (write, request) => {
      const clients = [reader([{ ...WRITE, ...request, after: 'done' }]), writer([{ ...HANDING_WRITE, ...write }])]
      return needsAccessChange(workload({ clients, given: { ...given, requests } }), clients[0], [clients[1]])
    }
    expect(needsWrite({ path: 'team/sys/mounts/kv', body: { type: 'kv' } }, { path: 'team/kv/app' })).toBe(true)
    expect(needsWrite({ path: 'secret/data/identity/db' }, { ...READ, path: 'secret/data/identity/db' })).toBe(false)
  })
})

describe('a shared read', () => {
  const expecting = (body) => ({ ...READ, expect: { ...READ_MISSING.expect, status: [200], body } })

  it.each([
    ['cannot fail a job that accepts any value', READ, WRITE, false],
    ['cannot fail a job that checks only the status', expecting([]), WRITE, false],
    ['can fail a job that checks the body', expecting([{ path: ['data'], is: 'present' }]), WRITE, true],
    ['can fail a job that saves a value', READ_VERSION, WRITE, true],
    ['can fail a job if the writer deletes', READ, DELETE, true],
  ])('%s', (_, read, write, canFailJob) => {
    expect(forFirst(findSharedReads, ofClients(client([read]), writer([write])))).toMatchObject([{ canFailJob }])
  })

  it("of a session's own path exists only if the session runs several jobs", () => {
    const flow = [WRITE, READ].map((request) => ({ ...request, path: 'secret/data/${session}' }))
    expect([null, 1].map((sessions) => forFirst(findSharedReads, ofJob(flow, { sessions })).length)).toEqual([0, 1])
  })
})

it('a client keeps its session name only if its jobs fail under another', () => {
  const path = 'secret/data/${session}'
  const scenario = ofClients(client([{ ...READ, path }], { name: 'db', sessions: 1 }), writer([{ ...WRITE, path }]))
  expect([...listPrepared(scenario)]).toEqual(['db'])
})

it('routes switch in both directions, but not between two plain reads, and single out a shared read', () => {
  const scenario = ofJob([READ_VERSION, READ, READ, WRITE])
  const [job] = scenario.clients
  const routes = listRoutes(scenario, job, [2]).map((route) => listNodes(followRoute(scenario, job, route)))
  expect(routes).toEqual(['n1 n1 n1 n1', 'n0 n1 n1 n1', 'n0 n0 n0 n1', 'n1 n0 n0 n0', 'n1 n1 n1 n0', 'n0 n0 n1 n0'])
})

describe('jobs in a row', () => {
  const sticky = (flow, rest) => client(flow, { ...STICKY, ...rest })
  const PROXY = { mitigation: 'proxy-retry' }

  it.each([
    ['are not needed for independent jobs', [sticky([LOGIN, WRITE, READ])], {}],
    ['test a first login', [sticky([logInAs('new')])], { 'first-login': 3 }],
    ['test a short token', [sticky([BRIEF_LOGIN, OWN_READ])], { timing: 3 }],
    ["test another client's data", [sticky([READ]), OTHER_WRITER], { 'shared-data': 3 }],
    ['test a value that the previous job has changed', [sticky([READ_VERSION, WRITE])], { 'shared-data': 3 }],
    [
      'test a first login apart from a shared index',
      [sticky([logInAs('new')], PROXY)],
      { 'first-login': 1, 'shared-data': 3 },
    ],
  ])('%s', (_, clients, jobsByWeakness) => {
    const tests = forFirst(listTestsTogether, workload({ clients }))
    expect(tests.map(({ weakness, plan }) => [weakness, plan(S).clients[0].flowsMax])).toEqual(
      Object.entries(jobsByWeakness),
    )
  })

  it('test what a step writes, but not a step that waits', () => {
    const count = (step) => forFirst(listTestsTogether, workload({ steps: [step] })).length
    expect([requestStep(WRITE), waitStep(MS)].map(count)).toEqual([1, 0])
  })

  it('put only the tested client on the standby, and none in the control', () => {
    const [{ plan, control }] = forFirst(listTestsTogether, ofClients(sticky([READ]), OTHER_WRITER))
    expect([plan(S), control(S)].map(({ clients }) => clients.map(listNodes))).toEqual([
      ['n1', 'n0'],
      ['n0', 'n0'],
    ])
  })

  const SCENARIO = workload()
  const JOB_TIME = dryRun(SCENARIO).time + 10 * MS
  const planThree = (rest, lag = S) =>
    planJobs(SCENARIO, [client([READ], rest), writer([WRITE], ONCE)], () => ON_ACTIVE, 3, lag)
  const EVEN = perSecond(1, 'constant-rate')

  it.each([
    [
      'follow each other at once if they arrive at random',
      {},
      { arrival: { per: JOB_TIME, burst: 1 }, sessions: null },
    ],
    ['keep an even interval', EVEN, { arrival: { per: S } }],
    [
      'keep the interval of a session when six sessions become two',
      { ...EVEN, sessions: 6 },
      { arrival: { per: 3 * S }, sessions: 2 },
    ],
    [
      'keep the interval of bursts that shrink to two jobs',
      { arrival: { ...EVEN.arrival, burst: 8 } },
      { arrival: { per: 4 * S, burst: 2 } },
    ],
    ['are at most 50 s apart', perSecond(0.001, 'constant-rate'), { arrival: { per: JOB_TIME + 50 * S } }],
    ['think for at most 50 s', { arrival: { kind: 'closed', think: 99 * S } }, { arrival: { think: 50 * S } }],
    ['are no more than the client runs', { flowsMax: 2 }, { flowsMax: 2 }],
  ])('%s', (_, rest, planned) => {
    expect(planThree(rest).clients[0]).toMatchObject(planned)
  })

  it('get the time for the third to start, even if lag delays a loop', () => {
    expect(planThree(EVEN).duration).toBe(2 * S + JOB_TIME)
    expect(planThree(LOOP, 4 * S).duration).toBe(2 * (S + 4 * S) + 3 * JOB_TIME)
  })
})

describe('a short token', () => {
  it('can hide a failure above its TTL only if the job renews it', () => {
    expect(forFirst(findRenewedTtl, ofJob([BRIEF_LOGIN, RENEW]))).toBe(30 * S)
    expect(forFirst(findRenewedTtl, ofJob([BRIEF_LOGIN, READ]))).toBeUndefined()
  })

  it('is ignored if the job renews another', () => {
    const unused = { ...BRIEF_LOGIN, save: [] }
    expect(forFirst(findRenewedTtl, ofJob([LOGIN, unused, RENEW]))).toBe(1200 * S)
  })

  it('may be renewed too late only if all jobs share an index', () => {
    const isLate = (login, mitigation) => mayRenewTooLate(ofJob([login, RENEW], { mitigation }))
    expect(isLate(BRIEF_LOGIN, 'proxy-retry')).toBe(true)
    expect(isLate(BRIEF_LOGIN, 'agent-retry')).toBe(false)
    expect(isLate(LOGIN, 'proxy-retry')).toBe(false)
  })
})

it('the longest waits are tested for a short token, on each route that ends on a standby', () => {
  const list = (login, rest) => forFirst(listLongWaits, ofJob([login, OWN_READ], { mitigation: 'go', ...rest }))
  expect(listRoutesOf(list(BRIEF_LOGIN))).toEqual(['n1 n1', 'n0 n1'])
  expect(list(BRIEF_LOGIN)[0].plan(S).clients[0].retry).toMatchObject({ min: 1500 * MS })
  expect([list(LOGIN), list(BRIEF_LOGIN, ACTIVE_ONLY), list(BRIEF_LOGIN, { mitigation: 'none' })].flat()).toEqual([])
})

it('the steps become a client that keeps their waits and clusters', () => {
  const steps = [waitStep(S), faultStep(CUT), waitStep(S), requestStep(READ), requestStep(WRITE, 'west/active')]
  const topology = ['east', 'west'].map((name) => ({ name, standbys: 1 }))
  expect(turnStepsIntoClient({ steps, topology, clients: [] }).clients[0].flow).toMatchObject([
    { method: 'GET', pause: 2 * S, cluster: 'east', node: null },
    { method: 'POST', pause: 0, cluster: 'west', node: null },
  ])
})

describe('added waits', () => {
  const FLOW = [BRIEF_LOGIN, { ...OWN_READ, pause: 100 * MS }]

  it.each([
    ['a long token', ofJob([LOGIN, READ])],
    ['a job that stays on its node', ofJob(FLOW, STICKY)],
    ['a single standby', ofJob(FLOW, {}, withStandbys(1))],
  ])('are not tested for %s', (_, scenario) => {
    expect(forFirst(listAddedWaits, scenario)).toEqual([])
  })

  it('move the request after a write, and all reads, to the second standby, unless they name a node', () => {
    const scenario = ofJob([BRIEF_LOGIN, WRITE, OWN_READ, { ...READ, node: 'n1' }])
    expect(listRoutesOf(forFirst(listAddedWaits, scenario))).toEqual(['n1 n2 n2 n1', 'n1 n1 n2 n1'])
  })

  it('keep the first standby ahead by the pause, a round trip and two head starts', () => {
    const [{ plan }] = forFirst(listAddedWaits, ofJob(FLOW))
    expect(plan(S).lag).toEqual({ default: constantLag(S), links: [{ link: 'n0->n1', lag: constantLag(880 * MS) }] })
    expect(plan(MS).lag.links[0].lag).toEqual(constantLag(0))
  })

  it('try both the shortest and the longest wait before a retry', () => {
    const tests = forFirst(listAddedWaits, ofJob(FLOW, { mitigation: 'go' }))
    expect(tests.map(({ plan }) => plan(S).clients[0].retry)).toMatchObject([{ skipsJitter: true }, { min: 1500 * MS }])
  })

  it("put another job's write 5 ms before each later request, if jobs can overlap", () => {
    const planClients = (rest) => forFirst(listAddedWaits, ofJob(FLOW, rest))[0].plan(S).clients
    expect(planClients({})).toMatchObject([
      { flow: [{ handOver: 'request 0' }, { pause: 105 * MS, handOver: undefined }] },
      { flow: [{ after: 'request 0', pause: 100 * MS, node: 'n0' }] },
    ])
    expect(planClients(LOOP)).toHaveLength(1)
  })
})

describe("another job's write just before a read", () => {
  const beside = (ofWriter, ofReader) => ofClients(client([READ_VERSION], ofReader), writer([WRITE], ofWriter))
  const alone = (rest) => ofJob([READ_VERSION, WRITE], rest)
  const afterSteps = (...steps) =>
    ofJob([{ ...READ_VERSION, pause: 500 * MS }], {}, { steps: [...steps, requestStep(WRITE)] })

  it.each([
    ['is not tested if any value will do', ofClients(client(), OTHER_WRITER), []],
    ['is real for a writer that runs once', beside(ONCE), [false]],
    ['is real for a step', ofJob([READ_VERSION], {}, { steps: [requestStep(WRITE)] }), [false]],
    ['is not tested for a step after the last job', afterSteps(waitStep(11 * S)), []],
    ['is not tested for a step before the first read', afterSteps(), []],
    ['is real for a step between the two', afterSteps(waitStep(10 * S)), [false]],
    ['is real for a step after a wait of unknown length', afterSteps({ kind: 'wait-until-applied' }), [false]],
    ['is tested once if steps repeat it', afterSteps(waitStep(S), requestStep(WRITE)), [false]],
    ['is not tested for a step that reads', ofJob([READ_VERSION], {}, { steps: [requestStep(READ)] }), []],
    ['is hypothetical for a single write beside a loop', beside({ flowsMax: 1 }, LOOP), [true]],
    ['is not tested if both clients run once', beside(ONCE, { flowsMax: 1 }), []],
    ['is not tested within one loop', alone(LOOP), []],
    ['is real for two sessions of a loop', alone({ ...LOOP, sessions: 2 }), [false]],
    ["is real for another client's loop", beside(LOOP), [false]],
    ['is real for random arrivals', alone({}), [false]],
    ['is hypothetical for even arrivals', alone(perSecond(1, 'constant-rate')), [true]],
    ['is hypothetical for one session', alone({ sessions: 1 }), [true]],
    ['is hypothetical behind a Proxy', alone({ mitigation: 'proxy-retry' }), [true]],
    ['has one route for a sticky job', beside({}, STICKY), [false]],
    [
      'has a hypothetical route, too, if that job sends an index',
      beside({}, { ...STICKY, mitigation: 'read-your-writes' }),
      [false, true],
    ],
    ['has no such route on the active node', beside({}, { ...ACTIVE_ONLY, mitigation: 'read-your-writes' }), [false]],
  ])('%s', (_, scenario, areHypothetical) => {
    expect(forFirst(listInterruptions, scenario).map(({ isHypothetical }) => isHypothetical)).toEqual(areHypothetical)
  })

  it('moves the job to the standby at the read, or where it uses the value', () => {
    const flow = [READ_OTHER, READ_VERSION, { ...READ_OTHER, query: { after: '${version}' } }]
    const tests = forFirst(listInterruptions, ofClients(client(flow), OTHER_WRITER))
    expect(listRoutesOf(tests, 'job 0')).toEqual(['n0 n1 n1', 'n0 n0 n1'])
  })

  it("comes when the lag begins, ends the writer's job, and releases the read at once", () => {
    const own = { ...WRITE, path: 'secret/data/${session}' }
    const scenario = ofClients(client([READ_OTHER, { ...READ_VERSION, pause: S }]), writer([own, WRITE, READ_OTHER]))
    const phase = dryRun(scenario).time + APART
    const planned = forFirst(listInterruptions, scenario)[0].plan(S)
    expect(planned.lag.default.spikes).toMatchObject({ every: 3 * phase, add: S })
    const calls = []
    runWorkload(planned, { observe: (record) => record.kind === 'call' && record.t >= phase && calls.push(record) })
    expect(calls.map(({ t, path }) => [Math.round((10 * t) / phase) / 10, path])).toEqual([
      [1, READ_OTHER.path],
      [2, 'secret/data/writer.1-1'],
      [3, WRITE.path],
      [3, READ_VERSION.path],
    ])
  })

  it.each([
    ['is refused', [{ ...WRITE, token: { kind: 'none' }, interruption: 'write' }]],
    ['is never sent', [{ ...WRITE, path: 'secret/data/${unsaved}', interruption: 'write' }]],
  ])("abandons the reader's job if the write %s", (_, flow) => {
    const once = { arrival: { kind: 'once' } }
    const scenario = ofClients(client([{ ...READ_VERSION, interruption: 'read' }], once), { ...writer(flow), ...once })
    const ended = []
    runWorkload(scenario, { onJob: (job) => ended.push(job.client) })
    expect(ended).toEqual(['writer'])
  })
})

describe("the index of another job's write", () => {
  const job = (flow, rest) => client(flow, { mitigation: 'read-your-writes', ...rest })
  const onOpenBao = (...clients) => workload({ clients, ...OPENBAO })
  const beside = (flow, rest) => onOpenBao(job(flow, rest), OTHER_WRITER)
  const alone = (rest) => ofClients(job([LOGIN, { ...READ, pause: S }], rest))
  const PROXY = { mitigation: 'proxy-retry' }
  const TAKES = { arrival: reader().arrival }
  const withSteps = (...steps) => ({ ...onOpenBao(job([READ, READ])), steps })
  const even = (count, burst) => ({ arrival: { kind: 'constant-rate', count, per: S, burst }, sessions: 2 })
  /** Shows each write that stands for another job in parentheses. */
  const describeTests = (scenario) =>
    forFirst(listLearnedIndexes, scenario)
      .filter(({ onlyAbove }) => onlyAbove === 0)
      .map(({ plan }) =>
        plan(S)
          .clients[0].flow.map(({ node, path }) => (path.startsWith('cubbyhole/') ? `(${node})` : node))
          .join(' '),
      )

  it.each([
    ['comes with a read from OpenBao', beside([READ, READ]), ['n1 (n0) n1']],
    ['comes with a read after a hand-over', onOpenBao(job([WAITING_READ, READ], TAKES), writer()), ['n1 (n0) n1']],
    ['does not come with a read from Vault', ofClients(job([READ, READ]), OTHER_WRITER), []],
    ["goes to a loop's next job", beside([READ], LOOP), ['n1 (n0) n1']],
    ['does not go to a new session', beside([READ]), ['n1']],
    ['is forgotten by other clients', beside([READ, READ], { mitigation: 'go' }), []],
    ['is known to the node of a sticky job', beside([READ, READ], STICKY), []],
    ['is known to the active node', beside([READ, READ], { ...ACTIVE_ONLY, sessions: 2 }), []],
    ['goes to a named node', beside([READ, READ, { ...READ, node: 'n2' }], ACTIVE_ONLY), ['n0 n0 (n0) n2']],
    ['does not exist if jobs only read', onOpenBao(job([READ, READ])), []],
    ['does not exist for batch logins', onOpenBao(job([logInAs('batch'), READ])), []],
    ['does not exist for a single loop', onOpenBao(job([WRITE, READ], LOOP)), []],
    ['comes from a step', withSteps(requestStep(WRITE)), ['n1 (n0) n1']],
    [
      'does not come from a step that writes nothing',
      withSteps(requestStep({ ...WRITE, token: { kind: 'none' } })),
      [],
    ],
    ['does not come from a step after the last job', withSteps(waitStep(11 * S), requestStep(WRITE)), []],
    ['does not come from the only hand-over', onOpenBao(job([WAITING_READ, READ], TAKES), writer(undefined, ONCE)), []],
    ['comes through the one node of a Proxy', alone({ ...PROXY, ...ON_N2 }), ['(n2) n2 (n2) n2']],
    ['comes from a job in the same session', alone({ sessions: 2 }), ['(n0) n1 (n0) n1']],
    ['comes from a read in the same session', beside([READ], { sessions: 2 }), ['(n0) n1', 'n1 (n0) n1']],
    ['comes through the node of a sticky session', alone({ sessions: 2, ...STICKY }), ['(n1) n1 (n1) n1']],
    ['comes through any node behind a Proxy', alone({ ...PROXY, ...STICKY }), ['(n0) n1 (n0) n1']],
    ['comes from another loop behind a Proxy', alone({ ...PROXY, ...LOOP, sessions: 2 }), ['(n0) n1 (n0) n1']],
    ['does not come from a loop with another session', alone({ ...LOOP, sessions: 2 }), []],
    ['does not come from a new session', alone({}), []],
    ['does not come from a client with one job', alone({ ...PROXY, flowsMax: 1 }), []],
    ['does not come from jobs that a constant rate keeps apart', alone(even(1)), []],
    ['comes from jobs that overlap at a constant rate', alone(even(3)), ['(n0) n1 (n0) n1']],
    ['comes from a burst', alone(even(1, 3)), ['(n0) n1 (n0) n1']],
  ])('%s', (_, scenario, routes) => {
    expect(describeTests(scenario)).toEqual(routes)
  })

  it.each([
    ['one session', { ...even(0.1), sessions: 1 }, 9],
    ['two sessions', even(0.1), 19],
    ['bursts that reach a session in turn', { ...even(0.1, 2), sessions: 3 }, 19],
  ])('comes from a later job of %s only if lag fills the time between the jobs', (_, rest, gap) => {
    expect(forFirst(listLearnedIndexes, alone(rest))[0].onlyAbove / S).toBeCloseTo(gap, 1)
  })

  it('is hypothetical unless the job or a writer arrives at random', () => {
    const isHypothetical = (ofReader, ofWriter) =>
      forFirst(listLearnedIndexes, onOpenBao(job([READ], ofReader), writer([WRITE], ofWriter)))[0].isHypothetical
    expect([isHypothetical(LOOP, LOOP), isHypothetical(LOOP, {}), isHypothetical({}, LOOP)]).toEqual([
      true,
      false,
      false,
    ])
  })

  it('comes after the pause from a shared session, and before the pause from a read', () => {
    const listPlanned = (scenario) => listPauses(forFirst(listLearnedIndexes, scenario)[0].plan(S).clients[0])
    expect(listPlanned(alone({ sessions: 2 }))).toEqual([0, 0, S, 0])
    expect(listPlanned(beside([READ, { ...READ, pause: MS }], LOOP))).toEqual([0, 0, MS, 0, S])
  })
})

describe('a write that is undone', () => {
  const UNDOING = writer([WRITE, { ...DELETE, pause: 100 * MS }])

  it.each([
    ['a single write', client([READ_VERSION]), writer([{ ...WRITE, pause: MS }])],
    ['a reader that accepts any value', client(), writer([WRITE, WRITE])],
    ['a reader on the active node', client([READ], ACTIVE_ONLY), UNDOING],
  ])('is not tested for %s', (_, ...clients) => {
    expect(forFirst(listUndoneWrites, workload({ clients }))).toEqual([])
  })

  it('is read on a standby that lags from the second write on', () => {
    const tests = forFirst(listUndoneWrites, ofClients(client([READ, READ_OTHER]), UNDOING))
    expect(listRoutesOf(tests)).toEqual(['n1 n0', 'n1 n1'])
    // The first write takes a round trip of 10 ms and a commit.
    expect(tests[0].plan(S).lag.default.spikes.every / MS).toBeCloseTo(110, -1)
  })
})

describe('an outage', () => {
  const planAll = (rest, flow = [READ], routing = ON_N2) =>
    forFirst(listOutageTests, ofJob(flow, routing, rest)).map(({ plan }) => plan(S))
  const listStarts = (plans) => plans.map(({ clients }) => clients[0].flow[0].pause / MS)
  const CUT_AT_2S = { faults: [timed(CUT, 2 * S, 4 * S)] }

  it('gets a request just after its start, middle and end', () => {
    expect(listStarts(planAll(CUT_AT_2S, [{ ...READ, pause: S }]))).toEqual([2001, 4001, 6001])
  })

  it('in the steps begins after the waits before it', () => {
    expect(listStarts(planAll({ steps: [waitStep(S), faultStep(CUT), waitStep(S)] }))).toEqual([1001])
  })

  it('is not tested if it only delays, or if jobs use only the active node', () => {
    expect(planAll({ faults: [timed(HOLD)] })).toEqual([])
    expect(planAll(CUT_AT_2S, [READ], ACTIVE_ONLY)).toEqual([])
  })

  it('is tested on each node, for the whole job and from the request after a write', () => {
    const tests = forFirst(listOutageTests, ofJob([WRITE, READ], {}, { faults: [timed(CUT, S, null)] }))
    const nameNodes = ({ clients }) => clients[0].flow.map(({ node }) => node ?? 'active').join(' ')
    expect(tests.map(({ plan }) => nameNodes(plan(S)))).toEqual([
      'n0 n0',
      'n1 n1',
      'n2 n2',
      'active n0',
      'active n1',
      'active n2',
    ])
    expect(nameNodes(tests[1].control(S))).toBe('active active')
  })

  it.each([
    ['until the last fault ends', timed(CUT, 2 * S, 4 * S), 6 * S],
    ['for the whole duration if a fault has no end', timed(CUT, S, null), 10 * S],
    ['at least until the last fault begins', timed(CUT, 12 * S), 12 * S + MS],
  ])('is simulated %s', (_, fault, duration) => {
    expect(planAll({ faults: [timed(KILL), fault] })[0].duration).toBe(duration)
  })

  it.each([
    [KILL, ['n1']],
    [{ ...KILL, node: 'random' }, ['standby', 'active']],
    [CUT, ['n0']],
    [{ ...CUT, link: { from: 'random', to: 'n1' } }, ['random', 'active']],
  ])('that repeats %j lasts its longest time after the first jobs, on %j', (repeating, targets) => {
    const faults = [...new Set(planAll({ faults: [repeated(repeating, 3 * S)] }).flatMap((one) => one.faults))]
    expect(faults.map(({ fault }) => fault.node ?? fault.link.from)).toEqual(targets)
    expect(faults[0]).toMatchObject({ at: dryRun(ofJob([READ], ON_N2)).time + MS, for: 3 * S })
  })

  it('can take the last retry only if it stops a node that jobs use', () => {
    const mayTake = (fault, routing) => mayRetryOnStoppedNode(ofJob([READ], routing, { faults: [timed(fault)] }))
    expect([mayTake(KILL), mayTake(CUT), mayTake(KILL, ACTIVE_ONLY)]).toEqual([true, false, false])
  })
})

describe('the search for a limit', () => {
  const readLag = ({ lag }) => lag.default.spikes?.add ?? lag.default.distribution.value
  /** Returns a search whose runs have known results, so that the right limit is known, too. */
  const searchWith = (count) => ({
    jobTime: S,
    run: (planned) => Promise.resolve(totals(count(readLag(planned), planned))),
  })
  const failingFrom = (limit) => searchWith((lag) => ({ failed: Number(lag >= limit) }))
  const SCENARIO = workload()

  it.each([
    [1, 0],
    [MS, MS],
    [2900 * MS, 2 * S],
    [3 * S, 3 * S],
    [99 * S, 45 * S],
  ])('rounds failures from %i µs down to a limit of %i µs', async (from, limit) => {
    expect(await findLagLimit(SCENARIO, failingFrom(from))).toEqual({ limit, weakness: 'timing' })
  })

  it.each([20 * MS, S, 3 * S, 4 * S, 20 * S])(
    'may stop above a limit of %i µs, on the same side of what is enough',
    async (exact) => {
      const bound = await findLimitOfOneJob(SCENARIO, failingFrom(exact), (limit) => limit > 3 * S)
      expect(bound).toBeGreaterThanOrEqual(exact)
      expect(bound > 3 * S).toBe(exact > 3 * S)
    },
  )

  it('counts missed writes unless stale reads are allowed', async () => {
    const scenario = ofJob([logInAs('new')])
    const search = searchWith((lag, { clients }) => ({ missedWrites: Number(lag >= S && clients[0].flowsMax === 3) }))
    expect(await findLagLimit(scenario, search)).toEqual({ limit: S, weakness: 'first-login' })
    expect(await findLagLimit(scenario, { ...search, allowsStale: true })).toEqual({ limit: 'any' })
  })

  it('ignores the failures that a limit test also has on the active node', async () => {
    const search = searchWith((_, { faults }) => ({ failed: faults.length }))
    expect(await findLagLimit(workload({ faults: [timed(CUT)] }), search)).toEqual({ limit: 'any' })
  })

  it("finds failures below a renewed token's TTL that a higher lag hides", async () => {
    const search = searchWith((lag) => ({ failed: Number(lag >= 10 * S && lag < 30 * S) }))
    expect((await findLagLimit(ofJob([BRIEF_LOGIN, RENEW], STICKY), search)).limit).toBe(10 * S)
  })

  it('doubts a limit beside a killed node only if it is between 0 and 45 s', async () => {
    const scenario = workload({ faults: [timed(KILL)] })
    const found = await Promise.all([1, S, 99 * S, Infinity].map((from) => findLagLimit(scenario, failingFrom(from))))
    expect(found.map(({ doubt }) => doubt)).toEqual([undefined, 'outage', undefined, undefined])
  })

  it('lowers the limit with the real tests before a hypothetical one can doubt it', async () => {
    const scenario = ofJob([READ_VERSION, WRITE], perSecond(1, 'constant-rate'))
    const isLimitTest = ({ flowsMax, flow }) => flowsMax === 3 || flow[0].after === 'other write'
    const search = searchWith((lag, { clients }) => ({ failed: Number(lag >= S && clients.some(isLimitTest)) }))
    expect(await findLagLimit(scenario, search)).toEqual({ limit: S, weakness: 'shared-data' })
  })

  it('blames a step-down for the limit of a client that keeps its connection', async () => {
    const scenario = ofJob([READ], ACTIVE_ONLY, withSituation({ platform: 'kubernetes' }))
    expect(await findLagLimit(scenario, failingFrom(S))).toEqual({ limit: S, weakness: 'step-down' })
    expect(await findLagLimit(scenario, failingFrom(Infinity))).toEqual({ limit: 'any' })
  })

  it('doubts a limit that rests on a guessed preflight, unless it is below the worst lag', async () => {
    const findDoubt = async (guessesPreflight, from) => {
      const search = searchWith((lag, { server }) => ({
        failed: Number(lag >= (server.switches.kv_preflight === '403' ? 1 : from)),
      }))
      return (await findLagLimit(workload({ guessesPreflight }), search)).doubt
    }
    expect(await findDoubt(true, S)).toBe('preflight')
    expect(await findDoubt(true, 500 * MS)).toBeUndefined()
    expect(await findDoubt(undefined, S)).toBeUndefined()
  })

  it.each([
    ['harmed', 'more of them fail with lag', (lag) => ({ failed: lag > 0 ? 2 : 1 })],
    ['hidden', 'they fail on a standby without lag', () => ({ failed: 1 })],
    ['works', 'they fail only on the active node', () => ({ failed: 1, onActive: 100 })],
  ])('says "%s" of single jobs if %s', async (outcome, _, count) => {
    const scenario = workload()
    expect(await createOneJobCheck({ scenario, clients: scenario.clients }, searchWith(count))(S)).toBe(outcome)
  })

  it.each([
    ['hidden', 'lag delays them', {}, 11 * MS],
    ['works', 'lag hardly delays them', {}, 10 * MS],
    ['works', 'they never overlap', LOOP, S],
  ])('says "%s" of colliding jobs if %s', async (outcome, _, rest, delay) => {
    const scenario = ofJob([READ, READ], rest)
    const collision = { failed: 1, clients: { 'job 1': { failed: 1 } } }
    const search = searchWith((lag, { clients }) =>
      clients.length > 2 ? collision : { time: lag > 0 ? S + delay : S },
    )
    expect(await createOneJobCheck({ scenario, clients: scenario.clients }, search)(S)).toBe(outcome)
  })
})
