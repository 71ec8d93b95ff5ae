/** `fourtwelve probe [ADDRESS...]` */

import {
  DEFAULT_RATE,
  describePlan,
  DURATION_DAYS_MAX,
  formatMs,
  formatSeconds,
  isConclusive,
  KeyRemainsError,
  probeCluster,
  RATE_MAX,
  RATE_MIN,
  writeResultText,
  type ProbeResult,
  type Progress,
} from '@fourtwelve/probe'
import { MICROS_PER_MS, parseTypedDuration } from '@fourtwelve/protocol'
import { count, textWidth } from '@fourtwelve/text'
import { InvalidArgumentError, Option, type Command } from 'commander'
import { writeReport } from '../../page/write-page.ts'
import { refuseVaultFile } from '../../inputs/mistaken-file.ts'
import type { CommandContext } from '../../terminal/command.ts'
import { EXIT, type ExitCode } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { progressBar, startProgressLine, textStyle } from '../../terminal/output.ts'
import { readInteger } from '../../terminal/read-integer.ts'
import { createProbeData } from './probe-data.ts'

const DEFAULT_DURATION_MS = 30_000
const DAY_MS = 86_400_000
/** Without a terminal, a long probe prints a line this often. */
const LOG_INTERVAL_MS = 60_000

const HELP = `
Examples:
  $ fourtwelve probe $NODE1 $NODE2 $NODE3 --save lag.json
  $ fourtwelve probe $NODE1 $NODE2 $NODE3 --rate 50
  $ fourtwelve probe $BALANCER --write secret/data/canary
  $ fourtwelve probe $NODE1 $NODE2 $NODE3 --duration 8h --report lag.html

The probe's requests count against rate limit quotas, so the default rate is low. At that rate, a short lag is measured only roughly. If your quotas allow it, use --rate 50 for a precise result. The probe stops as soon as a quota refuses a request.

It reads VAULT_ADDR, VAULT_CACERT, VAULT_CACERT_BYTES, VAULT_CAPATH, VAULT_CLIENT_CERT, VAULT_CLIENT_KEY, VAULT_TLS_SERVER_NAME, VAULT_SKIP_VERIFY and their BAO_ equivalents. Only --write uses VAULT_TOKEN or ~/.vault-token, and VAULT_NAMESPACE.

It exits with 2 if it reached no standby, saw no writes or was ended by a quota, and with 1 if its key may remain.
`

interface ProbeFlags {
  readonly duration: number
  readonly rate: number
  readonly write?: string
  readonly save?: string
  readonly report?: string
  readonly verbose?: true
  readonly json?: true
}

export function addProbeCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('probe')
    .description(
      'Measures how long the standbys of a real Vault or OpenBao take to show a write. Without --write, it only reads status paths, and sends no token. It contacts only the addresses that you give.',
    )
    .argument('[address...]', 'every node, or a load balancer (default: VAULT_ADDR)')
    .addOption(
      new Option('--duration <time>', 'how long to measure; hours catch rare stalls')
        .argParser(readDuration)
        .default(DEFAULT_DURATION_MS, formatSeconds(DEFAULT_DURATION_MS / 1000)),
    )
    .option(
      '--write <path>',
      'measure by writing a temporary secret below this API path of a KV engine (version 1 or 2)',
    )
    .option('--rate <n>', 'the most requests a second to each address', readRate, DEFAULT_RATE)
    .option('--save <file>', 'write the result as JSON, for import')
    .option('--report <file>', 'write a page that draws the lag over time, and works offline')
    .option('--verbose', 'also print what is inferred, and explain the figures and the next steps')
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (addresses: readonly string[], flags: ProbeFlags) => finish(await probe(addresses, flags, io)))
}

function readDuration(text: string): number {
  const ms = (parseTypedDuration(text) ?? 0) / MICROS_PER_MS
  if (ms >= 1000 && ms <= DURATION_DAYS_MAX * DAY_MS) return ms
  throw new InvalidArgumentError(`Use a time from 1s to ${DURATION_DAYS_MAX * 24}h, with its unit: 30s, 10m or 8h.`)
}

const readRate = (text: string): number => readInteger(text.replace(/\/s$/, ''), { min: RATE_MIN, max: RATE_MAX })

async function probe(addresses: readonly string[], flags: ProbeFlags, io: Io): Promise<ExitCode> {
  for (const address of addresses) refuseVaultFile(address, io.readText)
  const { duration: durationMs, rate, write = null } = flags
  const interruption = new AbortController()
  void io.untilSignal().then(() => interruption.abort())
  let removalPath: string | null = null
  const warnOfKey = (): void => {
    if (removalPath !== null) io.stderr.write(`fourtwelve: the key may remain: delete ${removalPath}\n`)
  }
  // A second Ctrl-C exits before the key is removed, so the user is warned at exit.
  process.once('exit', warnOfKey)
  const line = startProgressLine(io)
  line.update(() => 'connecting to the cluster')
  let loggedAt = 0
  let result: ProbeResult | null
  try {
    result = await probeCluster({
      addresses,
      env: io.env,
      durationMs,
      rate,
      write,
      signal: interruption.signal,
      onPlan(plan) {
        line.end()
        removalPath = plan.paths?.removal ?? null
        io.stderr.write(describePlan(plan, textWidth(io.stderr)))
      },
      onProgress(progress) {
        if (progress.isRemovingKey) line.end()
        line.update(() => describeProgress(progress, durationMs))
        if (io.stderr.isTerminal || progress.elapsedMs < loggedAt + LOG_INTERVAL_MS) return
        loggedAt = progress.elapsedMs
        io.stderr.write(`${describeProgress(progress, durationMs)}\n`)
      },
    })
  } catch (error) {
    if (!(error instanceof KeyRemainsError)) throw error
    line.end()
    io.stderr.write(`fourtwelve: ${error.message}\n`)
    warnOfKey()
    return EXIT.fail
  } finally {
    process.off('exit', warnOfKey)
    line.end()
  }
  if (result === null) return EXIT.interrupted
  return deliver(result, flags, io)
}

function deliver(result: ProbeResult, flags: ProbeFlags, io: Io): ExitCode {
  const { save = null } = flags
  const json = `${JSON.stringify(result)}\n`
  const view = { savedAs: save, isVerbose: flags.verbose === true }
  io.stdout.write(flags.json === true ? json : writeResultText(result, view, textStyle(io.stdout, io.env)))
  const { key } = result
  if (key?.removed === false) io.stderr.write(`fourtwelve: the key may remain: delete ${key.removal_path}\n`)
  if (save !== null) io.results.write(save, json)
  writeReport(flags.report, io, () => createProbeData(result, save))
  if (key?.removed === false) return EXIT.fail
  if (result.interrupted) return EXIT.interrupted
  return isConclusive(result) ? EXIT.pass : EXIT.inconclusive
}

function describeProgress({ elapsedMs, writes, medianMs, isRemovingKey }: Progress, durationMs: number): string {
  if (isRemovingKey) return 'removing the key'
  const done = Math.min(elapsedMs, durationMs)
  const time = `${formatSeconds(done / 1000)} of ${formatSeconds(durationMs / 1000)}`
  const lag = medianMs === null ? '' : `, lag ${formatMs(medianMs)}`
  return `${progressBar(done / durationMs)} ${time}, ${count(writes, 'write')}${lag}`
}
