/** A scenario runs without the features that its version lacks, and a served cluster warns that it has them. */

import { listMitigations, tryMitigation } from '@fourtwelve/comparison'
import { interpretScenario, parseScenario, parseServeConfig } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { loadRun } from '../../../dist/inputs/load-run.js'
import { command } from '../../memory-io.ts'
import { NO_WRONG_JOBS, runJson, writeLogins } from './files.ts'

const writeJobs = (keys: string, preset = 'go') =>
  writeLogins(`${keys}\nlag: 400ms\nduration: 1s\n${NO_WRONG_JOBS}`, `arrival: { rate: 20/s }, mitigation: ${preset}`)
const parse = (text: string) => parseScenario(text, { file: 'a.yaml' }).scenario

test.each([
  ['server: { version: 1.9.4+ent }', 3],
  ['server: { version: 1.10.0+ent }', 0],
  ['server: { version: 1.9.4+ent, switches: { consistent_tokens: on } }', 0],
  ['cores: 4\nserver: { service_time: { read: 1ms } }', 0],
])('with %j, run exits with %i', async (keys, code) => {
  expect((await runJson(writeJobs(keys))).code).toBe(code)
})

const writeReadBack = (version: string, keys: string) => `
dialect: openbao
server: { version: ${version} }
lag: 1s
steps:
  - { node: n0, put: secret/data/a, body: { data: {} }, mitigation: bao-forward, save: { written: index } }
  - { node: n1, get: secret/data/a, ${keys}, expect: 200 }`

test.each(['mitigation: bao-forward', 'index: written, inconsistent: forward-active-node'])(
  'a step with %s misses its write only on the versions of OpenBao that have standby reads but no index',
  async (keys) => {
    const results = await Promise.all(
      ['2.4.1', '2.6.2', '2.7.0'].map((version) => runJson(writeReadBack(version, keys))),
    )
    expect(results.map(({ steps }) => steps[1].status)).toEqual([200, 404, 200])
    expect(results.map(({ err }) => err.includes('lacks X-Vault-Index'))).toEqual([true, true, false])
  },
)

test('a real cluster gets the headers of the file, whatever version the file states', () => {
  const text = writeReadBack('2.6.2', 'index: written')
  expect(loadRun('a.yaml', { set: [], against: ['http://127.0.0.1:1'] }, () => ({ text })).scenario).toEqual(
    parse(text),
  )
})

test.each([
  ['server: { version: 1.6.0+ent }', 'read-your-writes'],
  ['dialect: openbao\nserver: { version: 2.4.1 }', 'bao-strong'],
  ['dialect: openbao\nserver: { version: 2.6.2 }', 'bao-forward'],
])('with %j, removing features rules out no further --mitigation', (keys, preset) => {
  const written = parse(writeJobs(keys, preset))
  const listAccepted = (scenario) =>
    listMitigations(written).flatMap((one) => ('reason' in tryMitigation(one, scenario) ? [] : one.name))
  expect(listAccepted(interpretScenario(written))).toEqual(expect.arrayContaining(listAccepted(written)))
})

function serve(text: string, set = []) {
  const warnings = []
  const { cluster } = parseServeConfig(text, { file: 'a.yaml', set, warn: (warning) => warnings.push(warning) })
  return { config: cluster.config, warnings }
}

test.each([
  ['vault', '1.9.4+ent'],
  ['openbao', '2.4.1'],
])('a served %s %s keeps its features, and names the setting that ends the warning', (dialect, version) => {
  const text = JSON.stringify({ dialect, version })
  const [{ config, warnings }, usual] = [serve(text), serve(`dialect: ${dialect}`)]
  expect([config, usual.warnings]).toEqual([{ ...usual.config, version }, []])
  expect(serve(text, [/set (\S+) to (\w+)/.exec(warnings[0]).slice(1)]).warnings).toEqual([])
})

test('a served OpenBao 2.6 warns that it obeys X-Vault-Index', () => {
  expect(serve('{ dialect: openbao, version: 2.6.2 }').warnings).toEqual([
    expect.stringContaining('lacks X-Vault-Index'),
  ])
})

test.each(['read-your-writes', 'read-your-writes-retry-5', 'agent-retry'])(
  '%s keeps its retries on a version without an index',
  async (preset) => {
    const text = `steps: [{ kill: n1 }, { node: n1, get: sys/auth, mitigation: ${preset} }]`
    const [old, current] = [await runJson(text, '--set', 'server.version=1.6.0+ent'), await runJson(text)]
    expect(old.steps[1].attempts).toBe(current.steps[1].attempts)
  },
)

test('a setting that the version lacks gets a warning', async () => {
  const keys = 'version: 1.9.4+ent, replication: { allow_forwarding_via_token: new_token }'
  const { err } = await runJson(writeJobs(`server: { ${keys} }`))
  expect(err).toMatch(/allow_forwarding_via_token has no\s+effect/)
})

test('a version with a leading v behaves like the same version without it', async () => {
  const text = `server: { version: v1.19.0+ent }
steps:
  - { post: auth/token/create, node: standby, body: { policies: [default] }, expect: { forwarded: rpc } }
  - { get: sys/health, node: active, expect: { body: { removed_from_cluster: false } } }
  - { get: sys/ha-status, node: active, expect: { body: { data.nodes.0.version: 1.19.0 } } }`
  expect((await command(['run', 'a.yaml'], { files: { 'a.yaml': text } })).code).toBe(0)
})

test.each([['run latest.yaml'], ['run a.yaml --set server.version=latest'], ['serve --set version=latest']])(
  '%s refuses a version that is no number',
  async (words) => {
    const files = { 'a.yaml': writeJobs(''), 'latest.yaml': writeJobs('server: { version: latest }') }
    const { code, err } = await command(words.split(' '), { files })
    expect([code, err]).toEqual([
      4,
      expect.stringContaining('must be a version number such as 1.19.0+ent, not "latest"'),
    ])
  },
)
