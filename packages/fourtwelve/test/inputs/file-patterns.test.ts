/** Commands expand patterns themselves, because cmd.exe and PowerShell pass them on unchanged. */

import { Command } from 'commander'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { expandFirstArgument, matchFiles, type InputKind } from '../../dist/inputs/file-patterns.js'
import { command } from '../memory-io.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'

const folder = createSharedFolder('fourtwelve (patterns) ')
const at = (name: string): string => join(folder, name)
const NAMES = ['b.log', 'a.log', '[a].log', '.a.log', '!(c){1,2}.txt', 'n2/audit.log', 'n1/audit.log', 'n1/old/1.gz']
for (const name of NAMES) {
  mkdirSync(dirname(at(name)), { recursive: true })
  writeFileSync(at(name), '')
}

async function expand(kind: InputKind, ...words: string[]): Promise<unknown> {
  const program = new Command().argument('<file...>').action(() => undefined)
  expandFirstArgument(program, kind)
  return (await program.parseAsync(words, { from: 'user' })).processedArgs[0]
}

test.each([
  ['*.log', ['[a].log', 'a.log', 'b.log']],
  ['?.log', ['a.log', 'b.log']],
  ['[b-z].log', ['b.log']],
  ['[!b].log', ['a.log']],
  ['[a].log', ['[a].log']],
  ['!(c){1,2}.*', ['!(c){1,2}.txt']],
  ['n*/audit.log', ['n1/audit.log', 'n2/audit.log']],
  ['n1/*', ['n1/audit.log']],
  ['**/*.gz', ['n1/old/1.gz']],
  ['*.none', ['*.none']],
  ['missing/*', ['missing/*']],
  ['[z-a', ['[z-a']],
  ['[z-a]', ['[z-a]']],
])('%s stands for %j', async (pattern, names) => {
  expect(await expand('files', 'first', at(pattern), '-')).toEqual(['first', ...names.map(at), '-'])
})

test('a pattern with the separator of Windows gives paths with that separator', async () => {
  const toWindows = (name: string): string => at(name).replaceAll('/', '\\')
  expect(await matchFiles(toWindows('n*/audit.log'), '\\')).toEqual(['n1/audit.log', 'n2/audit.log'].map(toWindows))
})

test.skipIf(lacksOnWindows('symbolic links without a privilege'))(
  'a pattern matches symbolic links, as the logs of Kubernetes are',
  async () => {
    symlinkSync(at('a.log'), at('n2/pod.link'))
    expect(await expand('files', at('n2/*.link'))).toEqual([at('n2/pod.link')])
  },
)

test('the words of a pasted error stay text', async () => {
  const words = ['Errors:', '*', '* permission denied', '[ERROR]', 'secret/*', 'why?']
  expect(await expand('files-or-text', ...words)).toEqual(words)
})

test.each(['run', 'import', 'check', 'merge'])('%s reads the files that a pattern matches', async (name) => {
  const { out, err } = await command([name, at('[b-z]*.log')])
  expect(out + err).toContain('b.log')
})

test('explain reads the files that a pattern matches', async () => {
  const files = { [at('b.log')]: 'required index state not present' }
  expect((await command(['explain', at('[b-z]*.log')], { files })).out).toContain('412')
})

test.each(['compare', 'sweep --over lag=1s,2s', 'playground', 'fuzz', 'export', 'token decode', 'index decode'])(
  '%s refuses a pattern with several matches',
  async (name) => {
    const { code, err } = await command([...name.split(' '), at('*.log')])
    expect(code).toBe(4)
    expect(err).toContain('matches 3 files')
  },
)

test('the pattern of npm start finds three bundled scenarios', async () => {
  const manifest = readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8')
  const patterns = manifest.match(/(?<=\\")scenarios\/[^\\]+/g) ?? []
  expect(await expand('scenarios', ...patterns)).toHaveLength(3)
  expect(await expand('scenarios', 'scenarios\\2[23]*')).toHaveLength(2)
})

test('the help quotes the pattern of a bundled scenario, which zsh would refuse outside a clone', async () => {
  const { out } = await command(['run', '--help'])
  expect(out.match(/\S*scenarios\/\S*\*\S*/g)).toEqual(['"scenarios/01*.yaml"'])
})
