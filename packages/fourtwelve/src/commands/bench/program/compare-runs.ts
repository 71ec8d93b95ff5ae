/** Compares the rows of a program with those of a saved `--json`. No simulation can repeat them. */

import type { FileRow } from '@fourtwelve/benchmark'
import { compareMeasured, skipComparison, type Compared, type Origin, type Samples } from '@fourtwelve/verdict'
import { findPartners } from '../../../baselines/find-partners.ts'
import { readTolerances } from '../../../inputs/baseline.ts'
import type { Io } from '../../../terminal/io.ts'
import { PROGRAM_NOISE_MS } from './job-figures.ts'
import type { ClusterRow } from './plan-clusters.ts'
import type { ProgramFlags } from './program-options.ts'

type Settings = Readonly<Record<string, string>>

type CompareRow = (
  row: Pick<FileRow, 'name' | 'lag' | 'standbys'> & { readonly samples: Samples },
  origin: Origin,
  settings: Settings,
) => Compared

const ADVICE = 'Save the baseline with more --jobs, or raise --tolerance.'

/** A comparison names those of these settings that differ from the baseline's. `program` must be masked. */
export const describeSettings = (program: string, flags: ProgramFlags, { served, balancer }: ClusterRow): Settings => ({
  command: program,
  dialect: served.config.dialect,
  version: served.config.version,
  balancer,
  tls: flags.tls === true ? 'on' : 'off',
  token: flags.token === false ? 'none' : 'root',
})

/** Returns null without `--baseline`. Throws UserError unless the baseline is the result of a program. */
export async function readProgramBaseline(flags: ProgramFlags, io: Io): Promise<CompareRow | null> {
  const tolerances = { ...readTolerances(flags), slackMs: PROGRAM_NOISE_MS }
  const { baseline } = flags
  if (baseline === undefined) return null
  const [partner] = await findPartners(baseline, 'program', [{ path: '', name: null, hasClients: true }], io.readText)
  const saved = partner !== undefined && 'runs' in partner ? partner.runs : []
  return ({ name, lag, standbys, samples }, origin, settings) => {
    const earlier = saved.find(({ keys }) => [name, lag, standbys].every((key, at) => key === keys[at]))
    if (earlier === undefined) return skipComparison(`${baseline} has no such row. Save it with the same flags.`)
    const edits = Object.entries(settings).flatMap(([key, value]) => {
      const before = earlier.setup?.[key] ?? value
      if (before === value) return []
      return key === 'command' ? 'the command' : `${key}: ${before} to ${value}`
    })
    return compareMeasured(earlier, { origin, samples }, { tolerances, edits, advice: ADVICE, ignoresOutliers: true })
  }
}
