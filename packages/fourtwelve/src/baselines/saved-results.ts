/** Reads the results that `--json` of `run`, `run --against` and `bench` has saved. */

import { getOrCreate } from '@fourtwelve/protocol'
import { describeSetup } from '@fourtwelve/real-run/setup'
import { SAMPLED_PERCENTS, type NamedFile, type Origin, type Samples, type SavedSample } from '@fourtwelve/verdict'
import { z } from 'zod'
import { PROGRAM_CLIENT, PROGRAM_FORMAT } from './program-format.ts'
import { SAVING_COMMANDS, type SavingCommand } from './saving-commands.ts'
import { BASELINE_FORMAT, type Source, type SourceFlags } from './source.ts'

/** The saved figures of one run: of a scenario file, or in `bench`, of one mitigation at one lag and cluster size. */
export interface SavedRun {
  /** The keys of a run of `bench` are its mitigation, its lag, its number of standbys and its values of `--over`. */
  readonly keys: readonly (string | number)[]
  readonly origin: Origin
  readonly flags: SourceFlags | undefined
  readonly samples: Samples<SavedSample>
  readonly simulated?: Samples<SavedSample> | undefined
  /**
   * Describes what was measured, such as the server or the command. Only the run of a real cluster or of a program has
   * this field, because such a run cannot be simulated again.
   */
  readonly setup?: Readonly<Record<string, string>>
  /** The time of an empty program, which ran between the runs of the user's program to measure the machine's speed. */
  readonly calibrationMs?: number
}

export interface SavedFile extends NamedFile {
  readonly hasClients: boolean
  /** The source of the scenario. It is undefined in a result of release 2.0.0. */
  readonly source: Source | undefined
  readonly runs: readonly SavedRun[]
}

const amount = z.number().nonnegative()
const text = z.string()

const sample = z.object({
  valid: z.boolean(),
  jobs: amount,
  draws: z.number().positive().nullable(),
  seed: amount.nullable(),
  failed_jobs: amount,
  stale_jobs: amount,
  forwarded_jobs: amount,
  forwarded_requests: amount.optional(),
  active_requests: amount,
  active_squares: amount,
  http_412: amount.optional(),
  http_412_squares: amount.optional(),
  job_time_ms: z.object(Object.fromEntries(SAMPLED_PERCENTS.map((percent) => [`p${percent}`, amount.nullable()]))),
  invalid_percentiles: z.array(amount),
  noise_ms: amount,
  noise_share: amount.max(1),
})

const origin = z.object({
  version: text,
  seed: amount,
  date: text.optional(),
  machine: z.object({ cpu: text, cores: amount, platform: text }).optional(),
})

const withSource = origin.extend({
  source: z
    .object({
      text,
      traces: z.array(z.object({ file: text, column: text, values_us: z.array(z.int().nonnegative()).min(1) })),
    })
    .optional(),
})

const ofRun = {
  sample,
  client_samples: z.record(text, sample).optional(),
  flags: z
    .object({
      set: z.array(z.tuple([text, text])),
      seed: z.int().nonnegative().nullable(),
      mitigation: text.nullable(),
      masked: z.object({ changes_result: z.boolean(), result: text.nullable() }).optional(),
    })
    .optional(),
}

const client = z.object({
  name: text,
  counters: z.object({
    jobs: amount,
    failed_jobs: amount,
    old_value_jobs: amount,
    missed_hand_over_jobs: amount,
    http_412: amount,
  }),
  job_time_ms: z.object({ p50: amount.nullable(), p95: amount.nullable() }),
})

/** Derives a sample for each client from a result of release 2.0.0, which has only a few figures for each. */
function deriveSamples(
  all: SavedSample,
  clients: readonly z.infer<typeof client>[],
): readonly (readonly [string, SavedSample])[] {
  const { valid, draws, seed, invalid_percentiles, noise_ms, noise_share } = all
  return clients.map(({ name, counters, job_time_ms }) => {
    const { jobs, failed_jobs, http_412 } = counters
    const stale_jobs = counters.old_value_jobs + counters.missed_hand_over_jobs
    const partial = {
      valid,
      draws,
      seed,
      invalid_percentiles,
      noise_ms,
      noise_share,
      jobs,
      failed_jobs,
      stale_jobs,
      job_time_ms,
    }
    return [name, { ...(clients.length === 1 ? all : partial), http_412 }]
  })
}

const runResult = withSource
  .extend({ ...ofRun, scenario: text, file: text, clients: z.array(client) })
  .transform((one): SavedFile => {
    const ofClients =
      one.client_samples === undefined ? deriveSamples(one.sample, one.clients) : Object.entries(one.client_samples)
    const samples = new Map<string | null, SavedSample>([[null, one.sample], ...ofClients])
    return {
      path: one.file,
      name: one.scenario,
      hasClients: one.clients.length > 0,
      source: one.source,
      runs: [{ keys: [], origin: origin.parse(one), flags: one.flags, samples }],
    }
  })

/** Returns the same key for the same values of `--over`, whatever the order of the flags is. */
export const identifyOver = (over: Readonly<Record<string, string>> = {}): string =>
  JSON.stringify(over, Object.keys(over).toSorted())

const benchRow = z.object({
  ...ofRun,
  mitigation: text,
  client: text.optional(),
  lag: text,
  standbys: amount,
  over: z.record(text, text).optional(),
  simulated_sample: sample.nullable(),
})

const benchResult = withSource
  .extend({ workload: text, scenario: text.optional(), rows: z.array(benchRow) })
  .transform((one): SavedFile => {
    type Sampled = Map<string | null, SavedSample>
    const runs = new Map<string, SavedRun & { readonly samples: Sampled; readonly simulated: Sampled }>()
    for (const row of one.rows) {
      const keys = [row.mitigation, row.lag, row.standbys, identifyOver(row.over)]
      const { samples, simulated } = getOrCreate(runs, JSON.stringify(keys), () => ({
        keys,
        origin: origin.parse(one),
        flags: row.flags,
        samples: new Map(Object.entries(row.client_samples ?? {})),
        simulated: new Map(),
      }))
      samples.set(row.client ?? null, row.sample)
      if (row.simulated_sample !== null) simulated.set(row.client ?? null, row.simulated_sample)
    }
    return {
      path: one.workload,
      name: one.scenario ?? null,
      hasClients: true,
      source: one.source,
      runs: [...runs.values()],
    }
  })

const realSample = sample
  .omit({ forwarded_jobs: true, forwarded_requests: true, active_requests: true, active_squares: true })
  .extend({ succeeded: sample.pick({ jobs: true, job_time_ms: true }) })

const REAL = z.object({ runtime: z.literal('real') })

const againstResult = origin
  .extend({
    ...REAL.shape,
    scenario: text,
    file: text,
    server: z.object({ name: text }),
    nodes: z.array(z.unknown()),
    mitigation: text.nullable(),
    real: z.object({}).nullable(),
    client_samples: z.record(text, realSample),
  })
  .transform((one): SavedFile => {
    const samples = new Map(Object.entries(one.client_samples))
    const run = { keys: [], origin: origin.parse(one), flags: undefined, samples, setup: describeSetup(one) }
    return {
      path: one.file,
      name: one.scenario,
      hasClients: one.real === null || samples.size > 0,
      source: undefined,
      runs: one.real === null ? [] : [run],
    }
  })

const PROGRAM = z.object({ program_format: z.int().positive() })

const programResult = origin
  .extend({
    ...PROGRAM.shape,
    seed: z.null(),
    workload: text,
    settings: z.record(text, text),
    rows: z
      .array(
        benchRow
          .pick({ mitigation: true, lag: true, standbys: true, sample: true })
          .extend({ calibration_ms: z.number().positive() }),
      )
      .min(1),
  })
  .transform(({ workload, settings, rows, ...measured }): SavedFile => {
    const { version, seed, date, machine } = measured
    const runs = rows.map((row) => ({
      keys: [row.mitigation, row.lag, row.standbys],
      origin: { version, seed, date, machine },
      flags: undefined,
      samples: new Map([[PROGRAM_CLIENT, row.sample]]),
      setup: settings,
      calibrationMs: row.calibration_ms,
    }))
    return { path: workload, name: null, hasClients: true, source: undefined, runs }
  })

const RESULTS = { run: runResult, bench: benchResult, against: againstResult, program: programResult }

/**
 * Recognizes older results without samples, which have these fields and no `version`. They come from releases before
 * 2.0.0, or from `--against` in 2.0.0.
 */
const OLDER = {
  program: z.never(),
  against: REAL.extend({ scenario: text, simulation: z.object({}), version: z.never().optional() }),
  run: z.object({ scenario: text, job_time_ms: z.object({}), version: z.never().optional() }),
  bench: z.object({ workload: text, not_applicable: z.array(text), version: z.never().optional() }),
}

const NEWER = z.union([
  z.object({ baseline_format: z.number().gt(BASELINE_FORMAT) }),
  z.object({ program_format: z.number().gt(PROGRAM_FORMAT) }),
])

/** Returns null for the result of a release that saved no samples. `problem` continues a sentence about the file. */
export function readSavedResult(
  value: unknown,
  command: SavingCommand,
): SavedFile | null | { readonly problem: string } {
  if (NEWER.safeParse(value).success) return { problem: 'is from a newer release of fourtwelve' }
  if (command !== 'program' && PROGRAM.safeParse(value).success)
    return { problem: 'is the result of a command, so only `bench -- COMMAND` can be compared with it' }
  if (command === 'program' && !PROGRAM.safeParse(value).success) return { problem: 'is no result of a command' }
  if (command !== 'against' && REAL.safeParse(value).success)
    return { problem: 'is from a real cluster, so only `run --against` can be compared with it' }
  if (command === 'against' && (runResult.safeParse(value).success || benchResult.safeParse(value).success))
    return { problem: "is from fourtwelve's own cluster, so a real cluster cannot be compared with it" }
  const { data, error } = RESULTS[command].safeParse(value)
  if (data !== undefined) return data
  if (OLDER[command].safeParse(value).success) return null
  const field = error.issues[0]?.path.join('.') ?? ''
  return {
    problem: `is no result of \`${SAVING_COMMANDS[command]}\`${field === '' ? '' : `, because \`${field}\` is missing or wrong`}`,
  }
}
