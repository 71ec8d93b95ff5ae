/** Tests how `run --baseline` reads a baseline, and matches its files. */

import { readTextFile } from '@fourtwelve/files'
import { main } from 'fourtwelve/commands'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createFolder } from '../../../../../test/kit/folders.ts'
import { command, memoryIo } from '../../memory-io.ts'
import { FAST, SLOW, STEPS } from './baseline-jobs.ts'
import { flatten } from './files.ts'

type Files = Record<string, string>

/** Writes the files of both branches, and returns a function that runs a command in either. */
function checkOut(branches: Record<'main' | 'pr', Files>) {
  const [folder, start] = [createFolder('fourtwelve-baseline-'), process.cwd()]
  onTestFinished(() => process.chdir(start))
  for (const [branch, files] of Object.entries(branches))
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, branch, path)), { recursive: true })
      writeFileSync(join(folder, branch, path), text)
    }
  return async (branch: 'main' | 'pr', words: readonly string[]) => {
    process.chdir(join(folder, branch))
    const io = { ...memoryIo(), readText: readTextFile }
    return { code: await main(['run', '--json', ...words], io), out: io.out() }
  }
}

const listVerdicts = (out: string): Files =>
  Object.fromEntries(
    out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .map(({ file, verdict }) => [file, verdict]),
  )

const named = (text: string): string => `name: deploy\n${text}`
const [PASS, FAIL, UNKNOWN] = ['pass', 'threshold-missed', 'inconclusive']

test.each<[string, Files, Files, string[]]>([
  [
    'two files with one name',
    { 'x/a.yaml': FAST, 'y/a.yaml': SLOW },
    { 'x/a.yaml': SLOW, 'y/a.yaml': SLOW },
    [FAIL, PASS],
  ],
  ['a new name at the same path', { 'a.yaml': FAST }, { 'a.yaml': named(SLOW) }, [FAIL]],
  [
    'a new path with the same name',
    { 'a.yaml': FAST, 'b.yaml': named(FAST) },
    { 'a.yaml': FAST, 'c.yaml': named(SLOW) },
    [PASS, FAIL],
  ],
  ['a moved file', { 'x/a.yaml': FAST }, { 'y/a.yaml': SLOW }, [FAIL]],
  [
    'a moved file beside a large JSON file with many clients',
    { 'x/a.yaml': FAST, 'data.json': `[${'{"clients":1},'.repeat(200_000)}0]` },
    { 'y/a.yaml': SLOW },
    [FAIL],
  ],
  ['a renamed file', { 'a.yaml': FAST, 'b.yaml': FAST }, { 'a.yaml': FAST, 'c.yaml': SLOW }, [PASS, UNKNOWN]],
  ['two files that match one', { 'x/a.yaml': FAST }, { 'y/a.yaml': FAST, 'z/a.yaml': SLOW }, [UNKNOWN, UNKNOWN]],
  ['a new file', { 'x/a.yaml': FAST }, { 'x/a.yaml': FAST, 'y/a.yaml': SLOW, 's.yaml': STEPS }, [PASS, PASS, PASS]],
  ['a removed file', { 'a.yaml': FAST, 'b.yaml': FAST }, { 'a.yaml': FAST }, [PASS]],
  [
    'a file that has lost its clients',
    { 'a.yaml': FAST, 'b.yaml': FAST },
    { 'a.yaml': FAST, 'b.yaml': STEPS },
    [PASS, UNKNOWN],
  ],
  ['an unrelated file', { 'a.yaml': FAST }, { 'b.yaml': FAST }, [UNKNOWN]],
  ['only steps', { 's.yaml': STEPS }, { 's.yaml': STEPS, 't.yaml': STEPS }, [UNKNOWN, UNKNOWN]],
])('%s', async (_, before, after, verdicts) => {
  const run = checkOut({ main: before, pr: after })
  const saved = await run('main', Object.keys(before))
  writeFileSync('../main.json', saved.out)
  const files = Object.keys(after)
  const expected = Object.fromEntries(files.map((file, at) => [file, verdicts[at]]))
  for (const words of [
    [...files, '--baseline', '../main'],
    [...files.toReversed(), '--baseline', '../main.json'],
  ]) {
    const { code, out } = await run('pr', words)
    expect([code, listVerdicts(out)]).toEqual([
      verdicts.includes(FAIL) ? 3 : verdicts.includes(UNKNOWN) ? 2 : 0,
      expected,
    ])
  }
})

test('a directory may have other YAML files, and scenarios that are not run', async () => {
  const kept = { 'a.yaml': FAST, 'other.yaml': FAST }
  const run = checkOut({
    main: { ...kept, 'compose.yaml': 'clients: [a]' },
    pr: { ...kept, 'new.yaml': SLOW, 'notes/a.txt': '' },
  })
  expect((await run('pr', ['a.yaml', 'new.yaml', '--baseline', '../main'])).code).toBe(0)
  for (const wrong of ['notes', '.']) expect((await run('pr', ['a.yaml', '--baseline', wrong])).code).toBe(2)
})

const FILES = { 'a.yaml': FAST, 'b.yaml': `name: Déploiement\n${FAST}` }
const indent = (value: unknown): string => JSON.stringify(value, null, 2)
const joinRows = (rows: readonly unknown[]): string => `${rows.map((row) => JSON.stringify(row)).join('\n')}\n`
const changeFirst = (change: (row) => object) => (rows) => joinRows(rows.with(0, { ...rows[0], ...change(rows[0]) }))

test.each([
  ['is indented', (rows) => rows.map(indent).join('\n'), 0, 'No figure is worse'],
  ['is an array', indent, 0, 'No figure is worse'],
  ['has blank lines', (rows) => joinRows(rows).replaceAll('\n', '\r\n\r\n'), 0, 'No figure is worse'],
  ['has no samples', changeFirst(() => ({ version: undefined, sample: undefined })), 2, 'an older release'],
  ['no longer parses', changeFirst(({ source }) => ({ source: { ...source, text: 'colour: 1' } })), 2, 'a.yaml:1:1'],
  ['is from a newer release', changeFirst(() => ({ baseline_format: 4 })), 4, 'a newer release'],
  ['is damaged', changeFirst(() => ({ sample: {} })), 4, '`sample.valid` is missing'],
  ['was saved twice', (rows) => joinRows([...rows, rows[0]]), 4, 'two results for a.yaml'],
  [
    'has a banner',
    (rows) => `\n> app@1.0.0 save\n> fourtwelve run\n\n${joinRows(rows)}`,
    4,
    'line 2, but the banner of `npm run`',
  ],
  ['has a message', (rows) => `${joinRows(rows)}npm error code 3\n`, 4, 'no JSON in line 3'],
  ['is cut off', (rows) => joinRows(rows).slice(0, -500), 4, 'is cut off or damaged in line 2'],
  ['is indented and cut off', (rows) => indent(rows).slice(0, -500), 4, 'is cut off'],
  ['is empty', () => '', 4, 'the shell has emptied it'],
])('a baseline that %s', async (_, write, expected, text) => {
  const saved = (await command(['run', 'a.yaml', 'b.yaml', '--json'], { files: FILES })).out
  expect(saved).toMatch(/^\p{ASCII}+$/u)
  const files = {
    ...FILES,
    'main.json': write(
      saved
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ),
  }
  const { code, out, err } = await command(['run', 'a.yaml', 'b.yaml', '--baseline', 'main.json'], { files })
  expect([code, flatten(out + err)]).toEqual([expected, expect.stringContaining(text)])
})
