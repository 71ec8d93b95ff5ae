/** Loads the baseline's side of a comparison, and compares the new side with it. */

import { listFindings } from '@fourtwelve/checker'
import type { ReadText, Setting } from '@fourtwelve/scenario'
import { formatNumber } from '@fourtwelve/text'
import {
  compareWithBaseline,
  JOBS_WANTED,
  skipComparison,
  type Compared,
  type Origin,
  type SavedSample,
  type Side,
  type SimulateOptions,
} from '@fourtwelve/verdict'
import { tuneIfLong } from '../runners/v8-settings.ts'
import { startActivity } from '../terminal/activity.ts'
import type { Io } from '../terminal/io.ts'
import { VERSION } from '../terminal/version.ts'
import type { EarlierFile } from './earlier-files.ts'
import { restoreSource } from './masked-source.ts'
import type { SavedFile, SavedRun } from './saved-results.ts'
import { loadEarlierFile, type SourceFlags } from './source.ts'

export type EarlierSide = Side<SavedSample> | Compared

const skipInvalid = (problem: string): Compared =>
  skipComparison(`The scenario of the baseline is not valid: ${problem.replace(/(?<![.?])$/, '.')}`)

/** Loads a scenario file of the baseline, with the same flags as the new file. */
export async function loadFileSide(
  { location }: EarlierFile,
  flags: SourceFlags,
  origin: Origin,
  readText: ReadText,
): Promise<EarlierSide> {
  const definition = await loadEarlierFile(location, flags, readText)
  return 'problem' in definition ? skipInvalid(definition.problem) : { origin, definition, samples: new Map() }
}

/** Loads a saved result of the baseline. Its scenario keeps its own flags, but takes their secrets from `set`. */
export async function loadSavedSide(
  { path, source }: SavedFile,
  run: SavedRun,
  set: readonly Setting[],
): Promise<EarlierSide> {
  const { flags, origin } = run
  if (source === undefined || flags === undefined) return { ...run, definition: null }
  const definition = await restoreSource(path, { source, flags }, set, origin.version === VERSION)
  if ('request' in definition) return skipComparison(definition.request)
  return 'problem' in definition ? skipInvalid(definition.problem) : { ...run, definition }
}

const ONLY_FIGURES = 'The baseline has no scenario, so only the jobs of one run were compared. Save it again.'

export function compareSides(
  before: EarlierSide,
  after: Side,
  options: Omit<SimulateOptions, 'onSeed'>,
  io: Io,
): Compared {
  if ('comparison' in before) return before
  const { show, end } = startActivity(io)
  const onSeed = (jobs: number): void =>
    show('comparing with the baseline', () => `${formatNumber(jobs)} of ${formatNumber(JOBS_WANTED)} jobs`)
  try {
    const { comparison, findings } = compareWithBaseline(before, after, { ...options, onSeed: tuneIfLong(onSeed) })
    const isWeak = before.definition === null && findings.every(({ severity }) => severity === 'note')
    return {
      comparison,
      findings: [...findings, ...listFindings('only-figures', 'note', isWeak ? ONLY_FIGURES : null)],
    }
  } finally {
    end()
  }
}
