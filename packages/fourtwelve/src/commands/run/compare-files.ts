/** Compares the files of `run` with a baseline. */

import type { ReadText } from '@fourtwelve/scenario'
import { takeSamples, type Compared, type Origin, type RunReport } from '@fourtwelve/verdict'
import { compareSides, loadFileSide, loadSavedSide, type EarlierSide } from '../../baselines/compare-with-partner.ts'
import { findPartners, type Partner } from '../../baselines/find-partners.ts'
import { createDefinition, pickFlags } from '../../baselines/source.ts'
import { readTolerances } from '../../inputs/baseline.ts'
import type { RunOptions } from '../../inputs/run-options.ts'
import type { Io } from '../../terminal/io.ts'
import type { LoadedFile, ValidFile } from './load-file.ts'

/** Compares a file's run with the baseline. Returns null without `--baseline`. */
export type CompareFile = (file: ValidFile, report: RunReport, origin: Origin, io: Io) => Promise<Compared | null>

/** Throws UserError if the baseline cannot be read. */
export async function startComparing(
  files: readonly LoadedFile[],
  options: RunOptions,
  readText: ReadText,
): Promise<CompareFile> {
  const tolerances = readTolerances(options)
  const named = files.map((one) => {
    const scenario = 'scenario' in one ? one.scenario : null
    return { path: one.file, name: scenario?.name ?? null, hasClients: scenario?.clients.length !== 0 }
  })
  const partners = options.baseline === undefined ? [] : await findPartners(options.baseline, 'run', named, readText)
  const flags = pickFlags(options)
  const loadSide = (partner: Partner, origin: Origin): Promise<EarlierSide> => {
    if ('location' in partner) return loadFileSide(partner, flags, origin, readText)
    const [run] = partner.runs
    if (run === undefined) throw new Error('a result of `run` has one run')
    return loadSavedSide(partner, run, options.set)
  }
  return async (file, report, origin, io) => {
    const partner = partners[files.indexOf(file)]
    if (partner === undefined || 'comparison' in partner) return partner ?? null
    const before = await loadSide(partner, origin)
    const after = {
      origin,
      definition: createDefinition(report.scenario, file.source, flags),
      samples: takeSamples(report),
    }
    return compareSides(before, after, { tolerances, firstRun: report.runtime === 'live' ? undefined : report }, io)
  }
}
