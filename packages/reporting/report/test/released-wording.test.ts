/** The sentences in the JSON of `compare` are those of the releases, although people get newer words. */

import { comparisonJson } from '@fourtwelve/report'
import { expect, test } from 'vitest'
import { compare } from '../../../checking/comparison/test/run-comparison.ts'
import { RELEASED_WORDING } from '../src/released-wording.ts'

test('the recommendation keeps its released sentences', async () => {
  const { workload: scenario, ...comparison } = await compare('job', { only: 'active-only', duration: '1s' })
  const setup = { scenario, workload: 'jobs', runtime: 'simulation', acrossClusters: null, command: '' } as const
  const text = comparisonJson({ ...comparison, ...setup }).recommendation?.text
  expect(text).toMatch(/fails or reads an old value.*\(try --flow hand-over\).*reads that standbys now serve to other/)
  expect(text).toContain('Standbys then fail the health check, so do not use that check to decide which machines')
  expect(text).toMatch(
    / s\. No safe choice here keeps reads on the standbys\. If this lag is a guess, .*CPU and network\.$/,
  )
})

// Each replacement stops working silently when somebody rewords its sentence.
test('the list of replacements does not grow', () => {
  const advice = 'keep the released sentence, or put the new wording into a new field of the JSON'
  expect(RELEASED_WORDING.length, advice).toBeLessThanOrEqual(12)
})
