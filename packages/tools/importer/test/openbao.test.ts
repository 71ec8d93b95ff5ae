import { importFiles } from '@fourtwelve/importer'
import { parseScenario } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { importTexts, logIn, makeToken, readSecret, repeat, writeSecret } from './made-up-log.ts'

const CONFIG = 'storage "raft" {}\nlistener "tcp" {\n  consistency_max_index_wait = "2s"\n}'
const probeOf = (product: string) =>
  JSON.stringify({ kind: 'fourtwelve-probe', format: 1, product, version: '2.7.2', standbys: [], lag: '70ms' })

async function read(texts: readonly string[], dialect?: 'vault' | 'openbao') {
  const inputs = texts.map((text, at) => ({ name: `file${at}`, chunks: [Buffer.from(text)] }))
  const { text, warnings } = await importFiles(inputs, undefined, dialect)
  return { ...parseScenario(text, { file: 'mine.yaml' }).scenario, warnings: warnings.join(' ') }
}

test("OpenBao's configuration gives its dialect, its options, and the lag of a healthy cluster", async () => {
  const { server, lag, warnings } = await read([CONFIG])
  expect(server).toMatchObject({ dialect: 'openbao', listener: { consistency_max_index_wait: 2_000_000 } })
  expect(lag.default.kind).toBe('raft')
  expect(warnings).not.toMatch(/Edit the scenario|not simulated/)
})

test('an option of only one listener is not simulated, and causes a warning', async () => {
  const { server, warnings } = await read([`listener "tcp" { address = ":8200" }\n${CONFIG}`])
  expect(server.listener.consistency_max_index_wait).toBe(25_000)
  expect(warnings).toMatch(/The listeners differ, .* consistency_max_index_wait = /)
})

test('a rough probe of a healthy OpenBao gives the model of raft, and any other its whole range', async () => {
  const probe = (product: string, p50: number) => {
    const standbys = [{ address: 'a', samples: 99, margin_ms: 85, lag_ms: { p50, p90: 120, p99: 200, max: 210 } }]
    return JSON.stringify({ ...JSON.parse(probeOf(product)), format: 2, rough_lag: `0ms..${p50 + 85}ms`, standbys })
  }
  expect(await read([probe('openbao', 20)])).toMatchObject({
    lag: { default: { kind: 'raft' } },
    warnings: expect.stringContaining('--rate 50'),
  })
  expect((await read([probe('openbao', 90)])).lag.default).toMatchObject({ distribution: { min: 5_000, max: 295_000 } })
  expect((await read([probe('vault', 20)])).lag.default).toMatchObject({ distribution: { min: 0, max: 295_000 } })
})

test('the flag counts for more than the probe, and the probe for more than the configuration', async () => {
  expect((await read([probeOf('openbao')])).server.dialect).toBe('openbao')
  expect(await read([CONFIG, probeOf('vault')])).toMatchObject({
    server: { dialect: 'vault' },
    warnings: expect.stringContaining('Only OpenBao has listener.consistency_max_index_wait'),
  })
  expect(await read([probeOf('vault')], 'openbao')).toMatchObject({
    server: { dialect: 'openbao' },
    warnings: expect.stringContaining('The probe measured Vault'),
  })
})

test('a rough probe gives the whole range that the lag may be in', async () => {
  const rough = { ...JSON.parse(probeOf('openbao')), format: 2, lag: '1ms', rough_lag: '0ms..120ms' }
  const { lag, warnings } = await read([JSON.stringify(rough)])
  expect(lag.default.distribution).toMatchObject({ dist: 'uniform', min: 0, max: 120_000 })
  expect(warnings).toContain('--rate 50')
})

test("a read-back after a login is not forwarded for its new token, however long OpenBao's lag is", async () => {
  const log = repeat(5, (nth) => {
    const at = nth * 1_000
    const token = makeToken('ci', { at })
    return [...logIn(token, at), ...writeSecret(token, at + 10, 'db', nth + 2), ...readSecret(token, at + 20, 'db', 1)]
  })
  const standbys = [{ address: 'a', samples: 99, lag_ms: { p50: 400, p90: 450, p99: 480, max: 490 } }]
  const findToken = async (product: string) => {
    const probe = JSON.stringify({ ...JSON.parse(probeOf(product)), format: 2, lag: '400ms', standbys })
    return parse((await importTexts(log.join('\n'), probe)).text).clients[0].flow.at(-1).token ?? 'of the login'
  }
  expect([await findToken('openbao'), await findToken('vault')]).toEqual(['old', 'of the login'])
})
