/** `fourtwelve fuzz --seeds A..B`: runs every seed of a range, or those of one shard. */

import type { FuzzFinding, FuzzTask, SeedRun } from '@fourtwelve/fuzzer'
import type { Shard } from '@fourtwelve/report'
import type { ExitCode } from '../../terminal/exit-codes.ts'
import { openSavedPart } from '../../shards/saved-part.ts'
import type { Io } from '../../terminal/io.ts'
import { progressBar, startProgressLine } from '../../terminal/output.ts'
import { say } from '../../terminal/say.ts'
import { exitAtSignal } from '../../terminal/signals.ts'
import { printSeedRange, type SeedRangePrintOptions } from '../../fuzzing/print-seed-range.ts'
import { resume } from './resume.ts'
import { runInOrder } from './run-in-order.ts'
import {
  addSeed,
  lowestViolatingSeed,
  SEED_RANGE_FORMAT,
  SEED_RANGE_VERSION,
  type SeedRangeJson,
} from '../../fuzzing/seed-range-json.ts'
import { formatTaskFlags, pickTaskFlags, type TaskFlags } from '../../fuzzing/task-flags.ts'
import { runFuzzThread, startFuzzThread } from '../../fuzzing/threads.ts'

/** A range of seeds that includes both of its ends. */
export type Seeds = SeedRangeJson['seeds']

interface SeedRangeOptions extends SeedRangePrintOptions, TaskFlags {
  readonly seeds: Seeds
  readonly jobs: number
  readonly shard: Shard | null
  readonly save?: string
}

export async function fuzzSeedRange(options: SeedRangeOptions, io: Io): Promise<ExitCode> {
  const { mutant, save, seeds, shard } = options
  const start: SeedRangeJson = {
    kind: 'fuzz',
    version: SEED_RANGE_VERSION,
    command: `npx fourtwelve fuzz --seeds ${seeds.from}..${seeds.to}${formatTaskFlags(options)}`,
    digest: '',
    shard,
    finished: false,
    mutant,
    seeds,
    scenarios: 0,
    events: 0,
    operations: 0,
    unfinished: 0,
    violations: [],
    finding: null,
  }
  const saved = openSavedPart(save, io, start, SEED_RANGE_FORMAT)
  let range = resume(saved.earlier, start, (warning) => say(io.stderr, `warning: ${save} ${warning}`))
  if (!range.finished) {
    const line = startProgressLine(io, 'fuzzing random scenarios')
    exitAtSignal(io, () => line.end())
    try {
      range = await runSeeds(range, options, (now, all) => {
        saved.update(() => now)
        line.update(() => `${progressBar(now.scenarios / all)} ${now.scenarios} of ${all} seeds`)
      })
      const seed = lowestViolatingSeed(range)
      if (seed !== null) line.update(() => `shrinking the scenario of seed ${seed}`)
      range = { ...range, finished: true, finding: seed === null ? null : await findingOf(seed, options) }
    } finally {
      line.end()
    }
    saved.finish(range)
  }
  return printSeedRange(range, options, io)
}

/** Continues after the seeds that are done. `onSeed` also gets the number of seeds of the shard. */
async function runSeeds(
  start: SeedRangeJson,
  options: SeedRangeOptions,
  onSeed: (range: SeedRangeJson, all: number) => void,
): Promise<SeedRangeJson> {
  let range = start
  await runInOrder<SeedRun>({
    seeds: start.seeds,
    shard: start.shard,
    done: start.scenarios,
    jobs: options.jobs,
    milliseconds: null,
    start: (plan, onRun) => startFuzzThread({ ...taskOf(options), ...plan, endsAt: 'none' }, onRun),
    onRun(run, all) {
      range = addSeed(range, run)
      onSeed(range, all)
      return 'continue'
    },
  })
  return range
}

const taskOf = (options: TaskFlags): Omit<FuzzTask, 'first' | 'endsAt'> => ({
  ...pickTaskFlags(options),
  step: 1,
  count: 1,
  milliseconds: null,
  shrinks: true,
})

async function findingOf(seed: number, options: SeedRangeOptions): Promise<SeedRangeJson['finding']> {
  const found: FuzzFinding | null = await runFuzzThread(
    { ...taskOf(options), first: seed, endsAt: 'any' },
    () => undefined,
  )
  if (found === null) throw new Error(`seed ${seed} violated an invariant, and does not violate it again`)
  const { kind: _, stillViolated: __, ...finding } = found
  return finding
}
