import { main } from 'fourtwelve/commands'
import { mkdirSync, mkdtempSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { loadScenario } from '../../dist/inputs/load-scenario.js'
import { readScenario } from '../../dist/inputs/shipped-scenarios.js'
import { createTraceSource } from '@fourtwelve/files/trace-files'
import { readTextFile } from '@fourtwelve/files'
import { command, memoryIo } from '../memory-io.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'

const folder = createSharedFolder('typed-')

const CLEAN = 'question: Café?\ntopology:\n  standbys: 2\nsteps:\n  - wait: 1s\n'
const load = (text: string) => loadScenario('a.yaml', { set: [], seed: null, readText: () => ({ text }) })

test.each([
  ['300MS', '300ms'],
  ['300 ms', '300ms'],
  ['2sec', '2s'],
  ['1 min 30 s', '90s'],
  ['300 ms .. 3 Seconds', '300ms..3s'],
])('the lag %s is %s', (typed, clean) => {
  expect(load(`${CLEAN}lag: ${typed}`)).toEqual(load(`${CLEAN}lag: ${clean}`))
})

test.each([
  ['1,5s', 'a duration has no comma: write 1.5s'],
  ['1,500ms', 'a duration has no comma: write 1500ms or 1.500ms'],
  ['300ms-3s', 'a range has two dots: write 300ms..3s'],
  ['1..3s', 'missing unit: write 1s..3s'],
  ['300..3s', 'missing unit: give each end one, as in 300ms..3s'],
  ['3s..1s', 'the shorter time comes first: write 1s..3s'],
  ['1s..2s..3s', 'a range has two ends, as in 300ms..3s'],
])('every command explains --lag %s alike', async (lag, why) => {
  for (const [name = '', ...rest] of [
    ['compare'],
    ['sweep', '--over', 'standbys=1,2'],
    ['serve', '--port', '0'],
    ['exec', 'true'],
  ])
    expect(await command([name, '--lag', lag, ...rest])).toMatchObject({
      code: 4,
      err: `fourtwelve: --lag ${lag}: ${why}\n`,
    })
})

test.each([
  [`\`\`\`yaml\n${CLEAN}\`\`\`\n`, /a\.yaml:1:1: .*code fence/],
  [`${CLEAN}\`\`\`\n`, /a\.yaml:6:1: .*code fence/],
  [CLEAN.replaceAll(' ', '\u00A0'), /no-break space/],
  [CLEAN.replace('  ', '\u00A0 '), /a\.yaml:3:1: .*no-break space/],
  [CLEAN.replaceAll('\n', '\r'), /CR alone/],
  [`# A comment\rlag: 1s\n${CLEAN}`, /a\.yaml:1:12: .*CR alone/],
])('the error for the pasted scenario %j names the cause', async (text, cause) => {
  expect(await command(['run', 'a.yaml'], { files: { 'a.yaml': text } })).toMatchObject({
    code: 4,
    err: expect.stringMatching(cause),
  })
})

test('a bundled scenario does not stand in for a file of the same name that cannot be read', () => {
  const read = { error: 'line 1 has bytes that are not valid UTF-8' }
  const name = `scenarios/${readdirSync(new URL('../../../../scenarios', import.meta.url)).toSorted()[0]}`
  expect(readScenario(name, () => read)).toEqual(read)
})

test('files are read with a byte order mark, and up to a limit', () => {
  const file = join(folder, 'a.yaml')
  const marked = `\uFEFF${CLEAN}`
  for (const bytes of [marked, Buffer.from(marked, 'utf16le'), Buffer.from(marked, 'utf16le').swap16()]) {
    writeFileSync(file, bytes)
    expect(readTextFile(file)).toEqual({ text: CLEAN })
  }
  writeFileSync(file, Buffer.alloc(2 ** 20 + 1))
  expect(readTextFile(file, 2 ** 20)).toEqual({ error: 'is larger than the limit of 1 MiB' })
})

test('one Latin-1 byte is an error, and never changes the other characters', () => {
  const file = join(folder, 'mixed.yaml')
  writeFileSync(file, Buffer.concat([Buffer.from('password: pässwörd\n'), Buffer.from('# café\n', 'latin1')]))
  expect(readTextFile(file)).toEqual({ error: 'line 2 has bytes that are not valid UTF-8: save the file as UTF-8' })
  expect(readTextFile(file, undefined, 'replace')).toEqual({ text: 'password: pässwörd\n# caf\uFFFD\n' })
})

test.skipIf(lacksOnWindows('symbolic links without a privilege'))(
  'an error quotes only a CSV file below the directory of the scenario',
  () => {
    const own = join(folder, 'own')
    mkdirSync(own)
    for (const file of ['../other.csv', '.env', 'notes', 'lag.csv'])
      writeFileSync(join(own, file), 'secret,a_ms\n1,secret\n')
    symlinkSync('../other.csv', join(own, 'link.csv'))
    const read = createTraceSource(own, readTextFile, [])
    for (const column of ['a_ms', 'b_ms']) {
      expect(read('lag.csv', column)).toEqual({ error: expect.stringContaining('secret') })
      for (const file of ['../other.csv', '.env', 'notes', 'link.csv', '.'])
        expect(read(file, column)).toEqual({ error: expect.not.stringContaining('secret') })
    }
  },
)

test('a trace outside the directory works as in the releases, but only a column of times', () => {
  writeFileSync(join(folder, 'shared.csv'), 'salary,lag_ms\n9000,2\n')
  const read = createTraceSource(mkdtempSync(join(folder, 'scenarios-')), readTextFile, [])
  expect(read('../shared.csv', 'lag_ms')).toEqual({ values: [2000] })
  for (const column of ['salary', 'salary_ms', 'salary,lag_ms'])
    expect(read('../shared.csv', column)).toEqual({ error: expect.not.stringContaining('9000') })
})

test('a terminal gets our colors, and no control sequence of a scenario', async () => {
  const files = { 'a.yaml': CLEAN.replace('Café?', '"a\\e[31mb\\e]0;c\\a"') }
  const { out } = await command(['run', 'a.yaml'], { files, isTerminal: true, env: { TERM: 'xterm' } })
  expect(out).toContain('a\\u001b[31mb\\u001b]0;c\\u0007')
  expect(out).toContain('\u001B[1ma\\u001b[31mb\\u001b]0;c\\u0007\u001B[22m')
})

test('a long run says how far it is, and one that cannot end is refused', async () => {
  const wait = (time: string) => ({ files: { 'a.yaml': CLEAN.replace('1s', time) } })
  const io = memoryIo(wait('1h'))
  let now = 0
  await main(['run', 'a.yaml', '--set', 'skip_idle_time=false'], { ...io, now: () => (now += 60_000) })
  expect(io.err()).toMatch(/^\[\d+s\] running a\.yaml: at [1-9]\w+ of 1h$/m)
  expect(await command(['run', 'a.yaml'], wait('3651d'))).toMatchObject({
    code: 4,
    err: expect.stringContaining('3650 days'),
  })
  expect(await command(['run', '--live', 'a.yaml'], wait('25d'))).toMatchObject({
    code: 4,
    err: expect.stringContaining('24 days'),
  })
})

test('a repeated list adds up', async () => {
  const { out } = await command(['mutants', '--list', '--only', 'off-by-one', '--only', 'dirty-read'])
  expect(out).toContain('off-by-one')
  expect(out).toContain('dirty-read')
})

test.each(['60', '80'])('help keeps its columns and its YAML in %s columns', async (COLUMNS) => {
  const help = async (name: string) => (await command([name, '--help'], { env: { COLUMNS } })).out
  expect(await help('compare')).toMatch(/read-your-writes-retry-5 {2,}send/)
  expect(await help('ctl')).toMatch(/hold \[options\] \[link\] {2,}make/)
  const [, example = ''] = /are optional\):\n([^]*?)\n\n/.exec(await help('serve')) ?? []
  expect(parse(example)).toMatchObject({ election_timeout: '5s', given: { approles: { ci: {} }, requests: [{}] } })
})
