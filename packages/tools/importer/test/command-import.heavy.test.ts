import { readChunks } from '@fourtwelve/files'
import { main } from 'fourtwelve/commands'
import { oneLine } from '@fourtwelve/text'
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { drawTimes, makeRandom, makeToken, readSecret, repeat, writeJob, writeSecret } from './made-up-log.ts'
import { command, memoryIo } from '../../../fourtwelve/test/memory-io.ts'

const standbys = [{ address: 'https://vault-1', samples: 9, lag_ms: { p50: 100, p90: 100, p99: 100, max: 100 } }]
const files = {
  'audit.log': repeat(20, (nth) => writeJob('builder', nth * 100, { namespace: 'admin/' })).join('\n'),
  'vault.hcl': 'ui = true\nstorage "raft" {}\nreplication { allow_forwarding_via_header = true }',
  'lag.json': JSON.stringify({
    kind: 'fourtwelve-probe',
    format: 1,
    product: 'vault',
    version: '1.19.0',
    standbys,
    lag: '100ms',
  }),
  'health.json': '{"initialized":true,"sealed":false,"standby":true}',
  'agent.hcl': 'auto_auth {}\nlistener "tcp" {}',
  'notes.txt': 'hello',
}

test('import writes a scenario for which compare names the mount and the role', async () => {
  const imported = await command(['import', 'lag.json', 'audit.log', 'vault.hcl', '-o', 'mine.yaml'], {
    files,
    env: { COLUMNS: '80' },
  })
  expect(imported).toMatchObject({ code: 0, err: '' })
  expect(imported.out).toMatch(
    /412s +unknown: never in an audit log[^]*compare mine.yaml\n[^]*\nWrote mine.yaml with 1 client for 20 jobs\.\n.*cannot tell.*\n$/,
  )
  expect(imported.out).not.toMatch(/.{81}/)
  const argv = ['compare', 'mine.yaml', '--only', 'none,batch', '--jobs', '1', '--set', 'duration=3s']
  const { out } = await command(argv, { files: Object.fromEntries(imported.files) })
  expect(out).toContain('Lag 100ms')
  expect(out).toContain('ns=admin\nrole=auth/approle/role/builder')
})

/** Imports a log without a probe, and runs the scenario as it was written. */
async function importAndRun(log: readonly string[]) {
  const imported = await command(['import', '-', '-o', 'mine.yaml'], { input: log.join('\n') })
  const { code, out } = await command(['run', 'mine.yaml'], { files: Object.fromEntries(imported.files) })
  return { code, out: oneLine(out) }
}

test('run passes the scenario of a harmless log', async () => {
  const reader = makeToken('poller')
  const log = repeat(20, (nth) => readSecret(reader, nth * 1000, 'flags', 9))
  expect(await importAndRun(log)).toEqual({ code: 0, out: expect.stringContaining('PASS') })
})

test('run asks for a hand-over, not for more lag, if only a poller has stale reads', async () => {
  const [writer, reader] = [makeToken('editor'), makeToken('poller')]
  const log = [
    ...repeat(60, (nth) => readSecret(reader, nth * 1000, 'flags', 9)),
    ...repeat(3, (nth) => writeSecret(writer, 5400 + nth * 17_000, 'flags', nth + 1)),
    ...writeSecret(writer, 61_100, 'flags', 10),
    ...readSecret(reader, 61_200, 'flags', 9),
  ]
  expect(await importAndRun(log)).toEqual({ code: 2, out: expect.stringContaining('depends on such a read. Add') })
})

test('invalid bytes are replaced in a log, but are an error in a configuration', async () => {
  const folder = createFolder('latin1-')
  const run = (name: 'audit.log' | 'vault.hcl') => {
    writeFileSync(join(folder, name), `${files[name]}\n# café\n`, 'latin1')
    const io = { ...memoryIo({}), readChunks }
    return main(['import', join(folder, name)], io).then((code) => ({ code, err: io.err() }))
  }
  expect(await run('audit.log')).toMatchObject({ code: 0, err: expect.stringContaining('20 jobs') })
  expect(await run('vault.hcl')).toMatchObject({
    code: 4,
    err: expect.stringContaining('vault.hcl cannot be read: line 4 has bytes that are not valid UTF-8'),
  })
})

test('a configuration may contain U+FFFD', async () => {
  const { code, err } = await command(['import', 'vault.hcl'], {
    files: { 'vault.hcl': `${files['vault.hcl']}\n# \uFFFD\n` },
  })
  expect(code, err).toBe(0)
})

test('the stale reads of the log are in the text, the JSON and the scenario with their hand-over', async () => {
  const [writer, reader] = [makeToken('rotator'), makeToken('deployer')]
  const input = drawTimes(makeRandom(1), 20, 2000)
    .flatMap((at, nth) => [
      ...writeSecret(writer, at, 'db', nth + 1),
      ...readSecret(reader, at + 22, 'db', nth === 0 ? undefined : nth + (nth % 2)),
    ])
    .join('\n')
  expect((await command(['import', '-', '-o', 'mine.yaml'], { input })).out).toMatch(
    /stale reads +10 of 20 reads[^]*hand-overs +rotator to deployer\n[^]*\nLag has caused .*10 stale reads.*\n$/,
  )
  const { out } = await command(['import', '-', '-o', 'mine.yaml', '--verbose'], { input, env: { COLUMNS: '200' } })
  expect(out).toMatch(
    /\nThe log shows 10 stale reads among its 20 reads of KV version 2: 9 got an old version, and 1 found/,
  )
  expect(out).toContain('- rotator writes secret/data/db, and deployer reads it about 20 ms later (20 jobs).')
  expect(JSON.parse((await command(['import', '-', '--json'], { input })).out)).toMatchObject({
    clients: [
      { name: 'deployer', observed: { old_reads: 9, missing_reads: 1 } },
      { name: 'rotator', observed: null },
    ],
    hand_overs: [{ writer: 'rotator', reader: 'deployer', jobs: 20, median_gap_ms: 20 }],
    scenario: expect.stringContaining('observed: { jobs: 20, old_reads: 9, missing_reads: 1 }'),
  })
})

test.each([[[]], [['--verbose']]])('the warnings are printed with the flags %j', async (flags) => {
  const input = `${files['audit.log']}\n{"time":"2026-01-05T10:00:00Z","type":"resp`
  const { err } = await command(['import', '-', ...flags], { input })
  const { warnings } = JSON.parse((await command(['import', '-', '--json'], { input })).out) as { warnings: string[] }
  expect(warnings).not.toEqual([])
  for (const warning of [...warnings, 'Skipped: 1 line', 'do not show which requests a standby has answered'])
    expect(oneLine(err)).toContain(oneLine(warning))
})

test('without --output, the scenario is all that goes to standard output', async () => {
  const { out, err } = await command(['import', '-'], { input: files['audit.log'] })
  expect(out).toMatch(/^# Written by[^]*name: builder/)
  expect(err).toContain('Printed a scenario')
  const json = await command(['import', '-', '--json'], { input: files['audit.log'] })
  expect(JSON.parse(json.out)).toMatchObject({ clients: [{ name: 'builder', jobs: 20 }], scenario: out })
})

test('a file is overwritten only with --force, and an input never', async () => {
  const folder = createFolder('fourtwelve-import-')
  const path = join(folder, 'vault.hcl')
  writeFileSync(path, files['vault.hcl'])
  const run = (...words: string[]) => command(['import', '-o', path, ...words], { files })
  expect(await run('audit.log')).toMatchObject({ code: 4, err: expect.stringContaining('--force') })
  expect(await run(path, '--force')).toMatchObject({
    code: 4,
    err: expect.stringContaining('is an input of this command'),
  })
  expect(readFileSync(path, 'utf8')).toBe(files['vault.hcl'])
  expect((await run('audit.log', '--force')).files.get(path)).toContain('name: builder')
})

test.each([
  ['import health.json', 'is an answer of sys/health', 'probe'],
  ['import agent.hcl', 'is the configuration of a Vault Agent', 'import audit.log'],
  ['compare vault.hcl', 'is the configuration of a Vault server', 'import vault.hcl'],
  ['compare health.json', 'is an answer of sys/health', 'probe'],
  ['run audit.log', 'is an audit log', 'import audit.log'],
  ['sweep lag.json --over lag=1s,2s', 'is the result of a probe', 'import lag.json'],
  ['playground audit.log', 'is an audit log', 'import audit.log'],
  ['check audit.log', 'is an audit log', 'import audit.log'],
  ['check vault.hcl', 'is the configuration of a Vault server', 'serve --config vault.hcl'],
  ['export lag.json', 'is the result of a probe', 'import lag.json'],
  ['compare --lag lag.json', 'is the result of a probe', 'import lag.json'],
  ['serve --lag lag.json', 'is the result of a probe', 'import lag.json'],
  ['probe vault.hcl', 'is the configuration of a Vault server', 'import vault.hcl'],
  ['merge audit.log', 'is an audit log', 'import audit.log'],
  ['serve --config audit.log', 'is an audit log', 'import audit.log'],
])('`%s` says that the file %s', async (words, what, next) => {
  const { code, out, err } = await command(words.split(' '), { files })
  expect(code).toBe(4)
  expect(out + err).toContain(what)
  expect(out + err).toContain(`npx fourtwelve ${next}`)
})

test('import names the files that it reads when it gets another', async () => {
  expect(await command(['import', 'notes.txt'], { files })).toMatchObject({
    code: 4,
    err: expect.stringContaining('notes.txt is none of the files that import reads'),
  })
})

test('an output that cannot be written is reported before any log is read', () => {
  const launch = fileURLToPath(new URL('../../../fourtwelve/launch.js', import.meta.url))
  const words = [launch, 'import', 'absent.log', '--output', join(launch, 'mine.yaml')]
  const { status, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' })
  expect(status).toBe(4)
  expect(oneLine(stderr)).toContain('cannot be written')
})
