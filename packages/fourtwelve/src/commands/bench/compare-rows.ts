/** Compares the runs of `bench FILE` with a baseline. */

import type { Finding } from '@fourtwelve/checker'
import type { Scenario } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import {
  haveSameJobs,
  skipComparison,
  takeSamples,
  type Compared,
  type Origin,
  type Samples,
  type Side,
} from '@fourtwelve/verdict'
import { compareSides, loadFileSide, loadSavedSide, type EarlierSide } from '../../baselines/compare-with-partner.ts'
import { findPartners } from '../../baselines/find-partners.ts'
import { identifyOver, type SavedRun } from '../../baselines/saved-results.ts'
import { createDefinition } from '../../baselines/source.ts'
import { listUnmeasured } from '../../baselines/unmeasured-runs.ts'
import { readTolerances } from '../../inputs/baseline.ts'
import { checkGiven } from '../../inputs/workload.ts'
import { runLive } from '../../runners/live-run.ts'
import type { Io } from '../../terminal/io.ts'
import { countTraffic } from './count-traffic.ts'
import { describeCluster } from './measure-row.ts'
import type { BenchFlags } from './outcome.ts'
import type { Plan, PlannedRow } from './plan-rows.ts'

/** Says what a planned row is compared with. */
export interface RowBaseline {
  readonly earlier: EarlierSide
  /** The baseline's scenario if it must be measured live, right before the row. Otherwise it is null. */
  readonly toMeasure: Scenario | null
}

function listKeys({ name, scenario, over }: PlannedRow): SavedRun['keys'] {
  const { lag, standbys } = describeCluster(scenario)
  return [name, lag, standbys, identifyOver(over)]
}

/**
 * Finds the saved run with the same mitigation, lag, number of standbys and values of `--over` as the row. A key with
 * only one value in each result is ignored, so that a pull request may change it.
 */
function findSavedRun(row: PlannedRow, rows: readonly PlannedRow[], saved: readonly SavedRun[]): SavedRun | undefined {
  let matches = saved
  for (const [at, key] of listKeys(row).entries())
    if (
      rows.some((other) => listKeys(other)[at] !== key) ||
      matches.some(({ keys }) => keys[at] !== matches[0]?.keys[at])
    )
      matches = matches.filter(({ keys }) => keys[at] === key)
  return matches[0]
}

/** Returns the baseline of each row, or nothing without `--baseline`. Throws UserError if it cannot be read. */
export async function planBaselines(
  file: string,
  flags: BenchFlags,
  plan: Plan,
  origin: Origin,
  onFinding: (finding: Finding) => void,
): Promise<readonly RowBaseline[]> {
  readTolerances(flags)
  if (flags.baseline === undefined) return []
  const { rows, scenario, readText } = plan
  const [partner] = await findPartners(
    flags.baseline,
    'bench',
    [{ path: file, name: scenario.name, hasClients: true }],
    readText,
  )
  if (partner === undefined) throw new Error('each file has a partner or an outcome')
  if ('comparison' in partner) return rows.map(() => ({ earlier: partner, toMeasure: null }))
  if ('location' in partner)
    return Promise.all(
      rows.map(async (row) => planLiveRun(await loadFileSide(partner, row.flags, origin, readText), row)),
    )
  const matches = rows.map((row) => findSavedRun(row, rows, partner.runs))
  const unmeasured = partner.runs.filter((run) => !matches.includes(run))
  for (const finding of listUnmeasured(unmeasured)) onFinding(finding)
  const severity = unmeasured.length === 0 && matches.some(Boolean) ? 'note' : 'inconclusive'
  const unmatched = skipComparison(`${flags.baseline} has no such row. Save it with the same flags.`, severity)
  return Promise.all(
    matches.map(async (run) => ({
      earlier: run === undefined ? unmatched : await loadSavedSide(partner, run, flags.set ?? []),
      toMeasure: null,
    })),
  )
}

function planLiveRun(earlier: EarlierSide, { scenario }: PlannedRow): RowBaseline {
  const before = 'comparison' in earlier ? undefined : earlier.definition?.scenario
  // The earlier scenario is not measured if it has the same jobs, because the results could differ only by noise.
  if (before === undefined || haveSameJobs(before, scenario)) return { earlier, toMeasure: null }
  try {
    checkGiven(before)
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    return { earlier: skipComparison(`The baseline cannot be run: ${error.message}`), toMeasure: null }
  }
  const { seed, duration } = scenario
  return { earlier, toMeasure: before.runtime === 'simulation' ? null : { ...before, seed, duration } }
}

/**
 * Runs the baseline's scenario live. Its traffic is counted like that of a row, so that both put the same load on the
 * machine.
 */
export const measureEarlier = async (scenario: Scenario, signal: AbortSignal | undefined): Promise<Samples> =>
  takeSamples(await runLive(scenario, countTraffic(), signal))

interface MeasuredPair extends Pick<Side, 'origin' | 'samples' | 'simulated'> {
  /** The samples of the baseline's scenario, or null if that scenario was not measured live. */
  readonly earlierSamples: Samples | null
}

export function compareRow(
  { earlier }: RowBaseline,
  row: PlannedRow,
  { earlierSamples, ...measured }: MeasuredPair,
  { flags, plan, io }: { readonly flags: BenchFlags; readonly plan: Plan; readonly io: Io },
): Compared {
  const before = earlierSamples === null || 'comparison' in earlier ? earlier : { ...earlier, samples: earlierSamples }
  const after = { ...measured, definition: createDefinition(row.scenario, plan.source, row.flags) }
  return compareSides(before, after, { tolerances: readTolerances(flags) }, io)
}
