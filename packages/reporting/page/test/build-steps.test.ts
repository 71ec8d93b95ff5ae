/** The pages are built again only after a change to a file that is in them. */

import { readTemplate } from '@fourtwelve/page/templates'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { findStep, runStep } from '../build/dist/build-steps.js'

test.each<[string, number, (root: string) => void]>([
  ['an input is written with the same text', 1, (root) => writeFileSync(join(root, 'input.js'), 'one')],
  ['another file is written', 1, (root) => writeFileSync(join(root, 'other.js'), 'two')],
  ['an input is edited', 2, (root) => writeFileSync(join(root, 'input.js'), 'two')],
  ['an input is deleted', 2, (root) => rmSync(join(root, 'input.js'))],
  ['a file is added to an input folder', 2, (root) => writeFileSync(join(root, 'style/new.css'), '')],
])('after %s, a step has run %i times', async (_, expected, change) => {
  const root = createFolder('fourtwelve-steps-')
  mkdirSync(join(root, 'style'))
  writeFileSync(join(root, 'input.js'), 'one')
  let count = 0
  const run = () => runStep('step', async () => ({ result: ++count, inputs: ['input.js', 'style'] }), root)
  await run()
  change(root)
  expect((await run()).result).toBe(expected)
})

test('a step runs again if an input was edited while it ran', async () => {
  const root = createFolder('fourtwelve-steps-')
  const input = join(root, 'input.js')
  writeFileSync(input, 'one')
  async function readAndEdit() {
    const result = readFileSync(input, 'utf8')
    // The clock of a file system is coarser than that of the process.
    await sleep(50)
    writeFileSync(input, 'two')
    return { result, inputs: ['input.js'] }
  }
  await runStep('step', readAndEdit, root)
  expect((await runStep('step', readAndEdit, root)).result).toBe('two')
})

test('the pages depend on the simulator and the styles, and not on the command line or the tools', () => {
  readTemplate('template')
  const inputs = findStep('pages')?.inputs.map((input) => input.replaceAll(sep, '/'))
  expect(inputs).toEqual(expect.arrayContaining(['../../vault/node/dist/step.js', 'src/style']))
  expect(inputs?.filter((input) => /^\.\.\/\.\.\/(fourtwelve|tools\/importer|runtimes\/live)\//.test(input))).toEqual(
    [],
  )
})
