/** Compares the files of `run --against` with a saved result. */

import type { CompareRealRun } from '@fourtwelve/real-run'
import type { ReadText, Scenario } from '@fourtwelve/scenario'
import { compareMeasured, skipComparison } from '@fourtwelve/verdict'
import { findPartners } from '../../baselines/find-partners.ts'
import { readTolerances } from '../../inputs/baseline.ts'
import type { RunOptions } from '../../inputs/run-options.ts'

const ADVICE = {
  chance: 'To decide, measure both on a quiet machine, and with a longer `duration`.',
  delayed: 'Some jobs waited for --rate: raise it, or send less.',
}

/** Returns a function for each file, or none without `--baseline`. Throws UserError if the baseline cannot be read. */
export async function prepareComparisons(
  files: readonly { readonly file: string; readonly scenario: Scenario }[],
  options: RunOptions,
  readText: ReadText,
): Promise<readonly CompareRealRun[]> {
  const tolerances = readTolerances(options)
  if (options.baseline === undefined) return []
  const named = files.map(({ file, scenario }) => ({
    path: file,
    name: scenario.name,
    hasClients: scenario.clients.length > 0,
  }))
  const partners = await findPartners(options.baseline, 'against', named, readText)
  return partners.map((partner): CompareRealRun => {
    if ('comparison' in partner) return () => partner
    if ('location' in partner) throw new Error('the baseline of a real run is a saved result')
    const [before] = partner.runs
    if (before === undefined) return () => skipComparison('The run of the baseline was stopped. Measure it again.')
    return (after, setup) => {
      const edits = Object.entries(setup).flatMap(([key, value]) =>
        before.setup?.[key] === value ? [] : `${key}: ${before.setup?.[key]} to ${value}`,
      )
      const samples = [...before.samples.values(), ...after.samples.values()]
      const isDelayed = samples.some(({ invalid_percentiles }) => invalid_percentiles.length > 0)
      return compareMeasured(before, after, { tolerances, edits, advice: isDelayed ? ADVICE.delayed : ADVICE.chance })
    }
  })
}
