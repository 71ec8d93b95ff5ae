/** Measures what forwarding, retries and batch tokens cost the client and the active node. */

import { shellQuote, UserError } from '@fourtwelve/text'
import { splitOnly } from '../measuring/flag-values.ts'
import { RequestError } from '../measuring/load.ts'
import { stopProcesses } from '../servers/processes.ts'
import { computeCapacity, type CapacityOptions } from './capacity.ts'
import type { Host } from './host.ts'
import { measureOneRequest } from './one-request.ts'
import { DEFAULT_LAGS_MS, type FirstReadOptions } from './options.ts'
import type { FirstRead, Forwarding } from './result.ts'
import { measureTokenTypes } from './token-types.ts'

export interface ForwardingOptions extends FirstReadOptions, CapacityOptions {
  readonly tokenStandbys: readonly number[]
  readonly rounds: number
  /** Selects the tables whose name in TABLE_NAMES contains an item of this comma-separated list. */
  readonly only: string
}

export const TABLE_NAMES = ['first-read', 'one-request', 'token-types', 'capacity'] as const

type TableName = (typeof TABLE_NAMES)[number]

/** Returns the tables that `--only` selects. Throws UserError if an item of the list matches no table. */
export function chooseTables(only: string): ReadonlySet<TableName> {
  return new Set(
    splitOnly(only).flatMap((item) => {
      const tables = TABLE_NAMES.filter((table) => table.includes(item))
      if (tables.length === 0) throw new UserError(`--only "${item}" matches no table: use ${TABLE_NAMES.join(', ')}`)
      return tables
    }),
  )
}

const countStages = (tables: ReadonlySet<TableName>, options: ForwardingOptions): number =>
  (tables.has('first-read') ? (options.lags ?? DEFAULT_LAGS_MS).length + 2 : 0) +
  (tables.has('one-request') ? 2 : 0) +
  (tables.has('token-types') ? options.tokenStandbys.length : 0) +
  (tables.has('capacity') ? 1 : 0)

/**
 * Measures the tables that `options.only` selects. Every process that it starts is stopped before it returns or throws.
 * The caller measures the first read, because its job is a scenario, and the command line has the runner for those.
 */
export async function measureForwarding(
  options: ForwardingOptions,
  { bin, onStage, onRows }: Host,
  measureFirstRead: (host: Host) => Promise<FirstRead>,
): Promise<Forwarding> {
  const { rounds, tokenStandbys } = options
  const tables = chooseTables(options.only)
  const stages = countStages(tables, options)
  const begun: string[] = []
  const numberStage: Host['onStage'] = (name, detail) => {
    if (!begun.includes(name)) begun.push(name)
    onStage(`${begun.indexOf(name) + 1} of ${stages}, ${name}${detail === undefined ? '' : `, ${detail}`}`)
  }
  const result: Forwarding = {}
  const host: Host = { bin, onStage: numberStage, onRows: (collect) => onRows?.(() => ({ ...result, ...collect() })) }
  const add = (table: Forwarding): void => {
    Object.assign(result, table)
    onRows?.(() => result)
  }
  try {
    if (tables.has('first-read')) add({ firstRead: await measureFirstRead(host) })
    if (tables.has('one-request')) add({ oneRequest: await measureOneRequest(rounds, host) })
    await stopProcesses('SIGKILL')
    if (tables.has('token-types')) add({ tokenTypes: await measureTokenTypes(tokenStandbys, rounds, host) })
    if (tables.has('capacity')) add({ capacity: await computeCapacity(options, host) })
    return result
  } catch (error) {
    if (!(error instanceof RequestError)) throw error
    throw new UserError(`a request failed: ${error.failure}. If the machine is busy, measure on a quiet one.`)
  } finally {
    await stopProcesses('SIGKILL')
  }
}

/**
 * Returns the command-line flags that affected a result, including those left at their defaults. `--lags` and
 * `--standbys` are listed only if they were given, because their defaults differ between the tables.
 */
export function listUsedFlags(options: ForwardingOptions, result: Forwarding): readonly string[] {
  const { lags, standbys, tokenStandbys, rounds, reads, cores, only } = options
  const hasJobs = (result.firstRead ?? result.capacity) !== undefined
  return [
    ...(only === '' ? [] : [`--only ${shellQuote(only)}`]),
    ...(hasJobs && lags !== undefined ? [`--lags ${lags.map((ms) => `${ms}ms`).join(',')}`] : []),
    ...(result.firstRead ? [`--rate ${result.firstRead.rate}`, `--jobs ${result.firstRead.jobs}`] : []),
    ...(hasJobs && standbys !== undefined ? [`--standbys ${standbys}`] : []),
    ...(result.tokenTypes ? [`--token-standbys ${tokenStandbys.join(',')}`] : []),
    ...(result.oneRequest || result.tokenTypes ? [`--rounds ${rounds}`] : []),
    ...(result.capacity ? [`--reads ${reads}`, `--cores ${cores}`] : []),
  ]
}
