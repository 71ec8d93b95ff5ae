/** Compares the files of `run` with a baseline, one after the other. */

import type { Finding } from '@fourtwelve/checker'
import {
  compareWithBaseline,
  isCompared,
  listBaselineFindings,
  takeSample,
  type Baseline,
  type Origin,
  type RunReport,
} from '@fourtwelve/verdict'
import { normalize, sep } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { simulateScenario } from '../../runners/simulate-scenario.ts'

export type CompareFile = (
  file: string,
  report: RunReport,
  origin: Origin,
) => Pick<RunReport, 'baseline'> & { readonly findings: readonly Finding[] }

/**
 * A run is steady if other seeds give the same figures. Enough seeds are tried to run `jobs` jobs in total, but at
 * least `seedsMin` and at most `seedsMax`.
 */
const STEADY = { jobs: 64, seedsMin: 2, seedsMax: 12 }

function isSteady(report: RunReport): boolean {
  const { scenario, seed, runtime } = report
  const sample = takeSample(report)
  const seeds = Math.min(STEADY.seedsMax, Math.max(STEADY.seedsMin, Math.ceil(STEADY.jobs / sample.jobs)))
  const repeatsSample = (other: number): boolean => {
    const run = simulateScenario({ ...scenario, seed: other, crypto: 'fake' }, { realCrypto: null })
    return isDeepStrictEqual({ ...takeSample(run), seed: sample.seed }, sample)
  }
  return runtime === 'simulation' && Array.from({ length: seeds }, (_, at) => seed + at + 1).every(repeatsSample)
}

/**
 * Matches a path in a baseline with the file that shares the most trailing segments, because the baseline may have been
 * saved in another directory.
 */
function findSameFile(saved: string, files: readonly string[]): string {
  const ending = normalize(saved).split(sep).toReversed()
  const shared = files.map((file) => {
    const parts = normalize(file).split(sep).toReversed()
    return [...parts, null].findIndex((part, at) => part !== ending[at])
  })
  const best = files.filter((_, at) => shared[at] === Math.max(1, ...shared))
  return (best.length === 1 ? best[0] : undefined) ?? saved
}

/** A new file must not fail a pull request, so only the last file is inconclusive if none could be compared. */
export function startComparing(read: Baseline | null, files: readonly string[]): CompareFile {
  const moved = read?.rows?.map(({ keys }) => findSameFile(String(keys[1]), files)) ?? []
  const isOnly = (at: number): boolean => moved.filter((file) => file === moved[at]).length === 1
  const rows = read?.rows?.map((row, at) => (isOnly(at) ? { ...row, keys: row.keys.with(1, moved[at] ?? null) } : row))
  const saved = read && { ...read, rows: rows ?? null }
  let hasCompared = false
  return (file, report, origin) => {
    if (saved === null) return { findings: [] }
    const { name } = report.scenario
    // The path decides only among scenarios with the same name, so that the baseline may come from another directory.
    const isOfOther =
      saved.rows?.some(({ keys }) => keys[0] === name && files.some((other) => other !== file && other === keys[1])) ===
      true
    const row = { keys: [name, file], origin, sample: takeSample(report), isSteady: () => isSteady(report) }
    const baseline = compareWithBaseline(saved, row, (key) => (key === 0 ? files.length > 1 : isOfOther))
    hasCompared ||= isCompared(baseline)
    return { baseline, findings: listBaselineFindings(baseline, hasCompared || file !== files.at(-1)) }
  }
}
