import { readFileSync } from 'node:fs'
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
  expect(help).toMatch(/ {2}\$ .*fourtwelve /)
  expect(lines.at(-1)).toMatch(/^hint: fourtwelve .*--help/)
})

test.each(Object.entries(EVERYDAY))('%s -h shows its everyday options, and --help shows more', async (path, names) => {
  const words = path.split(' ').slice(1)
  const [short, full] = [await readHelp(...words, '-h'), await readHelp(...words, '--help')]
  for (const name of names) expect(short).toMatch(new RegExp(`^ {2}(-\\w, )?${name} `, 'm'))
  expect(full.length).toBeGreaterThan(short.length)
})

const readFromRoot = (path: string) => readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8')

test.each(['-h', '--help'])("%s lists the commands in the README's order, and has one guide", async (flag) => {
  const help = await readHelp(flag)
  const firsts = ['run', 'grade', 'bench', 'probe']
  expect(listCommands(help).filter((name) => firsts.includes(name))).toEqual(firsts)
  expect(help.split('\n\n').filter((block) => block.includes('$ '))).toEqual([expect.stringMatching(/^Start here:/)])
})

test("the help and npm start lead to the vitest example, and to the README's benchmark", async () => {
  const [bench] = /fourtwelve bench [^`]+/.exec(readFromRoot('README.md'))
  for (const text of [await readHelp('-h'), await readHelp('--help'), readFromRoot('scenarios/next-steps.txt')]) {
    const [, page] = /fourtwelve run [^]*Property tests.* (\S+\.md)[^]*fourtwelve bench [^]*A real cluster/.exec(text)
    expect(readFromRoot(page)).toContain("from 'vitest'")
    expect(text).toContain(`${bench}\n`)
  }
})

test('the main help lists the everyday commands before the rare ones', () => {
  const lastEveryday = Math.max(...EVERYDAY['fourtwelve'].map((name) => commands.indexOf(name)))
  for (const rare of ['cleanup', 'mutants', 'export']) expect(commands.indexOf(rare)).toBeGreaterThan(lastEveryday)
})
