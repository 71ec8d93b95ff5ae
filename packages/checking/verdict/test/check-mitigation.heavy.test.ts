/** Tests the check with which `compare` finds out whether `run` would pass with a mitigation. */

import { parseMitigation } from '@fourtwelve/comparison'
import { parseScenario } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { chooseRunCheck } from '../dist/check-mitigation.js'

const PASSES = { harmsJobs: false, missed: [], unchecked: [] }

/** Checks the mitigation `name` on a job that reads its own write on a standby after 990 ms. */
function check(name, thresholds, lag = '1s') {
  const flow = [
    { put: 'secret/data/a', body: { data: {} }, node: 'n0' },
    { get: 'secret/data/a', node: 'n1', pause: '990ms' },
  ]
  const clients = [{ name: 'job', arrival: 'once', flow }]
  const file = { topology: { standbys: 1 }, lag, duration: '1s', clients, expect: { thresholds } }
  const { scenario } = parseScenario(JSON.stringify(file), { file: 'thresholds' })
  return chooseRunCheck(scenario, scenario)(parseMitigation(name))
}

test('thresholds are checked with the mitigation, and each miss is named', () => {
  expect(check('read-your-writes', { retries: ['count==0'], jobs: ['count>9', 'count>0'] })).toEqual({
    ...PASSES,
    missed: [
      { text: 'retries count==0', value: 1 },
      { text: 'jobs count>9', value: 1 },
    ],
  })
  expect(check('conditional-forward', { retries: ['count==0'] })).toEqual(PASSES)
})

test('thresholds are also checked at the top of a range of lags', () => {
  const thresholds = { retries: ['count==0'] }
  expect(check('read-your-writes', thresholds, '0..1s').missed).toMatchObject([{ value: null }])
  expect(check('read-your-writes', thresholds, '0..500ms')).toEqual(PASSES)
})

test('a threshold can limit a write outage', () => {
  expect(check('conditional-forward', { write_outage: ['max<1us'] }).missed).toHaveLength(1)
})

test('thresholds stay open without a run, unless they only limit harm', () => {
  expect(check('batch', { retries: ['count==0'], failed_jobs: ['count==0'] }).unchecked).toEqual(['retries count==0'])
})

test.each(['1s', '0..1s'])('a failed job counts at a lag of %s, even if the file allows it', (lag) => {
  expect(check('none', { failed_jobs: ['count<=1'] }, lag)).toMatchObject({ harmsJobs: true, missed: [] })
  expect(check('none', { failed_jobs: ['count==0'] }, lag)).toMatchObject({ harmsJobs: true, missed: [{}] })
})

test('a file that is too large to run still gets its unlucky jobs', () => {
  const flow = [
    { post: 'auth/token/create', body: { policies: ['default'] }, save: { mine: 'auth.client_token' } },
    { get: 'auth/token/lookup-self', token: 'mine' },
  ]
  // Round-robin lets the third attempt of every job reach the active node.
  const clients = [{ name: 'job', arrival: { rate: '1000/s' }, mitigation: 'vault-ruby-retry', flow }]
  const file = { topology: { standbys: 2 }, lag: '1s', duration: '1h', clients }
  const { scenario } = parseScenario(JSON.stringify(file), { file: 'large' })
  expect(chooseRunCheck(scenario, scenario)(parseMitigation('none')).harmsJobs).toBe(true)
})
