/** The search for a lag limit may call a key searched only if the generated workloads vary that key. */

import { parseScenario } from '@fourtwelve/scenario'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { KEYS } from '../../../packages/checking/comparison/dist/lag-limits/keys.js'
import { CHOICES, writeFile } from './generated-jobs.ts'

function listUnvaried(group, objects) {
  return Object.entries(KEYS[group]).flatMap(([key, treatment]) => {
    const values = objects.map((object) => object[key])
    if (treatment === 'nested') return listUnvaried(key, values.flat().filter(Boolean))
    const isVaried = new Set(values.map((value) => JSON.stringify(value))).size > 1
    return treatment === 'searched' && !isVaried ? [`${group}.${key}`] : []
  })
}

const SCENARIOS = fc
  .sample(CHOICES, { seed: 1, numRuns: 60 })
  .map((choices) => parseScenario(JSON.stringify(writeFile(choices)), { file: 'jobs' }).scenario)

test('the generated workloads vary every searched key', () => {
  expect(listUnvaried('scenario', SCENARIOS)).toEqual([])
})

test('a key with only one value is noticed', () => {
  const scenarios = SCENARIOS.map((scenario) => ({ ...scenario, lag: { ...scenario.lag, links: [] } }))
  expect(listUnvaried('scenario', scenarios)).toEqual(['lag.links'])
})
