/**
 * Compares the rows of `bench -- COMMAND` with a saved `--json`. Only the saved figures are used, because a program
 * cannot be simulated.
 */

import type { FileRow } from '@fourtwelve/benchmark'
import type { Finding } from '@fourtwelve/checker'
import {
  compareMeasured,
  listUnsupportedPercents,
  skipComparison,
  type Compared,
  type Origin,
  type Sample,
  type SavedSample,
} from '@fourtwelve/verdict'
import { findPartners } from '../../../baselines/find-partners.ts'
import { PROGRAM_CLIENT } from '../../../baselines/program-format.ts'
import type { SavedRun } from '../../../baselines/saved-results.ts'
import { listUnmeasured } from '../../../baselines/unmeasured-runs.ts'
import { readTolerances } from '../../../inputs/baseline.ts'
import type { Io } from '../../../terminal/io.ts'
import { PROGRAM_NOISE_MS } from './job-figures.ts'
import type { ClusterRow } from './plan-clusters.ts'
import type { ProgramFlags } from './program-options.ts'

type Settings = Readonly<Record<string, string>>

type RowKeys = Pick<FileRow, 'name' | 'lag' | 'standbys'>

type CompareRow = (
  row: RowKeys & { readonly sample: Sample; readonly calibrationMs: number | undefined },
  origin: Origin,
  settings: Settings,
) => Compared

interface ProgramBaseline {
  readonly compare: CompareRow
  readonly findings: readonly Finding[]
}

const ADVICE = {
  chance: 'Save the baseline with more --jobs, or raise --tolerance.',
  busy: 'This machine is slower than when the baseline was saved, so repeat this when it is quiet.',
}
/** The machine counts as busy if an empty program takes at least this many times as long as in the other result. */
const BUSY_RATIO = 1.5

/**
 * Returns by how many milliseconds a slower machine alone can raise a job time. `slowdown` is the factor by which an
 * empty program has become slower. That factor is squared, because the user's program and its cluster have many
 * threads, and so suffer more from a busy machine.
 */
function explainRise({ jobs, job_time_ms: times }: SavedSample, slowdown: number): number {
  const percents = [50, 95, 99].filter((percent) => !listUnsupportedPercents(jobs).includes(percent))
  return Math.max(...percents.map((percent) => times[`p${percent}`] ?? 0)) * Math.max(0, slowdown ** 2 - 1)
}

/**
 * Returns the settings that are saved with a result, so that a comparison can name those that have changed. The secrets
 * in `program` must already be masked.
 */
export const describeSettings = (program: string, flags: ProgramFlags, { served, balancer }: ClusterRow): Settings => ({
  command: program,
  dialect: served.config.dialect,
  version: served.config.version,
  balancer,
  tls: flags.tls === true ? 'on' : 'off',
  token: flags.token === false ? 'none' : 'root',
})

const isSameRow = ({ keys }: SavedRun, { name, lag, standbys }: RowKeys): boolean =>
  [name, lag, standbys].every((key, at) => key === keys[at])

/** Returns null without `--baseline`. Throws UserError unless the baseline is the result of a program. */
export async function readProgramBaseline(
  flags: ProgramFlags,
  planned: readonly RowKeys[],
  io: Io,
): Promise<ProgramBaseline | null> {
  const tolerances = { ...readTolerances(flags), slackMs: PROGRAM_NOISE_MS }
  const { baseline } = flags
  if (baseline === undefined) return null
  const [partner] = await findPartners(baseline, 'program', [{ path: '', name: null, hasClients: true }], io.readText)
  const saved = partner !== undefined && 'runs' in partner ? partner.runs : []
  const compare: CompareRow = ({ sample, calibrationMs, ...row }, origin, settings) => {
    const earlier = saved.find((run) => isSameRow(run, row))
    if (earlier === undefined) return skipComparison(`${baseline} has no such row. Save it with the same flags.`)
    const edits = Object.entries(settings).flatMap(([key, value]) => {
      const before = earlier.setup?.[key] ?? value
      if (before === value) return []
      return key === 'command' ? 'the command' : `${key}: ${before} to ${value}`
    })
    const before = earlier.samples.get(PROGRAM_CLIENT)
    if (before === undefined || earlier.calibrationMs === undefined || calibrationMs === undefined)
      throw new Error('each row of a compared program has a sample and a calibration')
    const slowdown = calibrationMs / earlier.calibrationMs
    // A baseline from a busy machine is refused, because it would hide a slower program, and has fewer 412s than a
    // quiet machine gets.
    if (slowdown <= 1 / BUSY_RATIO)
      return skipComparison(
        `This machine was much slower when ${baseline} was saved. Save it again on a quiet machine.`,
      )
    const noisy = { ...sample, noise_ms: sample.noise_ms + explainRise(before, slowdown) }
    const advice = slowdown >= BUSY_RATIO ? ADVICE.busy : ADVICE.chance
    const after = { origin, samples: new Map([[PROGRAM_CLIENT, noisy]]) }
    return compareMeasured(earlier, after, { tolerances, edits, advice, ignoresOutliers: true })
  }
  return { compare, findings: listUnmeasured(saved.filter((run) => !planned.some((row) => isSameRow(run, row)))) }
}
