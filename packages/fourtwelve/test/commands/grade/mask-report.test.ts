import { expect, test } from 'vitest'
import { dropUnshownOutput, maskReport } from '../../../dist/commands/grade/mask-report.js'

test('the output and the error lose the secrets of the environment and of Vault', () => {
  const output = 'in /work: from-the-environment, from-vault, eu-west-1'
  const trials = ['pass', 'not-exercised', 'fail'].map((result) => ({
    name: 'crash',
    result,
    reason: '',
    positions: [],
    requests: [],
    differences: [],
    untested: null,
    output,
    error_line: 'Error: from-vault from-the-envi…',
    repeated_trials: ['crash'],
  }))
  const given = { secrets: [{ path: 'secret/data/app', fields: { dsn: 'from-vault' } }] }
  const env = { DB_PASSWORD: 'from-the-environment', REGION: 'eu-west-1', PWD: 'in /work' }
  const masked = maskReport(
    { trials, warnings: [], findings: [] },
    ['client'],
    {},
    { given, variables: {}, env, fileTokens: [] },
  )
  expect(masked.trials[0]).toMatchObject({
    output: 'in /work: REDACTED, REDACTED, eu-west-1',
    error_line: 'Error: REDACTED …',
  })
  expect(dropUnshownOutput(masked).trials.map((trial) => trial.output)).toEqual([
    '',
    '',
    'in /work: REDACTED, REDACTED, eu-west-1',
  ])
})

test('a long value that a difference shows in part is hidden as a whole in the output', () => {
  const differences = [{ text: `In kv/a, db is "x" instead of "${'Zq'.repeat(19)}Z…".`, ignore: null }]
  const trial = { name: 'crash', result: 'fail', reason: '', untested: null, positions: [], requests: [], differences }
  const report = {
    trials: [{ ...trial, error_line: null, repeated_trials: [], output: `using ${'Zq'.repeat(25)} now` }],
    warnings: [],
    findings: [],
  }
  const masked = maskReport(report, ['client'], {}, { given: { secrets: [] }, variables: {}, env: {}, fileTokens: [] })
  expect(masked.trials[0].output).toBe('using REDACTED now')
})
