/** Measures the tables of `bench` without a file. */

import {
  chooseMainLag,
  drawChart,
  explainInvalid,
  formatTables,
  listFixedRows,
  listMissingRivals,
  listUsedFlags,
  measureForwarding,
  summarizeForwarding,
} from '@fourtwelve/benchmark'
import { formatResult } from '@fourtwelve/benchmark/measuring/result'
import { formatDuration, milliseconds } from '@fourtwelve/protocol'
import { fileURLToPath } from 'node:url'
import { limitInlining } from '../../runners/v8-settings.ts'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'
import { VERSION } from '../../terminal/version.ts'
import type { BenchDeps, BenchFlags, Outcome } from './outcome.ts'

const BIN = new URL('../../../bin/fourtwelve.js', import.meta.url)
const EXAMPLE_LAG_MS = 1000

export async function benchFixedJob(flags: BenchFlags, { onStage, write }: BenchDeps, io: Io): Promise<Outcome> {
  // Less inlining saves CPU time, because the benchmark's simulations are as short as those of a comparison.
  limitInlining('comparison')
  const result = await measureForwarding(flags, { bin: fileURLToPath(BIN), onStage })
  const lagMs = chooseMainLag(flags.lags)
  const screen = summarizeForwarding(result, { lagMs, isVerbose: flags.verbose === true }, textStyle(io.stdout, io.env))
  const command = `fourtwelve bench ${listUsedFlags(flags, result).join(' ')}`
  write('forwarding.json', formatResult(result, VERSION))
  const tables = write('forwarding.txt', `${command}\n\n${formatTables(result)}`)
  const svg = drawChart(result)
  const chart = svg === null ? undefined : write('forwarding.svg', svg)
  const showsRivals = result.oneRequest !== undefined && (flags.verbose === true || result.firstRead === undefined)
  const lag = milliseconds(lagMs > 0 ? lagMs : EXAMPLE_LAG_MS)
  const hints = [
    ...(showsRivals ? listMissingRivals() : []),
    chart === undefined ? `the tables are in ${tables}` : `open the chart ${chart}; the .txt has all tables`,
    `to choose a mitigation for your lag: npx fourtwelve compare --lag ${formatDuration(lag)}`,
  ]
  const rows = listFixedRows(result)
  return { screen: { ...screen, hints }, rows, whyInvalid: explainInvalid(result), notApplicable: {}, command }
}
