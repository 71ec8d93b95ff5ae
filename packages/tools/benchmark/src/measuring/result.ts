/** Provides what the results of all benchmarks share: the median, and a description of the machine. */

import { findPercentile } from '@fourtwelve/protocol'
import { cpus, loadavg } from 'node:os'

export const median = (values: readonly number[]): number =>
  findPercentile(Float64Array.from(values).sort(), 50) ?? Number.NaN

export interface Machine {
  readonly node: string
  readonly cpu: string
  readonly cores: number
  readonly platform: string
  /** The machine's one-minute load average. A high value suggests that other processes made the figures worse. */
  readonly load: number
}

const machine = (): Machine => ({
  node: process.version,
  cpu: cpus()[0]?.model ?? 'unknown',
  cores: cpus().length,
  platform: process.platform,
  load: loadavg()[0] ?? 0,
})

export const describeMeasurement = (): { readonly date: string; readonly machine: Machine } => ({
  date: new Date().toISOString().slice(0, 10),
  machine: machine(),
})

/** Formats a benchmark's result as JSON, and adds the version of fourtwelve, the date and the machine. */
export const formatResult = (result: object, version: string): string =>
  `${JSON.stringify({ version, ...describeMeasurement(), ...result }, null, 2)}\n`
