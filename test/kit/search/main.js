/**
 * `npm run search -- --time 30m [PATH...]` runs the tests that have random inputs with new seeds, until the time is up.
 * The files of this folder are JavaScript, so that Node.js 20 runs them as they are.
 */

import { parseTypedDuration } from '@fourtwelve/protocol'
import { Command, InvalidArgumentError } from 'commander'
import { availableParallelism } from 'node:os'
import { FAILING_SEEDS_FILE, formatRepeatCommand, storeFailingSeed } from './failing-seeds.js'
import { listFiles } from './round.js'
import { search } from './search.js'

/** @type {(text: string) => number} */
function readMilliseconds(text) {
  const micros = parseTypedDuration(text)
  if (micros === null || micros <= 0) throw new InvalidArgumentError('Use a duration such as 90s, 30m or 2h.')
  return micros / 1000
}

const command = new Command('npm run search --')
  .description('Runs the tests that have random inputs with new seeds, and stores each seed that fails.')
  .argument('[path...]', 'search only in the test files whose path contains one of these texts')
  .requiredOption('--time <duration>', 'how long to search, such as 30m', readMilliseconds)
  .showHelpAfterError('Example: npm run search -- --time 30m')
  .parse()

const stop = new AbortController()
const timer = setTimeout(() => stop.abort(), command.opts()['time'])
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stop.abort())

const files = listFiles(command.args)
if (files.length === 0)
  command.error(`error: no test with random inputs has "${command.args.join('" or "')}" in its path`)

const searches = await search(files, {
  workers: availableParallelism(),
  signal: stop.signal,
  onRound({ file, seed, factor }, { seconds, failures, broken }) {
    const outcome = failures.length > 0 || broken !== null ? 'FAIL' : 'ok  '
    console.log(`${outcome} ${seconds.toFixed(0).padStart(3)} s  seed ${seed}  ${factor}x the runs  ${file}`)
    if (broken !== null) console.log(`\n${broken}\n`)
    for (const { test, message } of failures) {
      const failing = { file, test, seed, factor }
      storeFailingSeed(failing)
      console.log(`\n${test}\n${message}\n\nTo repeat it: ${formatRepeatCommand(failing)}\n`)
    }
  },
})
clearTimeout(timer)

/** @type {(state: import('./search.js').State) => string[]} */
const listIn = (state) => searches.filter((each) => each.state === state).map(({ file }) => file)
const failed = listIn('failed')
const searched = listIn('searched')
const rounds = searches.reduce((total, each) => total + each.rounds, 0)

for (const file of listIn('empty')) console.log(`No test with random inputs has run in ${file}`)
if (listIn('waiting').length > 0) console.log(`The time did not suffice for ${listIn('waiting').length} of the files.`)
if (failed.length > 0) {
  console.log(`The seeds of failed tests are in ${FAILING_SEEDS_FILE}. Commit them with the fix.`)
  console.log(['FAIL  these files have failed:', ...failed].join('\n  '))
} else if (searched.length === 0) console.log('Nothing was searched.')
else console.log(`PASS  no failure in ${rounds} rounds of ${searched.length} of ${files.length} files`)
process.exitCode = failed.length > 0 ? 1 : 0
