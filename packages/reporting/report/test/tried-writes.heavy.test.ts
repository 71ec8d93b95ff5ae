/** A standby tries a write on its own data first (docs/vault/requests.md#where-handled), which `compare` must show. */

import { judge } from '@fourtwelve/comparison'
import { comparisonText } from '@fourtwelve/report'
import { PLAIN } from '@fourtwelve/text'
import { expect, test } from 'vitest'
import { compare } from '../../../checking/comparison/test/run-comparison.ts'
import { CREATE_TOKEN, createFile, REVOKE, TRIED_WRITES } from './tried-writes.ts'

const ONLY = 'new-token-forwarding,batch'

async function judgeRows(file, only = ONLY) {
  const { workload: scenario, ...comparison } = await compare(file, { only })
  const report = { ...comparison, scenario, workload: 'jobs', runtime: 'simulation', acrossClusters: null, command: '' }
  const text = comparisonText(report, PLAIN, { rows: 'named', isVerbose: false }).replaceAll(/\s+/g, ' ')
  return { text, verdicts: comparison.results.map((result) => judge(result, scenario)) }
}

test.each(TRIED_WRITES)('mitigations for new tokens do not protect $name', async ({ flow, reason }) => {
  const { text, verdicts } = await judgeRows(createFile(flow))
  expect(verdicts).toEqual(['not-enough', 'not-enough'])
  expect(text).toContain(`a lagging standby tries ${reason}`)
})

test.each(TRIED_WRITES)('they protect $name if standbys forward each write', async ({ flow }) => {
  const { text, verdicts } = await judgeRows(
    createFile(flow, { server: { switches: { standby_writes: 'forwarded' } } }),
  )
  expect(verdicts).toEqual(['safe', 'safe'])
  expect(text).not.toContain('on its own data')
})

test("the revocation of another job's new token needs that job's index", async () => {
  const routing = 'random'
  const clients = [
    { name: 'issuer', arrival: { rate: '8/s' }, routing, flow: [{ ...CREATE_TOKEN, hand_over: 'token' }] },
    { name: 'revoker', arrival: { per_hand_over: 1 }, routing, flow: [{ ...REVOKE, after: 'token' }] },
  ]
  const { text, verdicts } = await judgeRows(createFile([], { clients }), 'new-token-forwarding,writers-index')
  expect(verdicts).toEqual(['safe', 'not-enough'])
  expect(text).toContain('new-token-forwarding: a lagging standby tries POST auth/token/revoke-accessor')
})
