/** A program for release 0.1.0. It compiles and passes with that release, and so it must with every later one. */

import {
  BadGiven,
  EXIT,
  expectedFile,
  givenRequests,
  KNOWN_WORDS,
  loadScenario,
  main,
  realCryptoFor,
  registerLines,
  simulateScenario,
  startCluster,
  type ExitCode,
  type Listeners,
  type LoadOptions,
  type Ports,
  type StartOptions,
  type TestControl,
} from 'fourtwelve'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { memoryPorts } from '../memory-ports.js'
import { parseLines, runCommand } from '../surface.js'

const read = (name: string) => readFileSync(new URL(name, import.meta.url), 'utf8')

function load(...set: LoadOptions['set']) {
  const loaded = loadScenario('scenario.yaml', { set, seed: 3, readText: (path) => ({ text: read(path) }) })
  if ('problems' in loaded) throw new Error(loaded.problems.join('\n'))
  return loaded.scenario
}

test('loadScenario and givenRequests', () => {
  const {
    standbys,
    cost,
    network,
    crypto,
    server,
    lag,
    steps,
    faults,
    expect: expected,
    given,
  } = load(['server.cost.write', '2ms'])
  expect([standbys, cost.read, cost.write, crypto, server.switches.bad_token]).toEqual([
    2,
    1000,
    2000,
    'stand-in',
    '500',
  ])
  expect(network.delivery).toEqual({ dist: 'constant', value: 300 })
  expect(lag.default).toMatchObject({ kind: 'drawn', from: { value: 100_000 } })
  expect(steps.map((step) => (step.kind === 'request' ? step.as : step.kind)).join()).toBe(
    'none,go-bare,index,none,none,inflict,wait-until-leader',
  )
  expect(faults).toMatchObject([{ fault: { kind: 'add-lag' } }, { minority: false }])
  expect([expected.lawsExcept, expected.witnesses[0]?.text]).toEqual([['lifetime'], 'survived_412 >= 1'])
  expect(givenRequests(given)).toMatchObject([
    { method: 'POST', body: { value: { data: { as: 'index', cost: 'leader' } } } },
  ])
})

test('simulateScenario runs a scenario that the program has changed', async () => {
  const scenario = { ...load(), standbys: 3, crypto: 'real' as const }
  const unended: number[] = []
  const listeners: Listeners = {
    realCrypto: await realCryptoFor(scenario),
    observe: (record) => void (record.kind === 'rest' && unended.push(record.unended)),
  }
  const { judgement, run } = simulateScenario(scenario, listeners)
  expect(unended).toEqual([0, 0, 0, 0])
  expect(judgement.verdict).toBe('pass')
  expect(judgement.laws.find(({ name }) => name === 'token-gate')?.verdict).toBe('holds')
  expect(judgement.witnesses).toEqual([{ text: 'survived_412 >= 1', value: 1, holds: true }])
  expect(run.steps[1]?.what).toContain('lookup-self')
  expect(run.steps[1]?.reply?.by).toBe('n1')
  expect(run.measurements.counts().survived_412).toBe(1)
  expect(run.measurements.value({ name: 'unavailable', client: null }, { kind: 'max' })).toBe(
    run.measurements.unavailable(),
  )
})

test('verdicts, errors and exit codes', async () => {
  const simulate = (...set: LoadOptions['set']) =>
    simulateScenario(load(...set), { realCrypto: null }).judgement.verdict
  expect(simulate(['expect.witnesses.0', 'survived_412 >= 9'])).toBe('unknown')
  expect(simulate(['expect.thresholds.survived_412', '[count<1]'])).toBe('threshold')
  expect(() => simulate(['given.policies.bad', 'path'])).toThrow(BadGiven)
  const ports: Ports = memoryPorts({ 'a.yaml': read('scenario.yaml') })
  const broken: ExitCode = EXIT.broken
  expect(await main(['run', 'a.yaml', '--set', 'steps.1.as=index'], ports)).toBe(broken)
})

test('registerLines, expectedFile and KNOWN_WORDS', () => {
  let text = ''
  expect([...registerLines(parseLines(read('history.ndjson')), (line) => (text += line))]).toHaveLength(1)
  expect(parseLines(text)).toEqual(parseLines(read('export.ndjson')))
  expect(expectedFile('a/b.yaml')).toBe(join('a', 'expected', 'b.txt'))
  expect(KNOWN_WORDS.laws).toContain('token-gate')
  expect(KNOWN_WORDS.mitigations).toContain('go-bare')
})

test('startCluster, and ctl on its cluster', async () => {
  const data = mkdtempSync(join(tmpdir(), 'fourtwelve-release-'))
  const options: StartOptions = {
    standbys: 1,
    data,
    storage: 'nosync',
    died: (node) => expect.fail(node),
    switches: { bad_index: 'ignore' },
    config: { election_timeout: '5s' },
  }
  const cluster = await startCluster(options)
  onTestFinished(() => cluster.stop().then(() => rmSync(data, { recursive: true })))
  const control: TestControl = cluster.control
  const ctl = (line: string) => runCommand(main, `ctl ${line} --json --address ${cluster.controlAddress}`)
  expect(readdirSync(data)).toContain('cluster.json')
  expect(cluster.balancerAddress).toBeNull()
  expect(await control.reset()).toBe(cluster.rootToken)
  expect(await control.untilLed()).toBe('n0')

  const headers = { 'X-Vault-Token': cluster.rootToken, 'X-Vault-Index': 'invalid' }
  await control.hold('n1')
  await fetch(`${cluster.address('n0')}/v1/secret/data/a`, { method: 'POST', headers, body: '{"data": {}}' })
  await expect(control.untilApplied('n1', 20)).rejects.toThrow('has applied')
  await control.release()
  await control.untilApplied('n1')
  const response = await fetch(`${cluster.address('n1')}/v1/secret/data/a`, { headers })
  expect([response.status, response.headers.get('X-Fourtwelve-By')]).toEqual([200, 'n1'])

  await control.shipperBuffer('n0', 77)
  await ctl('shipper-buffer n0 88')
  const body = '{"node": "n0", "entries": null}'
  expect((await fetch(`${cluster.controlAddress}/shipper-buffer`, { method: 'POST', body })).status).toBe(200)
  await control.lag('n1', { dist: 'uniform', min: '1ms', max: '2ms', sample: 'entry' })
  await control.cut('n0->n1', { oneWay: true })
  for (const state of [await control.state(), JSON.parse((await ctl('state')).out)])
    expect(state.nodes[0].received).toBeGreaterThan(0)

  const history = await control.history()
  expect(history[0]).toMatchObject({ version: 2, switches: { bad_index: 'ignore', old_epoch: 'skips' } })
  expect(history.flatMap((record) => (record.kind === 'reply' ? record.by : []))).toEqual(['n0', 'n1'])
  expect(history.flatMap((record) => (record.kind === 'fault' ? record.note : [])).join()).toMatch(/77.*88.*one.way/)
  for (const text of [history.map((record) => JSON.stringify(record)).join('\n'), (await ctl('history')).out])
    expect(await runCommand(main, 'check h', { h: text })).toMatchObject({ code: 0, err: '' })
})
