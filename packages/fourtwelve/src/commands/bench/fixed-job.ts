/** Measures the tables of `bench` without a file. */

import {
  chooseMainLag,
  chooseTables,
  drawChart,
  explainInvalid,
  formatTables,
  listFixedRows,
  listFixedTables,
  listMissingRivals,
  listUsedFlags,
  measureForwarding,
  summarizeForwarding,
  type Forwarding,
  type ForwardingOptions,
} from '@fourtwelve/benchmark'
import { formatResult } from '@fourtwelve/benchmark/measuring/result'
import { PLAIN, UserError } from '@fourtwelve/text'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { decideResult, listFindings } from '@fourtwelve/checker'
import { limitInlining } from '../../runners/v8-settings.ts'
import type { Io } from '../../terminal/io.ts'
import { findOrigin } from '../../terminal/origin.ts'
import { textStyle } from '../../terminal/output.ts'
import { exitAtSignal } from '../../terminal/signals.ts'
import { VERSION } from '../../terminal/version.ts'
import type { BenchDeps, BenchFlags, Outcome } from './outcome.ts'

const BIN = new URL('../../../bin/fourtwelve.js', import.meta.url)

type FixedFlags = ForwardingOptions & Pick<BenchFlags, 'out' | 'verbose' | 'strict' | 'mitigation'>

export async function benchFixedJob(
  { standbys: sizes = [], ...others }: BenchFlags,
  { onStage, onRows }: BenchDeps,
  io: Io,
): Promise<Outcome> {
  if (others.check === true)
    throw new UserError(
      '--check needs a file or a command, as in `bench mine.yaml --check` or `bench --check -- ./job.sh`',
    )
  if (sizes.length > 1) throw new UserError(`--standbys ${sizes.join(',')}: give one number, or add a file`)
  const [standbys] = sizes
  const flags = { ...others, ...(standbys !== undefined && { standbys }) }
  // Less inlining saves CPU time, because the benchmark's simulations are as short as those of a comparison.
  limitInlining('comparison')
  const signal = io.watchSignals?.()
  // After a signal, the code for the table `first-read` stops its own clusters. For the other tables, this process
  // simply exits, which ends their clusters.
  const exitAtNextSignal = (): void => exitAtSignal(io, () => undefined)
  if (!chooseTables(flags.only).has('first-read')) exitAtNextSignal()
  const result = await measureForwarding(
    flags,
    { bin: fileURLToPath(BIN), onStage, onRows: (collect) => onRows(() => summarize(collect(), flags, io)) },
    async (host) => {
      // The live runtime is imported on demand, because the other tables do not need it.
      const firstRead = await (await import('./fixed/first-read.ts')).measureFirstRead(flags, host, signal)
      signal?.throwIfAborted()
      exitAtNextSignal()
      return firstRead
    },
  )
  return summarize(result, flags, io)
}

function summarize(result: Forwarding, flags: FixedFlags, io: Io): Outcome {
  // If the benchmark ended before the lag that the summary usually shows, the summary shows the last measured lag.
  const lagMs = Math.min(chooseMainLag(flags.lags), result.firstRead?.rows.at(-1)?.lagMs ?? Infinity)
  const options = { lagMs, isVerbose: flags.verbose === true }
  const screen = summarizeForwarding(result, options, textStyle(io.stdout, io.env))
  const rows = flags.mitigation ? [`--mitigation ${flags.mitigation.map(({ name }) => name).join(',')}`] : []
  const command = ['fourtwelve bench', ...listUsedFlags(flags, result), ...rows].join(' ')
  const [tables, chart] = [join(flags.out, 'forwarding.txt'), join(flags.out, 'forwarding.svg')]
  const svg = drawChart(result)
  const files = {
    [join(flags.out, 'forwarding.json')]: formatResult(result, VERSION),
    [tables]: `${command}\n\n${formatTables(result)}`,
    ...(svg !== null && { [chart]: svg }),
  }
  const showsRivals = result.oneRequest !== undefined && (flags.verbose === true || result.firstRead === undefined)
  const written =
    svg === null ? `The tables are in ${tables}.` : `The chart is in ${chart}, and all tables in the .txt.`
  const whyInvalid = explainInvalid(result)
  const findings = [
    ...listFindings('not-valid', 'inconclusive', whyInvalid ?? null),
    ...listFindings('delayed-jobs', 'warning', screen.warnings ?? []),
  ]
  return {
    screen: {
      ...screen,
      subject: [...screen.subject, written],
      hints: showsRivals ? listMissingRivals() : [],
    },
    shared: { ...summarizeForwarding(result, options, PLAIN), tables: listFixedTables(result) },
    chart: svg,
    origin: findOrigin(null, true),
    result: decideResult(findings, flags.strict),
    rows: listFixedRows(result),
    whyInvalid,
    notApplicable: {},
    command,
    files,
  }
}
