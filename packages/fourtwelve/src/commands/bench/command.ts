/** Defines the command `fourtwelve bench`. */

import {
  addForwardingOptions,
  chooseMainLag,
  DEFAULT_ROUNDS,
  drawChart,
  explainInvalid,
  formatTables,
  listMissingRivals,
  listUsedFlags,
  measureForwarding,
  summarizeForwarding,
  TABLE_NAMES,
  type Forwarding,
  type ForwardingOptions,
} from '@fourtwelve/benchmark'
import { count } from '@fourtwelve/benchmark/measuring/flag-values'
import { formatResult } from '@fourtwelve/benchmark/measuring/result'
import { formatDuration, milliseconds } from '@fourtwelve/protocol'
import { formatScreen, shellQuote, UserError } from '@fourtwelve/text'
import type { Command } from 'commander'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { limitInlining } from '../../runners/v8-settings.ts'
import type { CommandContext } from '../../terminal/command.ts'
import { EXIT, type ExitCode } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { startProgressLine, textStyle } from '../../terminal/output.ts'
import { exitAtSignal } from '../../terminal/signals.ts'
import { VERSION } from '../../terminal/version.ts'

const BIN = new URL('../../../bin/fourtwelve.js', import.meta.url)
const PROGRESS_MS = 250
const EXAMPLE_LAG_MS = 1000

const HELP = `
Examples:
  $ fourtwelve bench --only first-read --lags 100ms
  $ fourtwelve bench --only first-read,capacity --lags 50ms,3s --rate 100
  $ fourtwelve bench --only capacity --standbys 4 --lags 400ms --reads 3

It starts its own clusters on this machine, and contacts no other. If \`vault\` or \`bao\` is in PATH, the table one-request also measures a temporary cluster of each. CPU times need Linux. The table capacity comes from a model, and takes only seconds. For your own jobs, use fourtwelve compare FILE.
`

interface BenchFlags extends ForwardingOptions {
  readonly out: string
  readonly strict?: true
  readonly verbose?: true
}

export function addBenchCommand(program: Command, { io, finish }: CommandContext): void {
  const command = program
    .command('bench')
    .description(
      'Measures what retries, forwarding and batch tokens cost a client and the active node, on live clusters of fourtwelve, and computes how many jobs a second each allows. Without --only, it measures all tables in about three minutes, or longer on a busy machine. It also writes a chart.',
    )
    .option('--only <list>', `only these tables, separated by commas: ${TABLE_NAMES.join(', ')}`, '')
  addForwardingOptions(command)
    .option('--rounds <n>', 'rounds of each row, in one-request and token-types', count, DEFAULT_ROUNDS)
    .option(
      '--out <dir>',
      'directory for the chart, the tables and JSON; earlier ones are replaced',
      'fourtwelve-bench',
    )
    .option('--strict', 'exit with 2 after UNKNOWN, which means that the machine was too busy for valid figures')
    .option('-v, --verbose', 'print all tables in full')
    .addHelpText('after', HELP)
    .allowExcessArguments()
    .action(async (flags: BenchFlags) => {
      const [file] = command.args.map(shellQuote)
      if (file !== undefined)
        throw new UserError(
          `bench takes no file. To time the jobs of a scenario, use one of:\n  fourtwelve run ${file} --live\n  fourtwelve compare ${file}`,
        )
      finish(await bench(flags, io))
    })
}

async function bench(flags: BenchFlags, io: Io): Promise<ExitCode> {
  const problem = io.dirError(flags.out)
  if (problem !== null) throw new UserError(`--out ${flags.out} ${problem}`)
  // Less inlining saves CPU time, because the benchmark's simulations are as short as those of a comparison.
  limitInlining('comparison')
  const result = await measureWithProgress(flags, io)
  const lagMs = chooseMainLag(flags.lags)
  const screen = summarizeForwarding(result, { lagMs, isVerbose: flags.verbose === true }, textStyle(io.stdout, io.env))
  const repeat = `fourtwelve bench ${listUsedFlags(flags, result).join(' ')}`
  const write = (name: string, text: string): string => {
    const file = io.createFile(join(flags.out, name), 'replace')
    file.write(text)
    file.close()
    return join(flags.out, name)
  }
  write('forwarding.json', formatResult(result, VERSION))
  const tables = write('forwarding.txt', `${repeat}\n\n${formatTables(result)}`)
  const svg = drawChart(result)
  const chart = svg === null ? undefined : write('forwarding.svg', svg)
  const showsRivals = result.oneRequest !== undefined && (flags.verbose === true || result.firstRead === undefined)
  const lag = milliseconds(lagMs > 0 ? lagMs : EXAMPLE_LAG_MS)
  const hints = [
    ...(showsRivals ? listMissingRivals() : []),
    chart === undefined ? `the tables are in ${tables}` : `open the chart ${chart}; the .txt has all tables`,
    `to choose a mitigation for your lag: npx fourtwelve compare --lag ${formatDuration(lag)}`,
  ]
  io.stdout.write(formatScreen({ ...screen, hints }, textStyle(io.stdout, io.env)))
  return flags.strict === true && explainInvalid(result) !== undefined ? EXIT.inconclusive : EXIT.pass
}

async function measureWithProgress(flags: BenchFlags, io: Io): Promise<Forwarding> {
  const line = startProgressLine(io)
  exitAtSignal(io, () => line.end())
  const began = io.now()
  let stage = ''
  const show = (): void => line.update(() => `${Math.round((io.now() - began) / 1000)}s  stage ${stage}`)
  const onStage = (name: string): void => {
    stage = name
    if (line.isVisible) show()
    else io.stderr.write(`stage ${name}\n`)
  }
  const timer = setInterval(show, PROGRESS_MS)
  try {
    return await measureForwarding(flags, { bin: fileURLToPath(BIN), onStage })
  } finally {
    clearInterval(timer)
    line.end()
  }
}
