/**
 * Ends the log of `.ci/run`: times, skips, failures, and the counts. CI has every program that a test needs, so no skip
 * is expected. A step that skips a test, runs none, or fails without a failing test counts as one failure.
 * The tests that are left to `test:long` or to the search are not skips: they are counted on lines of their own.
 */

import { existsSync, readFileSync } from 'node:fs'
import { availableParallelism, cpus } from 'node:os'
import { join, relative } from 'node:path'

/** The summary lists the files that need more CPU time than this. */
const FILE_SECONDS_MAX = 20
/** The summary warns of a run that takes longer than this. No time makes a run fail. */
const TOTAL_MINUTES_MAX = 40
const LOG_LINES_MAX = 30
const MESSAGE_LENGTH_MAX = 1_000
const LEFT_TO_LONG = 'left to test:long'
const LEFT_TO_SEARCH = 'left to search'
/** This variable selects the rows of slow tables. */
const SELECTION = `FOURTWELVE_ROWS=${process.env['FOURTWELVE_ROWS']}`

const [folder = '.', totalSeconds = '0'] = process.argv.slice(2)

/** @type {(name: string) => string[]} */
const readLines = (name) => readFileSync(join(folder, name), 'utf8').trimEnd().split('\n')

/** @type {(step: string) => import('vitest/node').JsonTestResult[]} */
function readResults(step) {
  try {
    return JSON.parse(readFileSync(join(folder, `${step}.json`), 'utf8')).testResults
  } catch {
    // A test step without results is reported as one in which no test ran.
    return []
  }
}

/** @type {(step: string) => Map<string, number>} */
function readCpuSeconds(step) {
  const lines = existsSync(join(folder, `${step}.json.cpu`)) ? readLines(`${step}.json.cpu`) : []
  return new Map(lines.map((line) => [line.slice(line.indexOf(' ') + 1), Number.parseFloat(line)]))
}

/** @type {(label: string, ...seconds: number[]) => void} */
const printTimes = (label, ...seconds) =>
  console.log(`${seconds.map((each) => `${each.toFixed(0).padStart(6)} s`).join('')}  ${label}`)

const total = { passed: 0, failed: 0, skipped: 0 }
let leftToLong = 0
let leftToSearch = 0
let totalCpuSeconds = 0
/** @type {string[]} */
const problems = []
/** @type {{ label: string, wall: number, seconds: number }[]} */
const files = []

console.log(`Steps, some of which overlap, on ${availableParallelism()} cores (${cpus()[0]?.model}):`)
console.log('    wall     CPU')
for (const line of readLines('steps')) {
  const [kind, step = '', code, wall, user = 0, system = 0] = line.split(' ')
  const cpuSeconds = Number(user) + Number(system)
  totalCpuSeconds += cpuSeconds
  printTimes(step, Number(wall), cpuSeconds)
  const count = { passed: 0, failed: 0, skipped: 0 }
  const cpuOfFiles = readCpuSeconds(step)
  for (const { name, status: ofFile, message, startTime, endTime, assertionResults } of readResults(step)) {
    const label = `${relative('.', name)} (${step})`
    files.push({ label, wall: (endTime - startTime) / 1_000, seconds: cpuOfFiles.get(name) ?? 0 })
    if (message) problems.push(`failed: ${label}: ${message.slice(0, MESSAGE_LENGTH_MAX)}`)
    for (const { status, ancestorTitles, fullName, failureMessages } of assertionResults) {
      if (ancestorTitles.includes(LEFT_TO_LONG)) {
        leftToLong += 1
        continue
      }
      if (ancestorTitles.includes(LEFT_TO_SEARCH)) {
        leftToSearch += 1
        continue
      }
      const outcome = status === 'passed' || status === 'failed' ? status : 'skipped'
      count[outcome] += 1
      const why = (failureMessages ?? []).join('\n').slice(0, MESSAGE_LENGTH_MAX)
      if (outcome !== 'passed') problems.push(`${outcome}: ${label}: ${fullName}\n${why}`.trimEnd())
    }
    const variables = step === 'long' ? `${SELECTION} FOURTWELVE_LONG=1` : SELECTION
    if (ofFile === 'failed')
      problems.push(['To repeat it:', variables, 'npx vitest run', relative('.', name)].join(' '))
  }
  const log = readLines(`${step}.log`)
  if (count.skipped > 0)
    problems.push(...new Set(log.filter((text) => text.startsWith('skipped: '))), `failed: ${step} skipped tests`)
  const isBroken = code !== '0' || (kind === 'test' && count.passed === 0)
  if (isBroken && count.failed === 0)
    problems.push(
      `failed: ${step} ${code === '0' ? 'ran no test' : `exited with ${code}`}`,
      ...log.slice(-LOG_LINES_MAX),
    )
  total.passed += count.passed
  total.failed += Math.max(count.failed, isBroken || count.skipped > 0 ? 1 : 0)
  total.skipped += count.skipped
}

printTimes('total', Number(totalSeconds), totalCpuSeconds)
const slowFiles = files.filter(({ seconds }) => seconds > FILE_SECONDS_MAX).toSorted((a, b) => b.seconds - a.seconds)
if (slowFiles.length > 0) console.log(`Files with a CPU time of over ${FILE_SECONDS_MAX} s:`)
for (const { wall, seconds, label } of slowFiles) printTimes(label, wall, seconds)
const isWholeRun = existsSync(join(folder, 'long-files'))
const minutes = Math.ceil(Number(totalSeconds) / 60)
if (isWholeRun && minutes > TOTAL_MINUTES_MAX)
  console.log(`warning: this run took ${minutes} minutes, which is more than ${TOTAL_MINUTES_MAX}`)
for (const problem of problems) console.log(problem)
if (leftToSearch > 0) console.log(`Left to npm run search: ${leftToSearch} rows of tables`)
const longFiles = isWholeRun ? readLines('long-files').length : 0
const andFiles = longFiles === 0 ? '' : `, and ${longFiles} whole files`
if (leftToLong + longFiles > 0)
  console.log(`Left to npm run test:long: ${leftToLong} tests or rows of tables${andFiles}`)
console.log(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`)
process.exitCode = total.failed > 0 ? 1 : 0
