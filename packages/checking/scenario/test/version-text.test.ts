import { parseServeConfig, readScenarioValue } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { goodScenario, LEAST } from './read-valid-file.ts'

test.each([
  ['server: { version: 1.10 }', [], '1.10'],
  ['server: { version: 2.0 }', [], '2.0'],
  ['version: 1.0\nserver: { "version": 1.20 }', [], '1.20'],
  ['server: { <<: { version: 1.10 } }', [], '1.10'],
  ['', [['server.version', '1.10']], '1.10'],
  ['', [['server.version', '1.9']], '1.9'],
  ['', [['server', '{ version: 1.10 }']], '1.10'],
] as const)('%j with %j has the version %s', (text, set, version) => {
  expect(goodScenario(LEAST + text, { set }).server.version).toBe(version)
})

test.each([
  ['version: 1.10', []],
  ['{}', [['version', '1.10']]],
] as const)('the configuration %j with %j has the version 1.10', (text, set) => {
  expect(parseServeConfig(text, { file: 'c.yaml', set })).toMatchObject({ cluster: { config: { version: '1.10' } } })
})

test('a version in a body stays a number', () => {
  const value = readScenarioValue(`${LEAST}    body: { version: 1.10 }`, [['steps.0.query', '{ version: 1.10 }']])
  expect(value).toMatchObject({ steps: [{ body: { version: 1.1 }, query: { version: 1.1 } }] })
})
