/**
 * Bugs that were found, each with the scenario that showed it: in the node, in a runtime, or in an invariant that
 * raised a false alarm. A file is named after what was wrong, and keeps the seed that showed it.
 */

import { readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { explainVerdict, runScenario } from '../../kit/run-scenario.ts'

const DIRECTORY = fileURLToPath(new URL('.', import.meta.url))
const files = readdirSync(DIRECTORY).filter((name) => name.endsWith('.yaml'))

test.each(files)('%s passes', async (name) => {
  expect(explainVerdict(await runScenario(`${DIRECTORY}${name}`))).toEqual(['pass'])
})
