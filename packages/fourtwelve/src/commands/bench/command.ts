/** Defines the command `fourtwelve bench`. */

import { addForwardingOptions, chooseTables, DEFAULT_ROUNDS, formatRowsAsCsv, TABLE_NAMES } from '@fourtwelve/benchmark'
import { count } from '@fourtwelve/benchmark/measuring/flag-values'
import type { Mitigation } from '@fourtwelve/comparison'
import { formatScreen, joinWords, UserError } from '@fourtwelve/text'
import { Option, type Command } from 'commander'
import { join } from 'node:path'
import { readMitigation } from '../../inputs/mitigation-option.ts'
import { readSetting } from '../../inputs/run-options.ts'
import type { CommandContext } from '../../terminal/command.ts'
import { EXIT, type ExitCode } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { startProgressLine, textStyle } from '../../terminal/output.ts'
import { exitAtSignal } from '../../terminal/signals.ts'
import { benchFixedJob } from './fixed-job.ts'
import type { BenchFlags, Outcome } from './outcome.ts'
import { DEFAULT_ROWS } from './plan-rows.ts'

const PROGRESS_MS = 250

const HELP = `
Examples:
  $ fourtwelve bench --only first-read --lags 100ms
  $ fourtwelve bench mine.yaml
  $ fourtwelve bench mine.yaml --lags 50ms,3s --mitigation go,batch --csv
  $ fourtwelve bench --only capacity --standbys 4 --lags 400ms --reads 3

With a file, --lags and --standbys replace its values, and --rate replaces the rate of each client. \`compare --help\` lists the names for --mitigation.

It starts its own clusters on this machine, and contacts no other. If \`vault\` or \`bao\` is in PATH, the table one-request also measures a temporary cluster of each. CPU times need Linux. The table capacity comes from a model, and takes only seconds.
`

const FILE = 'a file'
/** Lists the tables that use each flag. The flags that are missing here apply to all. */
const USED_BY: Readonly<Record<string, readonly ((typeof TABLE_NAMES)[number] | typeof FILE)[]>> = {
  only: TABLE_NAMES,
  verbose: TABLE_NAMES,
  mitigation: [FILE],
  set: [FILE],
  lags: [FILE, 'first-read', 'capacity'],
  standbys: [FILE, 'first-read', 'capacity'],
  rate: [FILE, 'first-read'],
  jobs: ['first-read'],
  'token-standbys': ['token-types'],
  rounds: ['one-request', 'token-types'],
  reads: ['capacity'],
  cores: ['capacity'],
}

export function addBenchCommand(program: Command, { io, finish }: CommandContext): void {
  const command = program
    .command('bench')
    .description(
      'Measures what retries, forwarding and batch tokens cost on live clusters of fourtwelve, and writes a chart. With a file, it times the jobs of that file. Without one, it times a job that creates a token and reads with it, and computes how many jobs a second each mitigation allows; all tables take about three minutes.',
    )
    .argument('[file]', 'a scenario file with `clients`')
    .option(
      '--mitigation <list>',
      `with a file: the rows, separated by commas; none is the file as it is (default: ${DEFAULT_ROWS.join(', ')})`,
      readMitigations,
    )
    .option('--set <path=value>', 'override a value in the file (repeatable)', readSetting)
    .option('--only <list>', `without a file: only these tables, separated by commas: ${TABLE_NAMES.join(', ')}`, '')
  addForwardingOptions(command)
    .option('--rounds <n>', 'rounds of each row, in one-request and token-types', count, DEFAULT_ROUNDS)
    .option('--out <dir>', 'directory for the chart and the tables; earlier ones are replaced', 'fourtwelve-bench')
    .addOption(new Option('--json', 'print JSON').conflicts('csv'))
    .option('--csv', 'print CSV')
    .option('--strict', 'exit with 2 after UNKNOWN, which means that the figures are not valid')
    .option('-v, --verbose', 'print all tables in full')
    .addHelpText('after', HELP)
    .action(async (file: string | undefined, flags: BenchFlags) => {
      const unused = listUnusedFlags(command, file === undefined ? chooseTables(flags.only) : new Set([FILE]))
      finish(await bench(file, flags, unused, io))
    })
}

function readMitigations(list: string, earlier: readonly Mitigation[] = []): readonly Mitigation[] {
  const all = [...earlier, ...list.split(',').map((name) => readMitigation(name.trim()))]
  return [...new Map(all.map((one) => [one.name, one])).values()]
}

/** Returns a warning for each given flag that none of the chosen tables uses. */
const listUnusedFlags = (command: Command, chosen: ReadonlySet<string>): readonly string[] =>
  command.options.flatMap((option) => {
    const users = USED_BY[option.name()]
    if (users === undefined || command.getOptionValueSource(option.attributeName()) !== 'cli') return []
    const purpose = chosen.has(FILE) ? 'bench without a file' : joinWords(users)
    return users.some((user) => chosen.has(user)) ? [] : `${option.long} has no effect: it is only for ${purpose}.`
  })

async function bench(
  file: string | undefined,
  flags: BenchFlags,
  unused: readonly string[],
  io: Io,
): Promise<ExitCode> {
  const problem = io.dirError(flags.out)
  if (problem !== null) throw new UserError(`--out ${flags.out} ${problem}`)
  const warn = (warning: string): void => io.stderr.write(`warning: ${warning}\n`)
  for (const warning of unused) warn(warning)
  const { screen, rows, whyInvalid, notApplicable, command } = await measureWithProgress(file, flags, io)
  const warnings = [...(screen.warnings ?? []), ...(whyInvalid === undefined ? [] : [whyInvalid])]
  const json = {
    workload: file ?? null,
    valid: whyInvalid === undefined,
    rows,
    not_applicable: Object.keys(notApplicable),
    not_applicable_reasons: notApplicable,
    warnings: [...unused, ...warnings],
    command,
  }
  if ((flags.json ?? flags.csv) === true) {
    io.stdout.write(flags.json === true ? `${JSON.stringify(json)}\n` : formatRowsAsCsv(rows))
    for (const warning of warnings) warn(warning)
  } else io.stdout.write(formatScreen(screen, textStyle(io.stdout, io.env)))
  return flags.strict === true && !json.valid ? EXIT.inconclusive : EXIT.pass
}

async function measureWithProgress(file: string | undefined, flags: BenchFlags, io: Io): Promise<Outcome> {
  const line = startProgressLine(io)
  const began = io.now()
  let stage = ''
  let timer: NodeJS.Timeout | undefined
  const show = (): void => line.update(() => `${Math.round((io.now() - began) / 1000)}s  stage ${stage}`)
  const onStage = (name: string): void => {
    stage = name
    timer ??= setInterval(show, PROGRESS_MS)
    if (line.isVisible) show()
    else io.stderr.write(`stage ${name}\n`)
  }
  const write = (name: string, text: string): string => {
    const sink = io.createFile(join(flags.out, name), 'replace')
    sink.write(text)
    sink.close()
    return join(flags.out, name)
  }
  try {
    // The live runtime is imported on demand, because the fixed job runs its clusters in other processes.
    if (file !== undefined)
      return await (await import('./own-jobs.ts')).benchOwnJobs(file, flags, { onStage, write }, io)
    exitAtSignal(io, () => line.end())
    return await benchFixedJob(flags, { onStage, write }, io)
  } finally {
    clearInterval(timer)
    line.end()
  }
}
