/** Adds the results of seeds and of shards to a result of `fuzz FILE`, and keeps its verdict up to date. */

import type { Result } from '@fourtwelve/checker'
import { addFileTotals, type FileTotals } from '@fourtwelve/fuzzer'
import { findOldestVersion } from '../shards/part.ts'
import type { FileResult } from './file-result.ts'
import { judgeSearch } from './judge-search.ts'
import { SEEDS_LISTED_MAX } from './seed-range-json.ts'

export type SeedCounts = FileTotals & Pick<FileResult, 'seeds_run' | 'seeds_failed' | 'failing_seeds'>

export function addSeeds(result: FileResult, more: SeedCounts): FileResult {
  const totals = addFileTotals(result, more)
  const failed = result.seeds_failed + more.seeds_failed
  return addVerdict({
    ...result,
    ...totals,
    seeds_run: result.seeds_run + more.seeds_run,
    seeds_failed: failed,
    failing_seeds: [...result.failing_seeds, ...more.failing_seeds]
      .toSorted((a, b) => a - b)
      .slice(0, SEEDS_LISTED_MAX),
  })
}

export const addVerdict = (result: FileResult, isStrict?: boolean): FileResult & Result => ({
  ...result,
  ...judgeSearch(result, isStrict),
})

export function joinFileResults([first, ...others]: readonly [FileResult, ...(readonly FileResult[])]): FileResult {
  const findings = [first, ...others].flatMap(({ finding }) => finding ?? [])
  const finding = findings.toSorted((a, b) => a.seed - b.seed)[0] ?? null
  const version = findOldestVersion(first, others)
  return addVerdict({ ...others.reduce(addSeeds, first), version, shard: null, finding })
}
