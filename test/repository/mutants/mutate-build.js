/**
 * Checks that `npm test` notices each known bug: puts one mutant at a time into a copy of the build, and runs tests
 * until one fails. Run it after removing or shortening tests: `npm run test:mutants [NAME...]`.
 *
 * `mutant-tests.json` names a test that noticed each mutant. That test runs first, and the others only if it passes.
 * `UPDATE=1` stores the tests that were found. This file is JavaScript, so that Node.js 20 runs it as it is.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { basename, join, relative, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileOrExit } from '../../../packages/fourtwelve/clone/compile.js'
import { readSources, ROOT } from '../../../packages/fourtwelve/clone/sources.js'

await compileOrExit(readSources(ROOT))
const { ALL_MUTANTS } = await import('../../../packages/checking/mutants/dist/all-mutants.js')
const { mutatedText } = await import('../../../packages/checking/mutants/dist/mutant-text.js')

const KNOWN_FILE = join(ROOT, 'test/repository/mutants/mutant-tests.json')
const known = JSON.parse(readFileSync(KNOWN_FILE, 'utf8'))

/** The tests of the mutants themselves would fail for any mutant, so the copies lack them. */
const MUTANT_TESTS = join(ROOT, 'packages/checking/mutants/test')
const COPIES_MAX = 4

const names = process.argv.slice(2)
const unknown = names.filter((name) => !ALL_MUTANTS.some((mutant) => mutant.name === name))
if (unknown.length > 0) throw new Error(`unknown mutants ${unknown.join(', ')}: see \`fourtwelve mutants --list\``)
const waiting = ALL_MUTANTS.filter(({ name }) => names.length === 0 || names.includes(name))
const survivors = []

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'fourtwelve-mutants-')))
try {
  const count = Math.min(availableParallelism(), waiting.length, COPIES_MAX)
  const copies = Array.from({ length: count }, (_, at) => copyRepository(join(folder, String(at))))
  await checkBaseline(copies[0])
  const outcomes = await Promise.allSettled(copies.map(testWaitingMutants))
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  console.log(`${survivors.length} survive`)
  process.exitCode = survivors.length === 0 ? 0 : 1
} finally {
  rmSync(folder, { recursive: true, force: true })
}

/** A test that also fails without a mutant would seem to notice it. */
async function checkBaseline(copy) {
  const tests = waiting.flatMap(({ name }) => known[name] ?? []).filter(({ test }) => test !== undefined)
  const failed = tests.length === 0 ? null : await findFailure(copy, selectTests(tests))
  if (failed !== null) throw new Error(`${failed.file} fails without a mutant: ${failed.test}`)
}

async function testWaitingMutants(copy) {
  for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
    const file = join(copy, 'node_modules/@fourtwelve', mutant.package, 'dist', `${mutant.file}.js`)
    const text = readFileSync(file, 'utf8')
    const mutated = mutatedText(
      text,
      mutant,
      pathToFileURL(join(copy, 'packages/checking/mutants/dist/all-mutants.js')).href,
    )
    writeFileSync(file, mutated)
    let failed = null
    for (const selection of listSelections(mutant, file, copy)) failed ??= await findFailure(copy, selection)
    if (readFileSync(file, 'utf8') !== mutated) throw new Error(`${file} was rebuilt, so ${mutant.name} was not tested`)
    writeFileSync(file, text)
    console.log(`${mutant.name.padEnd(32)}${failed === null ? 'SURVIVES' : `${failed.file}: ${failed.test}`}`)
    if (failed === null) survivors.push(mutant)
    else if (failed.test !== known[mutant.name]?.test) noteSearch(mutant.name, failed)
  }
}

/**
 * Returns the arguments of vitest for each attempt: the known test, its file, the scenarios, the mutated package, and
 * all.
 */
function listSelections({ name }, file, copy) {
  const [ownPackage] = relative(copy, realpathSync(file)).split(`${sep}dist${sep}`)
  const ofKnownTest = known[name]?.test === undefined ? [] : [selectTests([known[name]])]
  const ofKnownFile = known[name] === undefined ? [] : [[known[name].file]]
  return [...ofKnownTest, ...ofKnownFile, ['test/simulated/scenarios/scenarios.test.ts'], [ownPackage], []]
}

function selectTests(tests) {
  const patterns = tests.map(({ test }) => test.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&'))
  return [...new Set(tests.map(({ file }) => file)), `--testNamePattern=^(${patterns.join('|')})$`]
}

function noteSearch(name, failed) {
  known[name] = failed
  if (process.env.UPDATE === '1') writeFileSync(KNOWN_FILE, `${JSON.stringify(known, null, 2)}\n`)
  else console.log(`${name} needed a search. To store its test: UPDATE=1 npm run test:mutants ${name}`)
}

/** With the build, and with links to installed packages; those of this repository lead into the copy. */
function copyRepository(copy) {
  // The bundle would run without the mutant.
  const isCopied = (path) =>
    path !== MUTANT_TESTS && !['node_modules', '.git', 'tmp', 'release'].includes(basename(path))
  cpSync(ROOT, copy, { recursive: true, preserveTimestamps: true, filter: isCopied })
  const [from, to] = [join(ROOT, 'node_modules'), join(copy, 'node_modules')]
  mkdirSync(join(to, '@fourtwelve'), { recursive: true })
  const own = ['@fourtwelve', 'fourtwelve']
  for (const name of readdirSync(from).filter((other) => !own.includes(other) && !other.startsWith('.vite')))
    symlinkSync(join(from, name), join(to, name))
  for (const name of ['fourtwelve', ...readdirSync(join(from, '@fourtwelve')).map((one) => `@fourtwelve/${one}`)])
    symlinkSync(join(copy, relative(ROOT, realpathSync(join(from, name)))), join(to, name))
  return copy
}

/** Runs the selected tests of `npm test`, and returns the file and the name of one that fails, or null if all pass. */
async function findFailure(copy, selection) {
  const results = join(copy, 'results.json')
  rmSync(results, { force: true })
  const vitest = [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', '--project=quick*']
  const output = ['--bail=1', '--passWithNoTests', '--reporter=json', `--outputFile=${results}`]
  const words = [...vitest, ...output, ...selection]
  const [status] = await once(spawn(process.execPath, words, { cwd: copy, stdio: 'ignore' }), 'exit')
  if (status === 0) return null
  const { testResults } = JSON.parse(readFileSync(results, 'utf8'))
  const failed = testResults.find((file) => file.status === 'failed')
  if (failed === undefined) throw new Error(`vitest ${selection.join(' ')} exited with ${status}, but no test failed`)
  const test = failed.assertionResults.find((result) => result.status === 'failed')
  return {
    file: relative(copy, failed.name).replaceAll(sep, '/'),
    test: test?.fullName ?? failed.message.split('\n')[0],
  }
}
