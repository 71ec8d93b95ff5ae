/** Runs the scenarios in this folder. Each one checks the rules of docs/vault/ that its comments cite. */

import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { listRepositoryFiles } from '../../kit/repository-files.ts'
import { explainVerdict, runScenario } from '../../kit/run-scenario.ts'

const files = listRepositoryFiles('test/simulated/rules').filter((path) => path.endsWith('.yaml'))

test.each(files)('%s passes', async (path) => {
  const report = await runScenario(fileURLToPath(new URL(`../../../${path}`, import.meta.url)))
  expect(explainVerdict(report)).toEqual(['pass'])
})
