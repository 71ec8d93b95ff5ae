/** Defines the flags of the forwarding benchmark, which `fourtwelve bench` and `npm run bench` share. */

import { CORES_MAX, DEFAULT_CORES, STANDBYS_MAX } from '@fourtwelve/scenario'
import { Option, type Command } from 'commander'
import { between, duration, listOf } from '../measuring/flag-values.ts'
import { CHOSEN_RATE_MAX, CHOSEN_RATE_MIN, DEFAULT_JOBS, type Pace } from './paces.ts'

export interface FirstReadOptions extends Partial<Pace> {
  /** The lags to measure, in milliseconds. */
  readonly lags?: readonly number[]
  readonly standbys?: number
}

const RATE_MAX = 10_000
const JOBS_MAX = 100_000
const READS_MAX = 50
const LAG_MS_MAX = 60_000

export const DEFAULT_ROUNDS = 5
export const DEFAULT_LAGS_MS: readonly number[] = [0, 10, 100, 1000]
const DEFAULT_MAIN_LAG_MS = 100

/** Returns the lag of the two tables that have only one lag: "Retry or forward?" and capacity. */
export const chooseMainLag = (lags: readonly number[] = [DEFAULT_MAIN_LAG_MS]): number => Math.max(...lags)

const STANDBYS_HELP = 'standbys (default: 2 in first-read, and 1, 3 and 5 in capacity)'

/** If the command `takesFile`, the value of `--standbys` is a list. */
export const addForwardingOptions = (
  command: Command,
  { takesFile = false }: { readonly takesFile?: boolean } = {},
): Command =>
  command
    .option(
      '--lags <list>',
      'lags, separated by commas; the last table and capacity use the highest (default: 0,10ms,100ms,1s, and 100ms there)',
      listOf(duration(LAG_MS_MAX)),
    )
    .option(
      '--rate <n>',
      `jobs a second in first-read, as 100 or 100/s (default: what this machine keeps up with, from ${CHOSEN_RATE_MIN} to ${CHOSEN_RATE_MAX})`,
      (text) => between(1, RATE_MAX)(text.replace(/\/s$/, '')),
    )
    .option(
      '--jobs <n>',
      `jobs to send for each lag and mitigation, not threads (default: ${DEFAULT_JOBS}, or fewer if bench chooses a rate below ${CHOSEN_RATE_MAX})`,
      between(1, JOBS_MAX),
    )
    .addOption(
      takesFile
        ? new Option('--standbys <list>', `${STANDBYS_HELP}; with a file, a list such as 1,2,4`).argParser(
            listOf(between(1, STANDBYS_MAX)),
          )
        : new Option('--standbys <n>', STANDBYS_HELP).argParser(between(1, STANDBYS_MAX)),
    )
    .addOption(
      new Option('--token-standbys <list>', 'numbers of standbys to test in token-types')
        .argParser(listOf(between(0, STANDBYS_MAX)))
        .default([0, 1, 3, 5], '0,1,3,5'),
    )
    .option('--reads <n>', 'reads of a job in capacity, after its login', between(1, READS_MAX), 10)
    .option('--cores <n>', 'CPU cores of each server in capacity', between(1, CORES_MAX), DEFAULT_CORES)
