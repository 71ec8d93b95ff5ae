/**
 * Limits the share of cases that each invariant skips on the fuzzer's first seeds. An exemption that is too wide would
 * otherwise let a broken node pass unnoticed.
 */

import { createHistoryChecker, INVARIANT_NAMES, type SkippedCases } from '@fourtwelve/checker'
import { generateScenario, readScenarioFile, withFailover } from '@fourtwelve/fuzzer'
import { seconds } from '@fourtwelve/protocol'
import { startRun } from '@fourtwelve/scenario/simulated'
import { createRandomStreams } from '@fourtwelve/simulation'
import { beforeAll, expect, test } from 'vitest'

const SEEDS = 120
/** These many skips never fail the test, because some invariants have only a few cases. */
const SKIPS_ALLOWED = 3
const PERCENT_MAX = 1

// Each of the following limits is about two points above the share that the invariant had when the limit was set.

/** Many requests use the root token, which no history creates. These skips would hide others in a common limit. */
const UNKNOWN_TOKEN_PERCENT_MAX: Readonly<Record<string, number>> = {
  'valid-token-never-rejected': 51,
  'forwarding-safe': 14,
  'revocation-is-final': 77,
  'token-lifetime': 39,
  'batch-token-not-stored': 63,
}

const OTHER_PERCENT_MAX: Readonly<Record<string, number>> = {
  'token-index-applied': 6,
  'header-index-applied': 15,
  'valid-token-never-rejected': 23,
  'read-your-writes': 6,
  'monotonic-reads': 15,
  'response-matches-log': 11,
  'forwarding-allowed': 14,
  'forwarding-safe': 3,
  'revocation-is-final': 4,
  'token-lifetime': 17,
  'batch-token-not-stored': 7,
  'promotion-keeps-writes': 35,
  'primary-prefix': 4,
  'replicated-index-applied': 38,
}

const checked = new Map<string, number>()
const skipped: SkippedCases[] = []

beforeAll(() => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const streams = createRandomStreams(seed)
    const dialect = seed % 5 === 0 ? 'openbao' : 'vault'
    const { file } = withFailover(generateScenario((name) => streams.stream(`explore ${name}`), seed, null, dialect))
    const checker = createHistoryChecker()
    startRun(readScenarioFile(file), { realCrypto: null, observe: checker.observe }).runToEnd(seconds(600))
    for (const result of checker.verdicts()) checked.set(result.name, (checked.get(result.name) ?? 0) + result.checked)
    skipped.push(...checker.skipped())
  }
})

test.each(INVARIANT_NAMES)('%s skips a limited share of its cases', (name) => {
  const byReason: Record<string, number> = {}
  for (const { invariant, reason, cases } of skipped) {
    if (invariant === name) byReason[reason] = (byReason[reason] ?? 0) + cases
  }
  const checks = checked.get(name) ?? 0
  const percentOf = (skips: number): number => (skips <= SKIPS_ALLOWED ? 0 : (100 * skips) / (skips + checks))
  const { 'token-unknown': unknownTokens = 0, ...others } = byReason
  const otherSkips = Object.values(others).reduce((sum, cases) => sum + cases, 0)
  const counts = `${checks} checks, and these skips: ${JSON.stringify(byReason)}`
  expect(percentOf(unknownTokens), counts).toBeLessThanOrEqual(UNKNOWN_TOKEN_PERCENT_MAX[name] ?? PERCENT_MAX)
  expect(percentOf(otherSkips), counts).toBeLessThanOrEqual(OTHER_PERCENT_MAX[name] ?? PERCENT_MAX)
})

test('nearly every reply reaches the invariants', () => {
  const unseen = skipped.reduce((sum, { invariant, cases }) => sum + (invariant === null ? cases : 0), 0)
  expect((100 * unseen) / (checked.get('no-index-no-412') ?? 0)).toBeLessThanOrEqual(PERCENT_MAX)
})
