/** What the result of every benchmark needs: medians, and the machine that it was measured on. */

import { cpus, loadavg } from 'node:os'

export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN

export interface Machine {
  readonly node: string
  readonly cpu: string
  readonly cores: number
  readonly platform: string
  /** Others at work while it was measured make figures worse. */
  readonly load: number
}

const machine = (): Machine => ({
  node: process.version,
  cpu: cpus()[0]?.model ?? 'unknown',
  cores: cpus().length,
  platform: process.platform,
  load: loadavg()[0] ?? 0,
})

/** Adds the date and the machine. */
export function formatResult(result: object): string {
  const date = new Date().toISOString().slice(0, 10)
  return `${JSON.stringify({ date, machine: machine(), ...result }, null, 2)}\n`
}
