/** Defines the flags `--baseline` and `--tolerance` of `run` and `bench`, and reads the saved result. */

import type { ReadText } from '@fourtwelve/scenario'
import { shellQuote, tryJson, UserError } from '@fourtwelve/text'
import { SAMPLED_PERCENTS, type Baseline, type SampledRow } from '@fourtwelve/verdict'
import { InvalidArgumentError, type Command } from 'commander'
import { z } from 'zod'

export interface BaselineFlags {
  readonly baseline?: string
  readonly tolerance?: number
}

const DEFAULT_TOLERANCE = 0.1
const BASELINE_BYTES_MAX = 64 * 1024 * 1024

export const addBaselineOptions = (command: Command): Command =>
  command
    .option('--baseline <file>', 'compare with a saved --json of this command')
    .option(
      '--tolerance <percent>',
      `with --baseline: how much worse a figure may be (default: ${100 * DEFAULT_TOLERANCE}%)`,
      readTolerance,
    )

/** Returns the words that a printed command needs to repeat the comparison. */
export const listBaselineFlags = ({ baseline, tolerance }: BaselineFlags): readonly string[] => [
  ...(baseline === undefined ? [] : ['--baseline', shellQuote(baseline)]),
  ...(tolerance === undefined ? [] : ['--tolerance', `${Number((100 * tolerance).toPrecision(12))}%`]),
]

function readTolerance(text: string): number {
  if (!/^\d{1,6}(\.\d+)?%$/.test(text)) throw new InvalidArgumentError('Use a percentage, for example 25%.')
  return Number.parseFloat(text) / 100
}

/** Returns the rows of the JSON of a command, or null for a result without samples. The schemas are built on demand. */
function createReader(command: 'run' | 'bench'): z.ZodType<readonly SampledRow[] | null> {
  const amount = z.number().nonnegative()
  const sample = z.object({
    valid: z.boolean(),
    jobs: amount,
    draws: z.number().positive().nullable(),
    seed: amount.nullable(),
    failed_jobs: amount,
    stale_jobs: amount,
    forwarded_jobs: amount,
    active_requests: amount,
    active_squares: amount,
    job_time_ms: z.object(Object.fromEntries(SAMPLED_PERCENTS.map((percent) => [`p${percent}`, amount.nullable()]))),
    invalid_percentiles: z.array(amount),
    noise_ms: amount,
    noise_share: amount.max(1),
  })
  const origin = z.object({
    version: z.string(),
    seed: amount,
    date: z.string().optional(),
    machine: z.object({ cpu: z.string(), cores: amount, platform: z.string() }).optional(),
  })
  const text = z.string()
  const [current, older] =
    command === 'run'
      ? [
          origin
            .extend({ scenario: text, file: text, sample })
            .transform((one) => [{ keys: [one.scenario, one.file], origin: origin.parse(one), sample: one.sample }]),
          { scenario: text, job_time_ms: z.object({}) },
        ]
      : [
          origin
            .extend({
              rows: z.array(
                z.object({
                  mitigation: text,
                  client: text.optional(),
                  lag: text,
                  standbys: amount,
                  sample,
                  simulated_sample: sample.nullable(),
                }),
              ),
            })
            .transform((one) =>
              one.rows.map((row) => ({
                keys: [row.mitigation, row.client ?? null, row.lag, row.standbys],
                origin: origin.parse(one),
                sample: row.sample,
                simulated_sample: row.simulated_sample,
              })),
            ),
          { workload: text, not_applicable: z.array(text) },
        ]
  return z.union([current, z.object({ ...older, version: z.never().optional() }).transform(() => null)])
}

/** Returns null without `--baseline`. Throws UserError if the file is no result of the command. */
export function readBaseline(flags: BaselineFlags, command: 'run' | 'bench', readText: ReadText): Baseline | null {
  const { baseline: path, tolerance = DEFAULT_TOLERANCE } = flags
  if (path === undefined) {
    if (flags.tolerance === undefined) return null
    throw new UserError('--tolerance is for --baseline: add that, or remove it')
  }
  const refuse = (problem: string): never => {
    throw new UserError(
      `--baseline ${path} ${problem}. To make one, run: npx fourtwelve ${command} FILE --json > baseline.json`,
    )
  }
  const read = readText(path, BASELINE_BYTES_MAX)
  if ('error' in read) return refuse(`cannot be read: ${read.error}`)
  // `run` prints a line for each file, but a formatter may have spread a single result over several lines.
  const whole = tryJson(read.text)
  const values = whole === undefined ? read.text.trim().split('\n').map(tryJson) : [whole]
  const { data } = z.array(createReader(command)).safeParse(values)
  if (data === undefined) return refuse(`is no result of \`${command} FILE --json\``)
  return { path, tolerance, rows: data.includes(null) ? null : data.flatMap((rows) => rows ?? []) }
}
