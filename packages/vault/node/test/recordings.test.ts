/** The active node replies as a real Vault did, except for the listed differences. */

import { describe, expect, test } from 'vitest'
import { oneNode } from './one-node.ts'
import { RECORDED_DIFFERENCES, wantedAnswer } from './recorded-differences.ts'
import { runSteps, readSteps } from './recording.ts'

const SUITES = [
  'token-create',
  'token-lookup',
  'token-renew',
  'token-parents',
  'token-batch',
  'cubbyhole-wrapping',
  'kv',
  'auth-methods',
]

const rowsUsed = new Set<string>()

describe.each(SUITES)('recorded suite %s', (suite) => {
  const result = runSteps(oneNode(undefined, 'recorded-root'), readSteps(suite), (step) => {
    const { response, rows } = wantedAnswer(step)
    for (const row of rows) rowsUsed.add(row)
    return response
  })
  test.each(result.map((one) => [one.label, one] as const))('%s', (_, { differences }) => {
    expect(differences).toEqual([])
  })
})

test('every listed difference is needed', () => {
  expect(RECORDED_DIFFERENCES.map(({ name }) => name).filter((name) => !rowsUsed.has(name))).toEqual([])
})
