/** `fourtwelve mutants` */

import {
  ALL_MUTANTS,
  areAllCaught,
  isBaselineClean,
  mutantsJson,
  mutantsListJson,
  mutantsListText,
  mutantsText,
  testMutants,
  type MutantRun,
  type MutationTestProgress,
} from '@fourtwelve/mutants'
import { count } from '@fourtwelve/text'
import { InvalidArgumentError, type Command } from 'commander'
import { join } from 'node:path'
import type { CommandContext } from '../../terminal/command.ts'
import { jobsOption } from '../../terminal/jobs-option.ts'
import { EXIT, type ExitCode } from '../../terminal/exit-codes.ts'
import { readMutant } from '../../inputs/mutant-option.ts'
import { runFuzzThread } from '../../fuzzing/threads.ts'
import type { Io } from '../../terminal/io.ts'
import { startProgressLine, textStyle } from '../../terminal/output.ts'
import { ANY_NOTATION, readInteger } from '../../terminal/read-integer.ts'
import { exitAtSignal } from '../../terminal/signals.ts'
import { readSeed } from '../../inputs/run-options.ts'

const EXAMPLES = `
Examples:
  $ fourtwelve mutants --list
  $ fourtwelve mutants
  $ fourtwelve mutants --seeds 500 --only off-by-one,dirty-read --out mutants
  $ fourtwelve mutants --no-shrink --baseline-seeds 60

Exit codes: 0 all mutants caught and no violations in the baseline, 1 otherwise, 4 invalid input, 5 internal error, 130 interrupted.
`

const DEFAULT_SEEDS = 250
const DEFAULT_BASELINE_SEEDS = 1_000
const SEEDS_MAX = 1_000_000

interface MutantsOptions {
  readonly seeds: number
  readonly baselineSeeds?: number
  readonly seed: number
  readonly jobs: number
  readonly only?: readonly string[]
  readonly shrink: boolean
  readonly out?: string
  readonly list?: true
  readonly json?: true
}

export function addMutantsCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('mutants')
    .description(
      'Injects one known bug (mutant) at a time and runs random scenarios until the expected invariant is violated. The unmodified node (baseline) must not violate any.',
    )
    .option('--seeds <n>', 'maximum number of scenarios for each mutant', readSeeds, DEFAULT_SEEDS)
    .option(
      '--baseline-seeds <n>',
      `scenarios for the baseline (default: ${DEFAULT_BASELINE_SEEDS.toLocaleString('en-US')}; none with --only)`,
      readSeeds,
    )
    .option('--seed <n>', 'first seed', readSeed, 1)
    .addOption(jobsOption())
    .option('--only <names>', 'test only these mutants, separated by commas (repeatable)', readNames)
    .option('--no-shrink', 'do not shrink the scenarios')
    .option('--out <dir>', 'write the scenario that catches each mutant to <dir>/NAME.yaml, replacing an earlier one')
    .option('--list', 'list all mutants')
    .option('--json', 'print one JSON object')
    .addHelpText('after', EXAMPLES)
    .action(async (options: MutantsOptions) => finish(await mutants(options, io)))
}

async function mutants(options: MutantsOptions, io: Io): Promise<ExitCode> {
  const { json, only, out, seed, seeds, jobs, shrink, list } = options
  const selected = only === undefined ? ALL_MUTANTS : [...new Set(only.map(readMutant))]
  const style = textStyle(io.stdout, io.env)
  if (list === true) {
    io.stdout.write(json === true ? `${JSON.stringify(mutantsListJson(selected))}\n` : mutantsListText(selected, style))
    return EXIT.pass
  }
  const baselineSeeds = options.baselineSeeds ?? (only === undefined ? DEFAULT_BASELINE_SEEDS : 0)
  const [began, line] = [io.now(), startProgressLine(io, 'testing whether the invariants catch each mutant')]
  exitAtSignal(io, () => line.end())
  const onProgress = (progress: MutationTestProgress): void =>
    line.update(() => formatProgress(progress, baselineSeeds))
  const result = await testMutants(selected, {
    seed,
    seeds,
    baselineSeeds,
    jobs,
    shrinks: shrink,
    onProgress,
    runTask: runFuzzThread,
  }).finally(() => line.end())
  const written = new Map<MutantRun, string>()
  const unwritten: string[] = []
  for (const run of [result.baseline, ...result.mutants]) {
    if (out === undefined || run.finding === null) continue
    const file = join(out, `${run.mutant?.name ?? 'baseline'}.yaml`)
    if (io.results.write(file, run.finding.scenario) === null) written.set(run, file)
    else unwritten.push(run.finding.scenario)
  }
  const fileOf = (run: MutantRun): string | null => written.get(run) ?? null
  if (json === true) io.stdout.write(`${JSON.stringify(mutantsJson(result, fileOf))}\n`)
  else {
    for (const text of unwritten) io.stdout.write(`${text.trimEnd()}\n\n`)
    const lines = mutantsText(result, fileOf, style)
    const seconds = ((io.now() - began) / 1_000).toFixed(1)
    io.stdout.write(`${[`Tested ${count(selected.length, 'mutant')} in ${seconds}s`, '', ...lines].join('\n')}\n`)
  }
  return areAllCaught(result) && isBaselineClean(result) ? EXIT.pass : EXIT.fail
}

const formatProgress = ({ mutants: done, of, baselineSeeds }: MutationTestProgress, ofSeeds: number): string =>
  `${done} of ${of} mutants, ${baselineSeeds.toLocaleString('en-US')} of ${ofSeeds.toLocaleString('en-US')} seeds of the baseline`

function readNames(text: string, before: readonly string[] = []): readonly string[] {
  const names = text.split(',').map((name) => name.trim())
  if (!names.includes('')) return [...new Set([...before, ...names])]
  throw new InvalidArgumentError('Use names separated by single commas, such as off-by-one,dirty-read.')
}

const readSeeds = (text: string): number => readInteger(text, { min: 1, max: SEEDS_MAX, form: ANY_NOTATION })
