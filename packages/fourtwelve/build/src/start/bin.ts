#!/usr/bin/env node
/** The entry point of the command `fourtwelve` in the npm package. */

import { join } from 'node:path'
import { keepCode, loadFile } from './code-cache.ts'

type Launch = (argv: readonly string[]) => Promise<number>

const words = process.argv.slice(2)
const [word = ''] = words
const isCommand = /^[a-z]+$/.test(word) && !words.includes('--help') && !words.includes('-h')
const { launch } = loadFile<{ readonly launch: Launch }>(
  join(import.meta.dirname, '../dist/launch.cjs'),
  isCommand ? word : 'help',
)
keepCode()
void launch(words).then((code) => (process.exitCode = code))
