/** Checks which logs leave a gap, and which lag a probe's file gives the verdicts. */

import { findGaps, findWorstLag, isCovered } from '@fourtwelve/comparison'
import { statedLag } from '@fourtwelve/runtime-contract'
import { parseScenario } from '@fourtwelve/scenario'
import { describe, expect, test } from 'vitest'
import { hash, importTexts, logIn, makeToken, readSecret, repeat, send, writeSecret } from './made-up-log.ts'

const [ci, other] = [makeToken('ci'), makeToken('other')]

const standby = (p50: number, max: number, samples = 99) => ({
  address: 'a',
  samples,
  lag_ms: { p50, p90: p50 + 20, p99: max, max },
  margin_ms: 80,
})
const writeProbe = (standbys = [standby(70, 182), standby(35, 133)], rest = {}) =>
  JSON.stringify({
    kind: 'fourtwelve-probe',
    format: 2,
    product: 'openbao',
    version: '2.7.2',
    lag: '70ms',
    standbys,
    ...rest,
  })

async function importScenario(files: readonly string[], set: [string, string][] = []) {
  const parsed = parseScenario((await importTexts(...files)).text, { file: 'mine.yaml', set })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  return parsed.scenario
}

const NO_CHECKS = { logChecks: [], lagErrorChecks: [] }

const listGaps = async (logs: readonly string[], probe = writeProbe()) =>
  findGaps(await importScenario([...logs, probe]), NO_CHECKS)

/**
 * Returns the logs of three nodes, for jobs that send `first` to the active node and then `second` to each node in turn.
 * A request is written as its operation, mount and path, with # for the number of the job.
 */
function writeLogs(first: string, second: string, { pause = 20, every = 20_000, reader = ci, nodes = 3 } = {}) {
  const attempt = { at: 0, operation: 'update', path: 'secret data/setup', error: 'please forward' }
  const logs = [writeSecret(other, 3, 'setup', 2), send(other, attempt), []]
  for (let job = 1; job <= 9; job++) {
    const describeRequest = (text: string, at: number) => {
      const [operation, mount, key] = text.replace('#', `${job}`).split(' ')
      return { at, operation, path: `${mount} ${key}`, engine: mount, response: { data: { a: hash('a') } } }
    }
    logs[0].push(...send(ci, describeRequest(first, job * every)))
    logs[job % nodes].push(...send(reader, describeRequest(second, job * every + 2 + pause)))
  }
  return logs.map((lines) => lines.join('\n'))
}

const MOUNTING = ['update sys mounts/team-#', 'read sys mounts'] as const

describe.each([
  ['separate', (logs: string[]) => logs],
  ['merged', (logs: string[]) => [logs.join('\n')]],
])('in %s logs', (_, arrange) => {
  test.each([
    MOUNTING,
    ['delete kv metadata/previews/#', 'list kv metadata/previews/'],
    ['update identity group/name/ops', 'read identity entity/name/user-#'],
    ['update transit keys/app/config', 'update transit encrypt/app'],
  ])('%s, then %s, is a gap', async (first, second) =>
    expect(await listGaps(arrange(writeLogs(first, second)))).toEqual(['unsimulated-reads']),
  )

  test.each([
    ['a busy token with unrelated secrets', writeLogs('create kv data/a/#', 'read kv data/b/#', { every: 15 })],
    [
      'a busy token that only encrypts',
      writeLogs('update transit encrypt/a', 'update transit encrypt/a', { every: 15 }),
    ],
    ['a pair that is simulated', writeLogs('create kv data/a/#', 'list kv metadata/a/')],
    ['a read-back from a cubbyhole', writeLogs('update cubbyhole a', 'read cubbyhole a')],
    ['a read in another mount', writeLogs('update pki roles/a', 'read sys mounts')],
    ["another token's unrelated secret", writeLogs('create kv data/a/#', 'read kv data/b/#', { reader: other })],
    ["another token's cubbyhole", writeLogs('update cubbyhole a', 'list cubbyhole a/', { reader: other })],
    [
      'the renewal of another token',
      writeLogs('update auth/token renew-self', 'read auth/token lookup-self', { reader: other }),
    ],
    [
      'decrypting what another token has encrypted',
      writeLogs('update transit encrypt/a', 'update transit decrypt/a', { reader: other }),
    ],
    ['a read after the worst lag', writeLogs(...MOUNTING, { pause: 263 })],
  ])('%s is no gap', async (_name, logs) => {
    const scenario = await importScenario([...arrange(logs), writeProbe()])
    expect(findGaps(scenario, NO_CHECKS)).toEqual([])
    expect(scenario.lagErrors).toBeUndefined()
  })
})

describe('a read counts as following its own write', () => {
  const GRANTING = ['update sys policy/portal', 'update sys capabilities-self'] as const
  const ISSUING = ['update pki issue/web', 'read pki cert/ca'] as const
  const elsewhere = { ...ci, address: '10.0.0.2' }
  const listOwn = async (logs: readonly string[]) => {
    const { lagErrors = [], unsimulatedReads = [] } = await importScenario([...logs, writeProbe()])
    return [...lagErrors, ...unsimulatedReads].map(({ isOwnWrite }) => isOwnWrite)
  }
  /** Adds a request to the active node, at this many milliseconds after the start of the first job. */
  const add = ([active, ...standbys]: readonly string[], token, after: number, path: string) => [
    [active, ...send(token, { at: 20_000 + after, operation: 'update', path, engine: path.split(' ')[0] })].join('\n'),
    ...standbys,
  ]
  const enroll = (reader) => {
    const [active, first, second] = writeLogs('update totp keys/u#', 'read totp code/u#', { reader })
    return [active, first.replaceAll('"data":{"a"', '"data":{"error"'), second]
  }

  test.each([
    ['one program', writeLogs(...GRANTING), [true]],
    ['another token', writeLogs(...GRANTING, { reader: other }), [false]],
    ['no token', writeLogs(...ISSUING, { reader: { ...other, auth: {} } }), [false]],
    ['two addresses that share a token', writeLogs(...GRANTING, { reader: elsewhere }), [false]],
    [
      'two addresses that look like a read-back',
      writeLogs('create kv data/a/#', 'read kv data/a/#', { reader: elsewhere }),
      [false],
    ],
    ['two User-Agents', writeLogs(...GRANTING, { reader: { ...ci, agent: 'curl/8' } }), [false]],
    ['overlapping requests', add(writeLogs(...GRANTING), ci, 1, 'pki tidy'), [false]],
    ['a write without an index', writeLogs('update auth/token revoke-accessor', 'list auth/token accessors'), [false]],
    ["another role's earlier change", add(writeLogs(...ISSUING), other, -10, 'pki config/ca'), [true]],
    ["another role's later change", add(writeLogs(...ISSUING), other, 10, 'pki config/ca'), [false, true]],
    ['a parallel run of the job', add(writeLogs(...ISSUING), makeToken('ci'), 10, 'pki issue/web'), [true]],
    [
      'a change behind a parallel run',
      add(add(writeLogs(...ISSUING), other, 5, 'pki config/urls'), makeToken('ci'), 10, 'pki issue/web'),
      [false, true],
    ],
    ['errors and silent reads of one program', enroll(ci), [true, true]],
    ['errors and silent reads of two addresses', enroll(elsewhere), [false, false]],
    ["errors after another role's policy change", add(enroll(ci), other, 10, 'sys policy/app'), [false, true]],
  ])('or not, for %s', async (_, logs, expected) => expect(await listOwn(logs)).toEqual(expected))
})

test.each([
  ['10.0.0.1', true],
  ['10.0.0.2', undefined],
])('stale reads from %s lack only their own write: %s', async (address, isOwnWrite) => {
  const writes = repeat(5, (nth) => writeSecret(ci, nth * 1_000, 'a', nth + 2))
  const reads = repeat(5, (nth) => readSecret({ ...ci, address }, nth * 1_000 + 20, 'a', nth + 1))
  const { clients } = await importScenario([writes.join('\n'), reads.join('\n'), '', writeProbe()])
  expect(clients[0].observed).toMatchObject({ oldReads: 5, isOwnWrite })
})

test('a public read on a standby that lacks the token keeps the role of its login', async () => {
  const issue = send(ci, { at: 10, operation: 'update', path: 'pki issue/web', engine: 'pki' })
  const read = { at: 20, path: 'pki cert/ca', engine: 'pki', response: { data: { a: hash('a') } } }
  const logs = [[...logIn(ci, 0), ...issue], send(ci, read, { client_token: ci.auth.client_token }), []]
  const { unsimulatedReads } = await importScenario([...logs.map((lines) => lines.join('\n')), writeProbe()])
  expect(unsimulatedReads).toMatchObject([{ client: 'ci' }])
})

test('a read on the active node is a gap only if the log does not say which node answered', async () => {
  const logs = writeLogs(...MOUNTING, { nodes: 1 })
  expect([await listGaps(logs), await listGaps([logs.join('\n')])]).toEqual([[], ['unsimulated-reads']])
})

test.each([
  ['update cubbyhole a/b', 'list cubbyhole a/'],
  ['update cubbyhole a', 'delete cubbyhole a'],
  ['delete cubbyhole a', 'read cubbyhole a'],
])('%s, then %s, is reported as not simulated', async (first, second) => {
  const { lagErrors = [], unsimulatedReads = [] } = await importScenario([...writeLogs(first, second), writeProbe()])
  expect([...lagErrors, ...unsimulatedReads]).toHaveLength(1)
})

test('a read within a long stall is a gap', async () => {
  const probe = writeProbe([standby(70, 15_070)], { stalls: '15s/1h' })
  expect(await listGaps(writeLogs(...MOUNTING, { pause: 14_000 }), probe)).toEqual(['unsimulated-reads'])
})

test('the log of each standby is needed, but it may be empty', async () => {
  const [active, first] = writeLogs('create kv data/a/#', 'read kv data/b')
  for (const logs of [[active], [active, first], [active, ''], [active, active, active]])
    expect(await listGaps(logs)).toEqual(['missing-log'])
  for (const logs of [
    [active, first, ''],
    [active, '', ''],
  ])
    expect(await listGaps(logs)).toEqual([])
})

test('the rotated files of a node do not replace the log of another node', async () => {
  const [active, first, second] = writeLogs('create kv data/a/#', 'read kv data/b')
  const lines = active.split('\n')
  const rotated = [lines.slice(0, -2).join('\n'), lines.slice(-2).join('\n')]
  expect(await listGaps([...rotated, first])).toEqual(['missing-log'])
  expect(await listGaps([...rotated, first, second])).toEqual([])
  expect(findGaps(await importScenario(rotated), NO_CHECKS)).toEqual(['missing-log'])
})

test.each([
  ['the slowest standby', writeProbe(), 262],
  ['a standby that is usually faster', writeProbe([standby(70, 100), standby(35, 442)]), 522],
  ['a file with a fitted lag', writeProbe(undefined, { lag: { dist: 'lognormal', median: '70ms', sigma: 2 } }), 262],
  ['a stall', writeProbe([standby(70, 5_100)], { stalls: '5s/1h' }), 5_180],
  ['a rough probe that Raft does not explain', writeProbe([standby(20, 900)], { rough_lag: '0ms..100ms' }), 980],
])('the worst lag is the longest sample plus the margin, for %s', async (_, probe, ms) =>
  expect(findWorstLag(await importScenario([probe]))).toBe(ms * 1_000),
)

test('the simulated lag has the measured percentiles', async () => {
  const lag = statedLag((await importScenario([writeProbe()])).lag.default)
  expect([0.5, 0.7, 0.9, 0.99].map((share) => lag?.quantile(share))).toEqual([70_000, 80_000, 90_000, 182_000])
})

test('few samples are recorded, until another lag replaces the probed one', async () => {
  const probe = writeProbe([standby(70, 182, 8), standby(70, 182)])
  expect(await importScenario([probe])).toHaveProperty('lagSamples', 8)
  expect(await importScenario([probe], [['lag', '1s']])).not.toHaveProperty('lagSamples')
  expect(await importScenario([writeProbe()])).not.toHaveProperty('lagSamples')
})

test('a simulated read does not stand for another read of the job, whose write is not simulated', async () => {
  const third = makeToken('third')
  const attempt = { at: 0, operation: 'update', path: 'secret data/setup', error: 'please forward' }
  const logs = [writeSecret(other, 3, 'setup', 2), send(other, attempt), []]
  for (let job = 1; job <= 9; job++) {
    const start = job * 20_000
    const token = makeToken('ci', { at: start })
    const describeRequest = (operation: string, engine: string, after: number) => ({
      at: start + after,
      operation,
      engine,
      path: `${engine} roles/r${job}`,
      response: { data: { a: hash('a') } },
    })
    // A flow can wait for only one of these two writers.
    logs[0].push(
      ...logIn(token, start),
      ...send(other, describeRequest('update', 'pki', 100)),
      ...send(third, describeRequest('update', 'ssh', 920)),
    )
    logs[job % 3].push(
      ...send(token, describeRequest('read', 'pki', 900)),
      ...send(token, describeRequest('read', 'ssh', 940)),
    )
  }
  const scenario = await importScenario([...logs.map((lines) => lines.join('\n')), writeProbe()])
  const uncovered = scenario.unsimulatedReads.filter((row) => !isCovered(row, scenario))
  expect(uncovered).toMatchObject([{ request: 'GET ssh/roles/*' }])
})

test.each([
  ['vault', { state: 'measured' }, false],
  ['vault', { state: 'never-catches-up' }, false],
  ['openbao', { state: 'measured', stale_reads: 5 }, false],
  // Without --write, the probe measures the log of an OpenBao standby, which lags even if the standby serves no reads.
  ['openbao', { state: 'measured', stale_reads: null }, true],
])('after a probe of %s with %o, standby reads stay disabled: %s', async (product, found, isKept) => {
  const setting = product === 'vault' ? 'disable_performance_standby' : 'disable_standby_reads'
  const probe = writeProbe([{ ...standby(70, 182), ...found }], { product })
  const { server, warnings } = await importTexts(`storage "raft" {}\n${setting} = true\n`, probe)
  expect(setting in server).toBe(isKept)
  expect(warnings.some((warning) => warning.includes(`has ${setting}, but the probe`))).toBe(!isKept)
})
