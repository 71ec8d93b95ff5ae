import { expect, test } from 'vitest'
import { EVERYDAY } from '../../src/terminal/everyday.ts'
import { command } from '../memory-io.ts'

const readHelp = async (...words: string[]) => (await command(words, { isTerminal: true })).out

const listCommands = (help: string) =>
  help
    .split('\n\n')
    .filter((block) => /^(?!Options|Arguments|Help|Start here)[A-Z].*:\n {2}[a-z]/.test(block))
    .flatMap((block) => [...block.matchAll(/^ {2}([a-z-]+)/gm)].map(([, name]) => name))

const commands = listCommands(await readHelp('--help'))

test.each(['', ...commands])('%s -h fits into 30 lines of 80 columns, and has an example', async (name) => {
  const help = await readHelp(...(name === '' ? [] : [name]), '-h')
  const lines = help.trimEnd().split('\n')
  expect(lines.length).toBeLessThanOrEqual(30)
  expect(lines.filter(({ length }) => length > 80)).toEqual([])
  expect(help).toMatch(/^ {2}\$ .*fourtwelve /m)
  expect(lines.at(-1)).toMatch(/^hint: fourtwelve .*--help/)
})

test.each(Object.entries(EVERYDAY))('%s -h shows its everyday options, and --help shows more', async (path, names) => {
  const words = path.split(' ').slice(1)
  const [short, full] = [await readHelp(...words, '-h'), await readHelp(...words, '--help')]
  for (const name of names) expect(short).toMatch(new RegExp(`^ {2}(-\\w, )?${name} `, 'm'))
  expect(full.length).toBeGreaterThan(short.length)
})

test('the main help has a question for each command that shows what lag costs', async () => {
  const help = await readHelp('--help')
  for (const name of ['compare FILE', 'sweep FILE --over lag=1s,5s', 'fuzz FILE', 'bench'])
    expect(help).toMatch(new RegExp(`^ {2}\\$ fourtwelve ${name} .*\\?$`, 'm'))
})

test('the main help lists the everyday commands before the rare ones', () => {
  const lastEveryday = Math.max(...EVERYDAY['fourtwelve'].map((name) => commands.indexOf(name)))
  for (const rare of ['cleanup', 'mutants', 'export']) expect(commands.indexOf(rare)).toBeGreaterThan(lastEveryday)
})
