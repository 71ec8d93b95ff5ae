/** `fourtwelve merge PART...` */

import { explainMistake } from '@fourtwelve/files'
import { joinWords, UserError } from '@fourtwelve/text'
import { Option, type Command } from 'commander'
import type { CommandContext } from '../../terminal/command.ts'
import { STRICT_HELP, type ExitCode } from '../../terminal/exit-codes.ts'
import { joinFileResults } from '../../fuzzing/add-seeds.ts'
import { FILE_RESULT_FORMAT, FILE_RESULT_VERSION } from '../../fuzzing/file-result.ts'
import { printFileResult } from '../../fuzzing/file-text.ts'
import { outOption } from '../../fuzzing/finding-file.ts'
import { joinSeedRanges, SEED_RANGE_FORMAT, SEED_RANGE_VERSION } from '../../fuzzing/seed-range-json.ts'
import { printSeedRange } from '../../fuzzing/print-seed-range.ts'
import { printSweep, type SweepOutput } from '../../sweep-results/print-sweep.ts'
import {
  hasKeptLinks,
  isOfOtherRelease,
  joinSweeps,
  SWEEP_FORMAT,
  type SweepPart,
} from '../../sweep-results/sweep-format.ts'
import { joinRuns, NO_RUNS } from '../../sweep-results/sweep-runs.ts'
import type { Io } from '../../terminal/io.ts'
import { say } from '../../terminal/say.ts'
import { kindOf, parseAllParts, type Part } from '../../shards/part.ts'

const EXAMPLES = `
Examples:
  $ fourtwelve merge part-1.json part-2.json
  $ fourtwelve merge parts/*.json --json > sweep.json

Exit codes: the same as for sweep or fuzz, and 4 if a part is missing or not finished.
`

interface MergeOptions extends SweepOutput {
  readonly out: string
  readonly junit?: string
  readonly strict?: true
}

export function addMergeCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('merge')
    .description(
      'Joins the parts of a `sweep` or `fuzz --seeds` that was split with --shard, and prints what one machine would have printed.',
    )
    .argument('<part...>', 'files from --save or --json')
    .addOption(outOption())
    .option('--report <file>', 'write a page that shows the chart of a sweep, and works offline')
    .option('--verbose', 'also print the figures at each value of a sweep, and its assumptions')
    .option('--strict', STRICT_HELP)
    .option('--junit <file>', 'write the result of fuzz as JUnit XML')
    .option('--json', 'print JSON')
    .addOption(new Option('--csv', 'print a sweep as CSV').conflicts('json'))
    .addOption(new Option('--markdown', 'print a sweep as Markdown').conflicts(['json', 'csv']))
    .addHelpText('after', EXAMPLES)
    .action((paths: readonly string[], options: MergeOptions) => finish(merge(paths, options, io)))
}

function merge(paths: readonly string[], options: MergeOptions, io: Io): ExitCode {
  const files = paths.map((path) => {
    const read = io.readText(path)
    if ('error' in read) throw new UserError(`${path} cannot be read: ${read.error}`)
    return { path, text: read.text }
  })
  try {
    return mergeParts(files, options, io)
  } catch (error) {
    const [mistake] =
      error instanceof UserError ? files.flatMap(({ path, text }) => explainMistake(path, text) ?? []) : []
    throw mistake === undefined ? error : new UserError(mistake)
  }
}

function mergeParts(
  files: readonly { readonly path: string; readonly text: string }[],
  options: MergeOptions,
  io: Io,
): ExitCode {
  const [first] = files
  if (first === undefined) throw new Error('commander requires a part')
  const kind = kindOf(first)
  for (const flag of ['report', 'csv', 'markdown'] as const)
    if (kind !== 'sweep' && options[flag] !== undefined) throw new UserError(`--${flag} is for sweeps: remove it`)
  for (const flag of ['junit', 'strict'] as const)
    if (kind === 'sweep' && options[flag] !== undefined) throw new UserError(`--${flag} is for fuzz: remove it`)
  switch (kind) {
    case 'sweep': {
      const parts = parseAllParts(files, SWEEP_FORMAT)
      checkSameMethod(parts)
      checkSameMitigations(parts)
      checkSameLinks(parts)
      warnOfOtherReleases(parts, io)
      return printSweep(joinSweeps(parts), joinRuns(parts.map(({ runs }) => runs ?? NO_RUNS)), options, io)
    }
    case 'fuzz-file': {
      const parts = parseAllParts(files, FILE_RESULT_FORMAT)
      warnOfOlderSearches(parts, FILE_RESULT_VERSION, io)
      return printFileResult(joinFileResults(parts), options, io)
    }
    case 'fuzz': {
      const parts = parseAllParts(files, SEED_RANGE_FORMAT)
      warnOfOlderSearches(parts, SEED_RANGE_VERSION, io)
      return printSeedRange(joinSeedRanges(parts), options, io)
    }
  }
}

/** Up to 2.1.0, a sweep over the lag, the standbys or the rate of a file took samples instead of judging each point. */
function checkSameMethod(parts: readonly SweepPart[]): void {
  const sampled = parts.find(({ axes }) => axes === undefined)
  if (sampled !== undefined && parts.some(({ axes }) => axes !== undefined))
    throw new UserError(
      `an earlier release began part ${sampled.shard?.place ?? 1}, so it lacks the verdicts of run that other parts have: run that part again, with a new file for --save`,
    )
}

/** Parts with different mitigations divide the curves differently, so some curves would be missing or repeated. */
function checkSameMitigations(parts: readonly SweepPart[]): void {
  const swept = new Set(parts.flatMap(({ mitigations }) => mitigations))
  for (const { not_applicable: leftOut, shard } of parts) {
    const missing = leftOut.filter((name) => swept.has(name))
    if (missing.length > 0)
      throw new UserError(
        `part ${shard?.place ?? 1} leaves out ${joinWords(missing)}, unlike the other parts: run all parts with one release, and with new files for --save`,
      )
  }
}

function checkSameLinks(parts: readonly SweepPart[]): void {
  const older = parts.find(({ points }) => hasKeptLinks(points))
  if (older !== undefined && parts.some(({ points }) => points.some((point) => point.replaces_links)))
    throw new UserError(
      `part ${older.shard?.place ?? 1} kept the lags of the file's links, but other parts replace them: run that part again, with a new file for --save`,
    )
}

/**
 * Maps each of these sweep formats to the only release that wrote it. Parts in such a format are comparable if that
 * release also began them.
 */
const RELEASE_OF_FORMAT: Readonly<Record<number, string>> = {
  5: '1.4.0',
  6: '1.5.0',
  7: '1.6.0',
  8: '1.7.0',
  9: '1.8.0',
  10: '1.9.0',
  11: '1.10.0',
  12: '1.11.0',
  13: '2.0.0',
  14: '2.1.0',
}

function warnOfOtherReleases(parts: readonly SweepPart[], io: Io): void {
  // Before format 5, the digest covers the release, so `parseAllParts` has already compared the releases.
  if (parts.every(({ version }) => version < 5)) return
  const isOfOneRelease = ({ version, release }: SweepPart): boolean =>
    version === parts[0]?.version && release !== undefined && release === RELEASE_OF_FORMAT[version]
  if (parts.every(isOfOneRelease)) return
  warnOfParts(
    parts.filter((part) => isOfOtherRelease(part, part.points)),
    io,
  )
}

function warnOfOlderSearches(parts: readonly Part[], current: number, io: Io): void {
  const older = parts.filter(({ version }) => version < current)
  if (new Set(parts.map(({ version }) => version)).size > 1) warnOfParts(older, io)
}

function warnOfParts(parts: readonly Part[], io: Io): void {
  const names = parts.map(({ shard }) => `part ${shard?.place ?? 1}`)
  if (names.length === 0) return
  say(
    io.stderr,
    `warning: another release began ${joinWords(names)}, so the results may not be comparable. To get this release's figures, run each such part again with a new file for --save.`,
  )
}
