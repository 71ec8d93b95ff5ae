import { loadScenario, simulateScenario } from 'fourtwelve/commands'
import { describe, expect, it } from 'vitest'
import { compareRuns, startLineDigests, type RecordedRun } from '../../../dist/commands/run/compare-runs.js'
import { PASSES } from '../../scenarios.ts'

function runWith(seed: number, lag: string): RecordedRun {
  const loaded = loadScenario('a.yaml', { set: [['lag', lag]], seed, readText: () => ({ text: PASSES }) })
  if ('problems' in loaded) throw new Error(loaded.problems.join('\n'))
  const { lines, observe } = startLineDigests()
  return { report: simulateScenario(loaded.scenario, { observe, realCrypto: null }), lines }
}

describe('compareRuns', () => {
  it('returns null for identical runs', () => {
    const run = runWith(7, '300ms')
    expect(run.lines.length).toBeGreaterThan(10)
    expect(compareRuns(run, runWith(7, '300ms'))).toBeNull()
  })

  it('returns both fingerprints, and the first line that differs', () => {
    const [first, second] = [runWith(7, '300ms'), runWith(7, '301ms')]
    const difference = compareRuns(first, second)
    expect(difference).toContain(first.report.fingerprint)
    expect(difference).toContain(second.report.fingerprint)
    expect(difference).toMatch(/histories differ from line \d+ /)
  })

  it('finds histories that differ although the fingerprints are equal', () => {
    const run = runWith(7, '300ms')
    const { lines } = run
    expect(compareRuns(run, { ...run, lines: [...lines, 1] })).toContain(
      `the histories differ from line ${lines.length + 1} `,
    )
    expect(compareRuns({ ...run, lines: lines.toSpliced(4, 1, 1) }, run)).toContain('from line 5 ')
  })

  it('finds reports that differ although the histories are equal', () => {
    const run = runWith(7, '300ms')
    const other = { ...run, report: { ...run.report, events: run.report.events + 1 } }
    expect(compareRuns(run, other)).toBe('the reports differ')
  })
})
