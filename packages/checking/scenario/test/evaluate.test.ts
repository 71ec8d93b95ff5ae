/** Tests how responses become the outcomes of jobs and the metrics of a run. Times are in microseconds. */

import { describe, expect, it } from 'vitest'
import { checkReply, findMissedLimit, rejectionReason } from '../dist/evaluate/check-reply.js'
import { adviseOnLostMajority, explainNewToken } from '../dist/evaluate/explain-failure.js'
import { FlowSteps } from '../dist/evaluate/flow-steps.js'
import { JobRecord } from '../dist/evaluate/jobs.js'
import { judgeRead, judgeResponse } from '../dist/evaluate/judge-read.js'
import { Latencies } from '../dist/evaluate/latencies.js'
import { Measurements } from '../dist/evaluate/measurements.js'

/** Returns a request with its response. By default, it is a read on the standby n1, which has applied index 4. */
const exchange = ({ status = 200, body = null, request = {}, ...served } = {}) => ({
  request: { method: 'GET', path: 'a', query: {}, token: null, ...request },
  reply: { status, body },
  served: {
    node: 'n1',
    servedBy: 'n1',
    forwarded: null,
    applied: 4,
    required: 0,
    lastWritten: 0,
    keys: [1],
    ...served,
  },
})
const PUT = { method: 'PUT', body: { kind: 'json', value: { color: 'red' } } }
const ON_ACTIVE = { node: 'n0', servedBy: 'n0', isActive: true }
/** Returns a write with its response. By default, the write has index 5, which the standby n1 has not applied. */
const write = (rest) => exchange({ request: PUT, ...ON_ACTIVE, lastWritten: 5, ...rest })
const endWith = (value, rest) => ({ operation: 1, last: { kind: 'reply', value }, began: 1000, ended: 3000, ...rest })
const LOST = { kind: 'lost', reason: 'reset' }
const RED = { body: { data: { color: 'red', size: 1 } } }

describe('an expectation', () => {
  const ANYTHING = {
    status: [],
    error: null,
    warning: null,
    body: [],
    servedBy: null,
    forwarded: null,
    after: null,
    within: null,
  }
  const body = { errors: ['permission denied'], warnings: ['slow'], name: 'abc', count: 12 }
  const DENIED = endWith(exchange({ status: 403, body, forwarded: 'write' }))
  const check = (expected, end = DENIED, runtime = 'simulation') =>
    checkReply({ ...ANYTHING, ...expected }, end, { runtime })
  const field = (name, is, rest) => [{ path: [name], is, ...rest }]

  it.each([
    ['status', [200, 403], [0, 200], 'status 0 or 200, got 403 (permission denied)'],
    ['error', 'denied', 'slow', 'error "slow", got "permission denied"'],
    ['warning', 'slow', 'denied', 'warning "denied", got "slow"'],
    ['body', field('name', 'present'), field('age', 'present'), 'age in the body, got none'],
    ['body', field('count', 'equal', { to: 12 }), field('count', 'equal', { to: '12' }), 'count to be "12", got 12'],
    [
      'body',
      field('name', 'matching', { pattern: '^a' }),
      field('age', 'matching', { pattern: '.' }),
      'age to match ., got none',
    ],
    ['servedBy', 'n1', 'n0', 'n0 to serve it, but n1 did'],
    ['forwarded', true, false, 'it to be not forwarded, but it was forwarded (write)'],
    ['forwarded', 'write', 'rpc', 'the cause of the forwarding to be "rpc", got "write"'],
    ['after', 2000, 3000, 'a duration of at least 3ms, got 2ms'],
    ['within', 2000, 1000, 'a duration of at most 1ms, got 2ms'],
  ])('of %s accepts %j, and explains why %j is not met', (key, met, unmet, message) => {
    expect(check({ [key]: met })).toEqual([])
    expect(check({ [key]: unmet })).toEqual([`expected ${message}`])
  })

  it.each([
    ['the client timed out', null],
    ['got none: reset', LOST],
  ])('needs the status 0 for "%s"', (reason, last) => {
    expect(check({ status: [0] }, { ...DENIED, last })).toEqual([])
    expect(check({}, { ...DENIED, last })).toEqual([`expected a response, but ${reason}`])
  })

  it('of an absent field accepts an error only with its status', () => {
    expect(check({ body: field('age', 'absent') })).toEqual(['expected status 2xx, got 403 (permission denied)'])
    expect(check({ body: field('age', 'absent'), status: [403] })).toEqual([])
    expect(check({ body: field('count', 'absent'), status: [403] })).toEqual(['expected no count in the body, got 12'])
  })

  it('reports a missed time limit of a live run instead of a failure', () => {
    const find = (within) => findMissedLimit({ within }, DENIED, { runtime: 'live' })
    expect(check({ within: 1000 }, DENIED, 'live')).toEqual([])
    expect([find(1000), find(2000)]).toEqual([{ took: 2000, within: 1000 }, null])
  })
})

it.each([
  ['the indexes of a node that is behind', { status: 412, required: 5 }, 'required #5, applied #4'],
  ['the errors of a 412 for an index that the node has', { status: 412, required: 4 }, 'a; b; c'],
  ['the errors of another status', { status: 403, required: 5 }, 'a; b; c'],
  ['the last error for a feature that is not simulated', { status: 404, unsupported: 'pki' }, 'c'],
])('the reason of a rejection gives %s', (_, rest, reason) => {
  const { reply, served } = exchange({ body: { errors: ['2 errors occurred:\n\t* a\n\t* b\n\n', 'c'] }, ...rest })
  expect(rejectionReason(reply, served)).toBe(reason)
})

describe('a 403 for a new token', () => {
  const explain = (token, policy, rest) =>
    explainNewToken(exchange({ status: 403, request: { token }, ...rest }), [
      write({ body: { auth: { client_token: token, policies: [policy] } } }),
    ])

  it('is explained only for a token without an index', () => {
    expect(explain('s.a', 'default')).toContain('the tokens of these servers have no index')
    expect(explain('hvs.a', 'root')).toContain('root tokens have no index')
    expect(explain('hvs.a', 'default')).toBeNull()
  })

  it.each([{ status: 404 }, { applied: 5 }, { servedBy: 'west/n1' }, { request: { token: 's.b' } }])(
    'is not assumed with %j',
    (rest) => {
      expect(explain('s.a', 'default', rest)).toBeNull()
    },
  )
})

it('a lost majority is explained, with a remedy for fewer than three nodes', () => {
  expect(adviseOnLostMajority(3, 2)).toBeNull()
  expect(adviseOnLostMajority(4, 2)).toBe('An active node needs a majority of 3, but 2 of 4 nodes are running.')
  expect(adviseOnLostMajority(2, 1)).toMatch(/1 of 2 nodes is running.*standbys: 2/)
})

describe('a read', () => {
  const version = (number) => ({ body: { data: { metadata: { version: number } } } })
  const SECOND_VERSION = write({ body: { data: { version: 2 } } })
  const ELSEWHERE = write({ request: { ...PUT, path: 'b' } })
  const DELETION = write({ request: { method: 'DELETE' } })

  it.each([
    ['fresh', 'its node has the write', { applied: 5 }, [write()]],
    ['fresh', 'it uses another storage key', { keys: [2] }, [write()]],
    ['old', 'its node lacks the write', { body: { data: { color: 'green' } } }, [write()]],
    ['old', 'it has no data', {}, [write()]],
    ['same-value', 'it returns the written value anyway', RED, [write()]],
    [
      'same-value',
      'only the keys in a list have another order',
      { body: { data: { hosts: [{ a: 1, b: 2 }] } } },
      [write({ request: { method: 'PUT', body: { kind: 'json', value: { hosts: [{ b: 2, a: 1 }] } } } })],
    ],
    ['old', 'it also lacks a write through another path', RED, [ELSEWHERE, write()]],
    ['same-value', 'it finds nothing without the deletion', { status: 404 }, [DELETION]],
    ['old', 'it finds a deleted secret', RED, [DELETION]],
    ['old', 'its version is lower, even without storage keys', { ...version(1), keys: [] }, [SECOND_VERSION]],
    ['fresh', 'it has the written version', version(2), [SECOND_VERSION]],
    [
      'fresh',
      'it asks for the lower version',
      { ...version(1), request: { query: { version: '1' } } },
      [SECOND_VERSION],
    ],
    ['old', 'it finds no version at all', { status: 404 }, [SECOND_VERSION]],
    ['old', 'it has the version, but lacks another write', version(2), [SECOND_VERSION, ELSEWHERE]],
  ])('is %s if %s', (result, _, read, writes) => {
    expect(judgeRead(exchange(read), writes)).toBe(result)
  })
})

describe.each([
  ['service', 6],
  ['batch', 0],
])('a %s token from a standby that lacks writes to its role', (token_type, lastWritten) => {
  const auth = { token_policies: ['app', 'default'], lease_duration: 60, token_type }
  const login = exchange({ request: { method: 'PUT', path: 'login' }, body: { auth }, builtFrom: [1], lastWritten })

  it.each([
    ['same-value', [{ token_policies: ['app'] }]],
    ['same-value', [{ policies: ['app', 'default'], token_ttl: 60 }, { token_type }]],
    ['same-value', [{ token_policies: 'default, app', token_ttl: '1m' }, { token_ttl: '60' }]],
    ['old', [{ token_ttl: '2m' }]],
    ['old', [{ token_policies: ['app', 'more'] }]],
    ['old', [{ token_policies: [] }]],
    ['old', [{ token_policies: ['app'], token_max_ttl: 90 }]],
    ['old', [{ token_ttl: 30 }, { token_policies: ['app'] }]],
    ['old', [{}]],
  ])('is %s after %j', (result, values) => {
    const writes = values.map((value) => write({ request: { ...PUT, body: { kind: 'json', value } } }))
    expect(judgeResponse(login, writes)).toBe(result)
  })
})

describe('a job', () => {
  function runJob({ handed = [], own = [], read, submitsHanded }) {
    const job = new JobRecord('app', 0, 0)
    job.receive(handed, 0)
    for (const one of [...own, exchange(read)]) job.operation(one.request, endWith(one), true, submitsHanded)
    return job
  }

  it.each([
    ['sees its write', 'right', 0, { own: [write()], read: { applied: 5 } }],
    ['misses its write', 'old-value', 1, { own: [write()] }],
    ['misses its write of the same value', 'right', 1, { own: [write()], read: RED }],
    ["misses another job's write of the same value", 'missed-hand-over', 1, { handed: [write()], read: RED }],
    ['misses both writes', 'missed-hand-over', 1, { own: [write()], handed: [write()] }],
    ['gets a result for a handed value', 'right', 0, { handed: [write()], submitsHanded: true, read: RED }],
    ['gets an empty success for a handed value', 'missed-hand-over', 1, { handed: [write()], submitsHanded: true }],
    [
      'has a handed value refused',
      'missed-hand-over',
      1,
      { handed: [write()], submitsHanded: true, read: { status: 400 } },
    ],
  ])('that %s is %s, with %i missed writes', (_, outcome, missedWrites, history) => {
    const job = runJob(history)
    expect([job.end(0).outcome, job.missedWrites]).toEqual([outcome, missedWrites])
  })

  it('keeps its first failure, which outweighs a stale read', () => {
    const job = runJob({ own: [write()] })
    for (const operation of [2, 3]) {
      job.explainFailure(`failure ${operation}`)
      job.operation({}, endWith(exchange({ status: 500 }), { operation }), false)
    }
    expect(job.end(0)).toMatchObject({ outcome: 'failed', wrongOperation: 2, failure: 'failure 2' })
  })
})

const omitZeros = (counts = {}) => Object.fromEntries(Object.entries(counts).filter(([, count]) => count !== 0))

describe('a request of a flow', () => {
  function record(...exchanges) {
    const steps = new FlowSteps()
    for (const one of exchanges) steps.record('app', 0, one)
    return steps.find('app', 0)
  }

  it.each([
    ['a read', {}, {}, { handled: 1 }],
    ['a 412', { status: 412 }, {}, { refused: 1 }],
    ['a redirect', { status: 307 }, {}, { refused: 1 }],
    ['a direct write', { ...ON_ACTIVE, lastWritten: 5 }, { handled: 1, committed: 1 }, {}],
    ['a forwarded read', { servedBy: 'n0', forwarded: 'header' }, { received: 1, handled: 1 }, { forwarded: 1 }],
    [
      'a forwarded write',
      { servedBy: 'n0', forwarded: 'write', lastWritten: 5 },
      { received: 1, handled: 1, committed: 1 },
      { begun: 1, forwarded: 1 },
    ],
    [
      'a login on a standby',
      { forwarded: 'rpc', lastWritten: 5 },
      { received: 1, stored: 1, committed: 1 },
      { begun: 1, forwarded: 1 },
    ],
  ])('divides the work for %s between the active node and the standby', (_, rest, active, standby) => {
    const { onActive, onStandby } = record(exchange(rest))
    expect([onActive.get(''), onStandby.get('n1')].map(omitZeros)).toEqual([active, standby])
  })

  it('prefers a success that wrote to one that a lagging standby has lost', () => {
    const steps = new FlowSteps()
    for (const lastWritten of [0, 7, 9, 0]) {
      steps.record('app', 0, exchange({ lastWritten }))
      if (lastWritten === 0) steps.recordStale('app', 0, 204, true)
    }
    expect(steps.find('app', 0)).toMatchObject({ example: { served: { lastWritten: 7 } }, missedStatus: 204 })
  })

  it('keeps its first success and rejection, and counts each status but 412', () => {
    const { example, rejection, statuses } = record(...[404, 200, 412, 204, 404].map((status) => exchange({ status })))
    expect([example.reply.status, rejection.reply.status]).toEqual([200, 404])
    expect(Object.fromEntries(statuses)).toEqual({ 200: 1, 204: 1, 404: 2 })
  })
})

it.each([
  [{ kind: 'count' }, 4],
  [{ kind: 'min' }, 10],
  [{ kind: 'max' }, 100],
  [{ kind: 'avg' }, 40],
  [{ kind: 'med' }, 20],
  [{ kind: 'percentile', percent: 0 }, 10],
  [{ kind: 'percentile', percent: 51 }, 30],
])('%j is 0 without latencies, and %i for 30, 10, 100 and 20', (aggregate, value) => {
  const latencies = new Latencies()
  expect(latencies.value(aggregate)).toBe(0)
  for (const time of [30, 10, 100, 20]) latencies.add(time)
  expect(latencies.value(aggregate)).toBe(value)
})

describe('the metrics', () => {
  const attempt = (value, rest) => ({
    request: value?.request,
    result: { kind: 'reply', value },
    began: 0,
    ended: 0,
    ...rest,
  })
  const finish = (metrics, client, outcome) =>
    metrics.job({ client, outcome, began: 10, ended: 50 }, { cause: null, waited: 15, missedWrites: 2 })
  function count(record) {
    const metrics = new Measurements(['n0'])
    record(metrics)
    return omitZeros(metrics.counts())
  }

  it.each([
    [{ ok: 1 }, attempt(exchange())],
    [{ ok: 1, forwarded: 1, warnings: 1 }, attempt(exchange({ forwarded: 'write', body: { warnings: ['slow'] } }))],
    [{ http_412: 1, retries: 1 }, attempt(exchange({ status: 412 }), { cause: 'retry' })],
    [{ http_412: 1 }, attempt(exchange({ status: 429, body: { errors: [] } }))],
    [{ http_500: 1, http_5xx: 1 }, attempt(exchange({ status: 500 }))],
    [{ lost: 1 }, { result: LOST }],
  ])('count an attempt as %j', (counts, one) => {
    expect(count((metrics) => metrics.attempt('app', one))).toEqual({ requests: 1, ...counts })
  })

  it.each([
    ['on a standby', endWith(exchange()), {}],
    ['on the active node', endWith(write()), { on_active_node: 1 }],
    ['that is partly forwarded', endWith(exchange({ forwarded: 'rpc' })), { on_active_node: 1 }],
    ['that ends with a 412', endWith(exchange({ status: 412 }), { met412: true }), { failed_412: 1 }],
    ['that succeeds after a 412', endWith(exchange(), { met412: true }), { recovered_412: 1 }],
    ['that is lost after a 412', endWith(null, { last: LOST, met412: true }), {}],
  ])('count an operation %s', (_, end, counts) => {
    const metrics = new Measurements(['n0'])
    metrics.operation('app', end, true)
    expect(omitZeros(metrics.counts())).toEqual({ operations: 1, ...counts })
    expect(metrics.value({ name: 'latency', client: 'app' }, { kind: 'max' })).toBe(2000)
  })

  it.each([
    ['right', {}, 25],
    ['old-value', { wrong_jobs: 1, old_value_jobs: 1 }, 25],
    ['missed-hand-over', { wrong_jobs: 1, missed_hand_over_jobs: 1 }, 25],
    ['failed', { wrong_jobs: 1, failed_jobs: 1 }, Infinity],
  ])('count a job that is %s, and time it without its wait', (outcome, counts, time) => {
    const metrics = new Measurements(['n0'])
    finish(metrics, 'app', outcome)
    expect(omitZeros(metrics.counts())).toEqual({ jobs: 1, ...counts })
    expect(metrics.value({ name: 'job_time', client: null }, { kind: 'max' })).toBe(time)
    expect(metrics.missedWrites()).toBe(2)
  })

  it('count the restart after a kill as no further fault', () => {
    expect(count((metrics) => metrics.fault({ kind: 'kill' }, false))).toEqual({ faults: 1, kills: 1 })
    expect(count((metrics) => metrics.fault({ kind: 'restart' }, true))).toEqual({ restarts: 1 })
  })

  it.each([
    [{ kind: 'lead', t: 0 }, {}],
    [{ kind: 'lead', t: 1 }, { elections: 1 }],
    [
      { kind: 'entry', t: 1, keys: 3 },
      { wal_entries: 1, storage_writes: 3 },
    ],
  ])('count the record %j as %j', (record, counts) => {
    expect(count((metrics) => metrics.observe({ node: 'n0', ...record }))).toEqual(counts)
  })

  it('take the active node from the response, whichever node was active at the start', () => {
    const metrics = new Measurements(['n0'])
    metrics.operation('app', endWith(exchange({ isActive: true })), false)
    metrics.operation('app', endWith(write({ isActive: undefined })), true)
    expect(metrics.counts()).toMatchObject({ on_active_node: 1, unexpected: 1 })
  })

  it('count a stale read as missed only if its job depends on the write, and none in a new log', () => {
    const metrics = new Measurements(['n0'])
    const job = new JobRecord('app', 0, 0)
    const read = () => metrics.attempt('app', attempt(exchange()), { position: 0, job })
    metrics.attempt('writer', attempt(write()))
    read()
    job.receive([write()], 0)
    read()
    metrics.observe({ kind: 'renumber', t: 0 })
    read()
    expect(metrics.flowSteps.find('app', 0)).toMatchObject({ stale: 2, missed: 1 })
    expect(metrics.counts().stale_reads).toBe(2)
  })

  it('list rejections other than 412, the most frequent first', () => {
    const metrics = new Measurements(['n0'])
    for (const status of [200, 400, 412, 403, 403]) metrics.attempt('app', attempt(exchange({ status })))
    metrics.attempt('other', attempt(exchange({ status: 404, unsupported: 'pki' })))
    expect(metrics.rejections('app')).toMatchObject([
      { status: 403, count: 2 },
      { status: 400, count: 1 },
    ])
    expect(metrics.unsupported()).toEqual(['pki'])
  })

  it("give a threshold the share of all of a client's copies", () => {
    const copies = ['app', 'app-go'].map((name, at) => ({
      name,
      sessionName: 'app',
      arrival: { share: { at, of: 2 } },
    }))
    const metrics = new Measurements(['n0'], copies)
    finish(metrics, 'app', 'failed')
    for (const client of ['app-go', 'other', 'other']) finish(metrics, client, 'right')
    const findShare = (client) => metrics.valueOfWhole({ name: 'failed_jobs', client }, { kind: 'rate' })
    expect(['app', null, 'idle'].map(findShare)).toEqual([0.5, 0.25, 0])
    expect(metrics.value({ name: 'failed_jobs', client: 'app' }, { kind: 'rate' })).toBe(1)
  })

  it.each(['lead', 'entry', 'commit'])("time a write outage in the primary, whatever a secondary's %s says", (kind) => {
    const metrics = new Measurements(['east/n0', 'west/n0'])
    const other = { kind, node: 'west/n0', index: 9 }
    const records = [
      { ...other, t: 0 },
      { kind: 'call', t: 10, id: 1, node: 'east/n0', method: 'PUT' },
      { kind: 'entry', t: 20, node: 'east/n0', request: '1', index: 1 },
      { ...other, t: 30 },
      { kind: 'commit', t: 50, node: 'east/n0', index: 1 },
    ]
    for (const record of records) metrics.observe(record)
    expect(metrics.value({ name: 'write_outage', client: null }, { kind: 'max' })).toBe(40)
  })
})
