/** Stores the seeds with which a search has failed. `failing-seeds.slow.test.ts` runs each of them in CI. */

import { shellQuote } from '@fourtwelve/text'
import { readFileSync, writeFileSync } from 'node:fs'
import { toNamePattern } from './round.js'

export const FAILING_SEEDS_FILE = 'test/kit/search/failing-seeds.json'

/** @typedef {{ file: string, test: string, seed: number, factor: number }} FailingSeed */

/** @type {() => FailingSeed[]} */
export const readFailingSeeds = () => JSON.parse(readFileSync(FAILING_SEEDS_FILE, 'utf8'))

/** @type {(failing: FailingSeed) => void} */
export const storeFailingSeed = (failing) =>
  writeFileSync(FAILING_SEEDS_FILE, `${JSON.stringify([...readFailingSeeds(), failing], null, 2)}\n`)

/** @type {(failing: FailingSeed) => string} */
export const formatRepeatCommand = ({ file, test, seed, factor }) =>
  `FOURTWELVE_SEED=${seed} FOURTWELVE_RUNS=${factor} FOURTWELVE_ROWS=all npx vitest run ${file} -t ${shellQuote(toNamePattern([test]))}`
