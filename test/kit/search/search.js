/** Divides the time of a search evenly among the test files. A round runs one file with one new seed. */

import { randomInt } from 'node:crypto'
import { runRound } from './round.js'

/** After a shorter round, the next one makes twice the runs, so that less of its time goes into starting vitest. */
const ROUND_SECONDS = 10
const FACTOR_MAX = 256
const SEED_MAX = 1_000_000_000

/**
 * @typedef {'waiting' | 'searched' | 'empty' | 'failed'} State
 * A file is `waiting` until its first round has ended, and `empty` if no test with random inputs ran in that round.
 * @typedef {import('./round.js').Round} Round
 * @typedef {import('./round.js').Outcome} Outcome
 * @typedef {{ file: string, state: State, rounds: number, seconds: number, factor: number, tests?: string[] }} Search
 * @typedef {{ workers: number, signal: AbortSignal, onRound: (round: Round, outcome: Outcome) => void }} Options
 */

/**
 * Runs rounds until the signal is aborted, or every file has failed or is empty.
 * @type {(files: readonly string[], options: Options) => Promise<Search[]>}
 */
export async function search(files, { workers, signal, onRound }) {
  /** @type {Search[]} */
  const searches = files.map((file) => ({ file, state: 'waiting', rounds: 0, seconds: 0, factor: 1 }))
  /** @type {Search[]} */
  const queue = []
  // The random order gives every file the same chance in a short search.
  for (const each of searches) queue.splice(randomInt(queue.length + 1), 0, each)

  async function work() {
    for (let next = queue.shift(); next !== undefined && !signal.aborted; next = queue.shift()) {
      const round = { file: next.file, seed: randomInt(1, SEED_MAX), factor: next.factor, tests: next.tests }
      const outcome = await runRound(round, signal)
      if (outcome === null) return
      addOutcome(next, outcome)
      if (next.state !== 'empty') onRound(round, outcome)
      if (next.state === 'searched') queue.push(next)
      queue.sort((one, other) => one.seconds - other.seconds)
    }
  }

  await Promise.all(Array.from({ length: workers }, work))
  return searches
}

/** @type {(search: Search, outcome: Outcome) => void} */
function addOutcome(search, { seconds, failures, broken, passed, randomTests }) {
  const isEmpty = passed === 0 || randomTests?.length === 0
  search.state = failures.length > 0 || broken !== null ? 'failed' : isEmpty ? 'empty' : 'searched'
  search.rounds += isEmpty ? 0 : 1
  search.seconds += seconds
  if (seconds < ROUND_SECONDS) search.factor = Math.min(FACTOR_MAX, 2 * search.factor)
  // Later rounds leave out the tests with fixed inputs.
  if (randomTests !== undefined) search.tests = randomTests
}
