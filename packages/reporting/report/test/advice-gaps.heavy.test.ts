/** A gap counts only against the mitigations that leave it open, and the conclusion says what the log shows. */

import { comparisonJson, writeAdvice } from '@fourtwelve/report'
import { expect, test } from 'vitest'
import { compare, jobs } from '../../../checking/comparison/test/run-comparison.ts'

const READ = { client: 'app', request: 'GET pki/cert/ca', after: 'POST pki/issue/web', pause: '20ms' }
const ERRORS = { client: 'app', request: 'GET totp/code/*', errors: 25, requests: 47 }
const OWN = { own_write: true }

/** No flow has the requests of the log, so that only the gaps decide. */
async function advise(only: string, rest: object, client: object = {}) {
  const flow = [{ get: 'auth/token/lookup-self' }]
  const clients = [{ name: 'app', client: 'go', arrival: { rate: '10/s' }, routing: 'random', flow, ...client }]
  const file = { ...jobs([]), dialect: 'openbao', lag: '300ms', clients, ...rest }
  const { workload: scenario, ...comparison } = await compare(file, { only })
  const report = { ...comparison, scenario, workload: 'jobs', runtime: 'simulation', acrossClusters: null, command: '' }
  const { rows, recommendation } = comparisonJson(report)
  const limits = rows.map((row) => [row.mitigation, row.holds_at_any_lag ? 'any' : (row.holds_up_to_ms ?? row.verdict)])
  const { headline, reasons } = writeAdvice(report)
  return { limits: Object.fromEntries(limits), recommendation, conclusion: [headline, ...reasons.flat()].join(' ') }
}

test.each([
  [
    'openbao',
    {
      none: 'unconfirmed',
      'index-forward': 'any',
      'index-retry': 2_020,
      'go-strong-shared': 'unconfirmed',
      'await-state+longer-wait': 'any',
    },
  ],
  [
    'vault',
    {
      'go-retry-5': 'unconfirmed',
      'conditional-forward': 'any',
      'read-your-writes': 3_020,
      'agent-fail': 'unconfirmed',
    },
  ],
])('on %s, an index closes the gap after an own write for as long as the client retries', async (dialect, expected) => {
  const { limits, conclusion } = await advise(Object.keys(expected).join(), {
    dialect,
    unsimulated_reads: [{ ...READ, ...OWN }],
  })
  expect(limits).toEqual(expected)
  expect(conclusion).toMatch(/Scope .*same token, address and User-Agent.*parallel job of its role/)
})

test('a log without known harm leads with the doubt, then names the read, and then the change that is safe either way', async () => {
  const { limits, conclusion, recommendation } = await advise('none,index-forward,active-only', {
    unsimulated_reads: [READ],
  })
  expect([limits['index-forward'], recommendation.mitigation]).toEqual(['unconfirmed', 'active-only'])
  for (const text of [conclusion, recommendation.text])
    expect(text).toMatch(
      /^The logs cannot tell.*GET pki\/cert\/ca after POST pki\/issue\/web.*Safe either way: active-only/,
    )
})

test('a healthy log gets no unconfirmed change, and help is not denied', async () => {
  const { conclusion, recommendation } = await advise('none,index-forward', { unsimulated_reads: [READ] })
  expect(recommendation).toMatchObject({ mitigation: 'none', verdict: 'unconfirmed' })
  expect(conclusion).toMatch(/^The logs cannot tell(?!.*(nothing that|Safe either way))/)
})

test.each([
  [
    'errors after own writes',
    { lag_errors: [{ ...ERRORS, ...OWN }] },
    'safe',
    /^Recommended.*25 lag errors(?!.*never lags)/,
  ],
  ['errors of an unknown writer', { lag_errors: [ERRORS] }, 'unconfirmed', /Check app: GET totp.*helps only if/],
  [
    'errors and a harmless poll',
    { lag_errors: [{ ...ERRORS, ...OWN }], unsimulated_reads: [READ] },
    'unconfirmed',
    /Check app: GET pki(?!.*totp)/,
  ],
  [
    'lost deletions',
    { lag_errors: [{ ...ERRORS, request: 'DELETE totp/keys/*', silent: true }] },
    'unconfirmed',
    /^Not confirmed/,
  ],
])('%s get the index, although retries are less work', async (_, log, verdict, words) => {
  const { conclusion, recommendation } = await advise('none,go-retry-5,fast-read-your-writes', {
    dialect: 'vault',
    ...log,
  })
  expect(recommendation).toMatchObject({ mitigation: 'fast-read-your-writes', verdict })
  expect(conclusion).toMatch(words)
})

test('a client that already sends its index needs no change, unless the log shows that it was harmed anyway', async () => {
  const adviseOn = async (log: object) =>
    (await advise('none,active-only', log, { mitigation: 'bao-forward' })).recommendation
  expect(await adviseOn({ unsimulated_reads: [{ ...READ, ...OWN }] })).toMatchObject({
    mitigation: 'none',
    verdict: 'safe',
  })
  expect(await adviseOn({ lag_errors: [{ ...ERRORS, ...OWN }] })).toMatchObject({ mitigation: 'active-only' })
})

test.each([
  [true, 'safe'],
  [false, 'unconfirmed'],
])('stale reads that are not reproduced get the index, and with own_write: %s it is %s', async (isOwn, verdict) => {
  const observed = { jobs: 50, old_reads: 20, missing_reads: 0, own_write: isOwn }
  const { recommendation } = await advise('none,index-forward', {}, { observed })
  expect(recommendation).toMatchObject({ mitigation: 'index-forward', verdict })
})

test('JSON recommends nothing for a harmed log if the only cure must not be used', async () => {
  const { recommendation, conclusion } = await advise('none,active-only', {
    lag_errors: [ERRORS],
    can_change: ['jobs'],
  })
  expect(recommendation).toMatchObject({ mitigation: null, verdict: 'unconfirmed' })
  expect(conclusion).toMatch(/^Not safe as it is/)
})

test.each([
  [0, 'none'],
  [5, 'active-only'],
])('a polling client with %i stale reads in the log gets %s', async (stale, mitigation) => {
  const write = { put: 'secret/data/polled', body: { data: { value: '${session}' } } }
  const common = { arrival: { rate: '5/s' }, routing: 'random' }
  const observed = { jobs: 50, old_reads: stale, missing_reads: 0 }
  const clients = [
    { ...common, name: 'writer', flow: [write] },
    { ...common, name: 'poller', flow: [{ get: write.put }], observed },
  ]
  const given = { requests: [{ ...write, body: { data: { value: 'old' } } }] }
  const { recommendation } = await advise('none,active-only', { clients, given })
  expect(recommendation).toMatchObject({ mitigation, verdict: 'safe' })
})

test.each([
  [[], 'only if one client sends all requests of a job'],
  [[{ ...READ, request: ERRORS.request }], 'only if the reading client made the write'],
])('reproduced errors after a write of unknown origin, with the gaps %j, say: %s', async (gaps, sentence) => {
  const path = 'secret/data/${session}'
  const flow = [{ put: path, body: { data: { value: 1 } } }, { get: path }]
  const errors = { ...ERRORS, errors: 10, simulated_as: [{ client: 'app', request: `GET ${path}` }] }
  const { conclusion } = await advise('none,index-forward', { lag_errors: [errors], unsimulated_reads: gaps }, { flow })
  expect(conclusion).toContain(sentence)
  expect(conclusion).not.toContain('delete its row')
})
