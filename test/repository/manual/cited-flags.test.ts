/** Checks that a flag which a message or the manual writes after the name of a command is an option of that command. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { command } from '../../../packages/fourtwelve/test/memory-io.ts'
import { listRepositoryFiles } from '../../kit/repository-files.ts'

const ROOT = new URL('../../..', import.meta.url)
const COMMANDS = 'run compare sweep fuzz grade exec serve probe import explain bench check'.split(' ')
/** The upgrade guide also names the flags of earlier releases, which the help hides. */
const FILES = listRepositoryFiles()
  .filter((file) => /README\.md$|^docs\/.*\.md$|^packages\/.*\/src\/.*\.ts$/.test(file))
  .map((file) => ({ file, text: readFileSync(new URL(file, ROOT), 'utf8') }))

test.each(COMMANDS)('every flag that is cited for %s exists', async (name) => {
  const { out: help } = await command([name, '--help'])
  const flags = new Set(['--help', ...Array.from(help.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm), ([, flag]) => flag)])
  const citation = new RegExp(`(?:fourtwelve |\`|see )${name} (--[a-z][\\w-]*)`, 'g')
  const cited = FILES.flatMap(({ file, text }) => Array.from(text.matchAll(citation), ([, flag]) => ({ file, flag })))
  expect(cited).not.toEqual([])
  expect(cited.filter(({ flag }) => !flags.has(flag))).toEqual([])
})
