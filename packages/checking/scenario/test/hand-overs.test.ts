import { parseScenario } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { simulateText } from './simulate-text.ts'

const WRITE = { put: 'secret/data/db', body: { data: { a: '${session}' } }, hand_over: 'db' }
const READ = { get: 'secret/data/db', after: 'db' }
const WRITER = { name: 'writer', arrival: { rate: '1/s' }, routing: 'n0', flow: [WRITE] }
const READER = { name: 'reader', arrival: { per_hand_over: 1 }, routing: 'n1', flow: [READ] }

const writeFile = (clients, rest = {}) =>
  JSON.stringify({
    topology: { standbys: 2 },
    lag: '100ms',
    duration: '20s',
    given: { secrets: { 'secret/data/db': { a: 'old' } } },
    clients,
    ...rest,
  })
const countJobs = (result, client) =>
  ['jobs', 'failed_jobs', 'old_value_jobs', 'missed_hand_over_jobs'].map((name) =>
    result.run.measurements.value({ name, client }, { kind: 'count' }),
  )
const listTimes = ({ calls }, name) => calls.filter(({ session }) => session.startsWith(name)).map(({ t }) => t / 1000)

test.each([
  ['at once', {}, [20, 0, 0, 20]],
  ['after the lag', { flow: [{ ...READ, pause: '200ms' }] }, [20, 0, 0, 0]],
  ['on the active node', { routing: 'n0' }, [20, 0, 0, 0]],
  ['with its own indexes', { mitigation: 'read-your-writes' }, [20, 0, 0, 20]],
  ['in a later request', { flow: [{ get: 'auth/token/lookup-self', after: 'db' }, { get: READ.get }] }, [20, 0, 0, 20]],
  ['three times', { arrival: { per_hand_over: 3 } }, [60, 0, 0, 60]],
  ['for every fourth write', { arrival: { per_hand_over: 0.25 } }, [5, 0, 0, 5]],
  ['up to flows_max', { flows_max: 2 }, [2, 0, 0, 2]],
])('a job reads the write of another %s', (_, reader, counts) => {
  expect(countJobs(simulateText(writeFile([{ ...READER, ...reader }, WRITER])), 'reader')).toEqual(counts)
})

test('a reader gets the session and the saved values of its writer, and fails on a secret that is missing', () => {
  const path = 'secret/data/${session}-${version}'
  const flow = [
    { ...WRITE, hand_over: undefined, save: { version: 'data.version' } },
    { ...WRITE, put: path, save: { one: 'data.version' } },
  ]
  const read = { get: 'secret/data/${session}-2', after: 'db', expect: { body: { 'data.metadata.version': '${one}' } } }
  const simulateAt = (pause) =>
    simulateText(
      writeFile([
        { ...WRITER, arrival: 'once', flow },
        { ...READER, flow: [{ ...read, pause }] },
      ]),
    )
  expect([countJobs(simulateAt('0s'), 'reader'), countJobs(simulateAt('1s'), 'reader')]).toEqual([
    [1, 1, 0, 0],
    [1, 0, 0, 0],
  ])
})

test('a reader whose write has failed is not counted, and the run ends', () => {
  const result = simulateText(writeFile([{ ...WRITER, flow: [{ ...WRITE, token: 'none' }] }, READER]))
  expect([countJobs(result, 'writer'), countJobs(result, 'reader')]).toEqual([
    [20, 20, 0, 0],
    [0, 0, 0, 0],
  ])
})

test('each reader of a chain starts ahead of its writer, and its wait is not part of its time', () => {
  const lookup = { get: 'auth/token/lookup-self' }
  const relay = {
    name: 'relay',
    arrival: { per_hand_over: 1, ahead: '1s' },
    routing: 'n0',
    flow: [lookup, { put: 'secret/data/other', body: { data: {} }, after: 'db', hand_over: 'other' }],
  }
  const reader = { ...READER, arrival: { per_hand_over: 1, ahead: '2s' }, flow: [lookup, { ...READ, after: 'other' }] }
  const result = simulateText(writeFile([{ ...WRITER, arrival: 'once' }, relay, reader]))
  expect(['reader', 'relay', 'writer'].map((name) => listTimes(result, name)[0])).toEqual([0, 2000, 3000])
  expect(countJobs(result, 'reader')).toEqual([1, 0, 0, 1])
  expect(result.run.measurements.jobTimes().value({ kind: 'max' })).toBeLessThan(10_000)
})

test('one Proxy for the writer and the reader helps, and sticky connections do not', () => {
  const simulateBoth = (both) =>
    countJobs(
      simulateText(
        writeFile([
          { ...WRITER, ...both },
          { ...READER, ...both },
        ]),
      ),
      'reader',
    )
  expect(simulateBoth({ mitigation: 'proxy-retry' })).toEqual([20, 0, 0, 0])
  expect(simulateBoth({ mitigation: 'agent-retry' })).toEqual([20, 0, 0, 20])
  expect(simulateBoth({ routing: 'sticky' })[3]).toBeGreaterThan(0)
})

test('a job takes the same position in each list of pauses', () => {
  const flow = [{ get: READ.get }, { get: READ.get, pause: ['1ms', '20ms'] }, { get: READ.get, pause: ['2ms', '40ms'] }]
  const times = listTimes(simulateText(writeFile([{ ...WRITER, flow }])), 'writer')
  const pauses = Array.from({ length: 20 }, (_, job) =>
    [1, 2].map((at) => times[3 * job + at] - times[3 * job + at - 1]),
  )
  expect(new Set(pauses.map(String))).toEqual(new Set(['1,2', '20,40']))
})

test('a wrapped listing hands over its wrapping token', () => {
  const listing = { list: 'secret/metadata', wrap_ttl: '5m', save: { wrapped: 'wrap_info.token' }, hand_over: 'db' }
  const unwrap = { post: 'sys/wrapping/unwrap', after: 'db', body: { token: '${wrapped}' } }
  const result = simulateText(
    writeFile([
      { ...WRITER, flow: [listing] },
      { ...READER, routing: 'n0', flow: [unwrap] },
    ]),
  )
  expect(countJobs(result, 'reader')).toEqual([20, 0, 0, 0])
})

test.each([
  [[WRITER], 'no job waits for "db"'],
  [[{ ...WRITER, flow: [{ list: 'secret/metadata', hand_over: 'db' }] }, READER], 'a listing writes nothing'],
  [[WRITER, { ...READER, flow: [{ ...READ, after: 'bd' }] }], 'no request has `hand_over: bd`'],
  [[WRITER, { ...READER, arrival: { rate: '1/s' } }], 'write {per_hand_over: 1}'],
  [[WRITER, { ...READER, flow: [{ get: READ.get }] }], 'no request of this flow has `after`'],
  [[WRITER, { ...READER, flow: [READ, READ] }], 'keep only one `after`'],
  [[WRITER, { ...WRITER, name: 'second' }, READER], 'duplicate hand-over "db"'],
  [[{ ...READER, flow: [WRITE, READ] }], 'reader would wait for itself'],
  [[WRITER, { ...READER, flow: [{ ...READ, pause: [] }] }], 'pause'],
])('refuses %j', (clients, message) => {
  const { problems } = parseScenario(writeFile(clients), { file: 'jobs' })
  expect(JSON.stringify(problems)).toContain(JSON.stringify(message).slice(1, -1))
})

test.each([
  [{ faults: [{ at: '1s', do: 'hold', target: 'n0->n1', for: '3s' }] }, WRITER, 'the first hand-over comes after 5s'],
  [{}, { ...WRITER, arrival: { closed: true } }, 'give this client a rate'],
])('refuses readers that are ahead, with %j and %j', (rest, writer, message) => {
  const text = writeFile([writer, { ...READER, arrival: { per_hand_over: 1, ahead: '5s' } }], rest)
  expect(JSON.stringify(parseScenario(text, { file: 'jobs' }).problems)).toContain(message)
})
