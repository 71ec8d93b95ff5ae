/** `fourtwelve fuzz` */

import { explainUnknownUnit, parseTypedDuration, SWITCHES, type Micros } from '@fourtwelve/protocol'
import type { Shard } from '@fourtwelve/report'
import { convertFlag, type Setting } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { InvalidArgumentError, Option, type Command } from 'commander'
import { dialectOption, withDialect, type DialectFlag } from '../../inputs/dialect-option.ts'
import type { CommandContext } from '../../terminal/command.ts'
import { STRICT_HELP, type ExitCode } from '../../terminal/exit-codes.ts'
import { readSeed, setOption } from '../../inputs/run-options.ts'
import { saveOption, shardOption, WHOLE } from '../../shards/options.ts'
import type { Io } from '../../terminal/io.ts'
import { jobsOption } from '../../terminal/jobs-option.ts'
import { fuzzFile } from './fuzz-file.ts'
import { createBoundOptions, readBounds, type BoundFlags } from './bound-options.ts'
import { outOption } from '../../fuzzing/finding-file.ts'
import { readMutant } from '../../inputs/mutant-option.ts'
import { fuzzSeedRange, type Seeds } from './seed-range.ts'
import type { Failover } from '../../fuzzing/shrink-finding.ts'
import { fuzzUntilViolation } from './until-violation.ts'

const EXAMPLES = `
Examples:
  $ fourtwelve fuzz mine.yaml
  $ fourtwelve fuzz mine.yaml --lag 0s..2s --faults step-down,crash --seeds 1..200
  $ fourtwelve fuzz mine.yaml --mitigation new-token-forwarding --lag 0s..30s
  $ fourtwelve fuzz --for 30s --seed 1 --mutant off-by-one
  $ fourtwelve fuzz --seeds 1..2000 --wide --dialect openbao
  $ fourtwelve fuzz --seeds 1..2000 --shard 2/4 --save part-2.json

With --seeds, the result is the same on every machine. With --save, repeat the command to continue a search that was stopped.
\`fourtwelve merge\` joins the parts of several machines.

Exit codes: 0 nothing broke, 1 something broke, 2 inconclusive, 4 invalid input, 5 internal error, 130 interrupted.
`

interface FuzzOptions extends DialectFlag, BoundFlags {
  readonly set?: readonly Setting[]
  readonly mitigation?: string
  readonly for: Micros
  readonly seed: number
  readonly seeds?: Seeds
  readonly jobs: number
  readonly shard?: Shard
  readonly save?: string
  readonly mutant?: string
  readonly failover?: Failover
  readonly skipIdleTime: boolean
  readonly wide?: true
  readonly liveness?: true
  readonly out: string
  readonly json?: true
  readonly verbose?: true
  readonly junit?: string
  readonly strict?: true
}

const DEFAULT_TIME = '30s'

export function addFuzzCommand(program: Command, { io, finish }: CommandContext): void {
  const command = program
    .command('fuzz')
    .description(
      'Simulates a scenario under random lags, routes and faults, until one of its expectations or an invariant breaks. ' +
        'It then writes the smallest scenario that shows the failure. Without a file, it tests the simulator itself with random scenarios.',
    )
    .argument('[file]', 'a scenario, such as one from `import`')
  for (const option of createBoundOptions()) command.addOption(option)
  command
    .option('--mitigation <name>', 'with a file: apply a mitigation that compare prints, such as batch')
    .addOption(setOption())
    .addOption(
      new Option('--for <time>', 'how long to run').argParser(readTime).default(readTime(DEFAULT_TIME), DEFAULT_TIME),
    )
    .option('--seed <n>', 'first seed', readSeed, 1)
    .addOption(
      new Option('--seeds <a..b>', 'run all of these seeds, even after a violation')
        .argParser(readSeeds)
        .conflicts(['for', 'seed']),
    )
    .option('--wide', 'without a file: also try transit, hand-overs and real failovers')
    .option('--liveness', 'without a file: permanently kill a minority of the nodes in every scenario')
    .addOption(dialectOption())
    .addOption(jobsOption())
    .addOption(shardOption(io.env))
    .addOption(saveOption())
    .option('--mutant <name>', 'inject a known bug (see `fourtwelve mutants --list`)')
    .addOption(
      new Option('--failover <timing>', 'how long a failover takes; quick in most random scenarios').choices(
        SWITCHES.failover.values,
      ),
    )
    .option('--no-skip-idle-time', 'simulate every heartbeat, even during a long wait')
    .addOption(outOption())
    .option('--verbose', 'with a file: also explain the terms')
    .option('--strict', STRICT_HELP)
    .option('--junit <file>', 'write JUnit XML')
    .option('--json', 'print one JSON object')
    .addHelpText('after', EXAMPLES)
    .action(async (file: string | undefined, options: FuzzOptions) => finish(await fuzz(file, options, io)))
}

async function fuzz(file: string | undefined, options: FuzzOptions, io: Io): Promise<ExitCode> {
  const { for: time, save, seeds, shard } = options
  const bug = options.mutant === undefined ? null : readMutant(options.mutant)
  const [mutant, dialect] = [bug?.name ?? null, options.dialect ?? bug?.dialect ?? 'vault']
  if (save !== undefined && seeds === undefined) throw new UserError('--save needs a range of seeds: --seeds 1..2000')
  if (file !== undefined) {
    if (options.wide) throw new UserError('--wide is for random scenarios: remove it, or the file')
    if (options.liveness)
      throw new UserError('--liveness is for random scenarios: remove it, and give a kill in the file `for: forever`')
    const set = listSettings(options)
    if (set.some(([path]) => path === 'seed'))
      throw new UserError('--set seed is not for fuzz, which chooses the seeds: use --seed or --seeds')
    return fuzzFile(file, { ...options, bounds: readBounds(options), set, time, mutant, shard: shard ?? null }, io)
  }
  const lone = (['lag', 'faults', 'outage', 'set', 'mitigation'] as const).find((flag) => options[flag] !== undefined)
  if (lone !== undefined)
    throw new UserError(`--${lone} is for a scenario: name its file, as in \`fourtwelve fuzz mine.yaml\``)
  const liveness = options.liveness ?? bug?.liveness
  return seeds === undefined
    ? fuzzUntilViolation({ ...options, time, mutant, dialect, liveness, shard: shard ?? WHOLE }, io)
    : fuzzSeedRange({ ...options, seeds, mutant, dialect, liveness, shard: shard ?? null }, io)
}

function listSettings({ set = [], dialect, failover, skipIdleTime }: FuzzOptions): readonly Setting[] {
  const lag = set.find(([path]) => /^lag(\.|$)/.test(path))
  if (lag !== undefined)
    throw new UserError(`--set ${lag[0]} is not for fuzz, which chooses the lag: use --lag 0s..5s, or edit the file`)
  const settings = [...set, ...convertFlag('server.switches.failover', failover)]
  if (!skipIdleTime) settings.push(...convertFlag('skip_idle_time', 'false', '--no-skip-idle-time'))
  return withDialect(dialect, settings)
}

function readTime(text: string): Micros {
  const time = parseTypedDuration(text)
  if (time === 0) throw new InvalidArgumentError('Use a duration above 0s, such as 30s or 1h.')
  if (time !== null && time > 0) return time
  const unit = explainUnknownUnit(text)
  throw new InvalidArgumentError(unit === null ? 'Use a duration, such as 30s or 1h.' : `It has an ${unit}.`)
}

function readSeeds(text: string): Seeds {
  const [, from = '', to = ''] = /^(\d+)\.\.(\d+)$/.exec(text) ?? []
  if (from === '') throw new InvalidArgumentError('Use the first and the last seed, such as 1..2000.')
  const seeds = { from: readSeed(from), to: readSeed(to) }
  if (seeds.from <= seeds.to) return seeds
  throw new InvalidArgumentError(`Use the lower seed first: ${to}..${from}.`)
}
