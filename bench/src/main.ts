/** `npm run bench`: what forwarding and retries cost, what users wait for, and how many requests a cluster serves. */

import { STANDBYS_MAX } from '@fourtwelve/scenario'
import { shellQuote } from '@fourtwelve/text'
import { Option, type Command } from 'commander'
import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { between, count, duration, listOf, origin, run } from './command.ts'
import { listMissingRivals } from './dev-vault.ts'
import { drawChart } from './forwarding/chart.ts'
import { listUsedFlags, measureForwarding, TABLE_NAMES, type ForwardingOptions } from './forwarding/measure.ts'
import { formatFirstRead, formatOneRequest, formatTokenTypes } from './forwarding/tables.ts'
import { measureLive, measureServer } from './live.ts'
import { measureManyTokens } from './many-tokens.ts'
import { stopProcesses } from './processes.ts'
import { checkRelease } from './release-check.ts'
import { formatResult, showProgress, writeResult } from './result.ts'
import { findWidth, printRows, tableText, type Section } from './row.ts'
import { measureStartUp } from './start-up.ts'
import { installOwn, ROOT, type Version } from './versions.ts'

const RATE_MAX = 10_000
const JOBS_MAX = 100_000
const LAG_MS_MAX = 60_000
/** The manual describes the defaults. */
const NOT_FOR_THE_MANUAL = 'only rounds lags rate jobs standbys tokenStandbys tokens earlier against'.split(' ')

interface Flags extends ForwardingOptions {
  readonly tokens: number
  readonly out: string
  readonly save?: true
  readonly part?: string
  readonly earlier?: string
  readonly against?: string
  readonly token?: string
}

interface Measured {
  readonly result: object
  readonly text: string
  readonly chart?: string
  /** The flags of this part with their values, so that a reader can repeat the measurement. */
  readonly usedFlags: readonly string[]
}

let own: Version | undefined
const getOwn = (): Version => (own ??= installOwn())
const showSections = (sections: readonly Section[], ...usedFlags: readonly string[]): Measured => ({
  usedFlags,
  result: { sections },
  text: tableText(sections, findWidth()),
})

const listOnly = ({ only }: Flags): readonly string[] => (only === '' ? [] : [`--only ${shellQuote(only)}`])

const PARTS: Readonly<Record<string, (flags: Flags) => Promise<Measured>>> = {
  async forwarding(flags) {
    const result = await measureForwarding(flags)
    const { firstRead, oneRequest, tokenTypes } = result
    const texts = [
      ...(firstRead ? [formatFirstRead(firstRead, findWidth())] : []),
      ...(oneRequest
        ? [formatOneRequest(oneRequest, findWidth()), ...listMissingRivals().map((line) => `${line}\n`)]
        : []),
      ...(tokenTypes ? [formatTokenTypes(tokenTypes, findWidth())] : []),
    ]
    const usedFlags = [...listOnly(flags), ...listUsedFlags(flags, result)]
    return { result, usedFlags, text: texts.join('\n'), ...(firstRead && { chart: drawChart(firstRead) }) }
  },
  start: async ({ rounds }) => showSections(await measureStartUp(getOwn(), rounds), `--rounds ${rounds}`),
  live: async (flags) => showSections(await measureLive(flags), ...listOnly(flags), `--rounds ${flags.rounds}`),
  tokens: async ({ tokens, rounds }) =>
    showSections([await measureManyTokens([getOwn()], tokens, rounds)], `--tokens ${tokens}`, `--rounds ${rounds}`),
}

/** Returns the path. */
function writeOut({ out }: Flags, name: string, text: string): string {
  writeFileSync(join(out, name), text)
  return join(out, name)
}

function report(name: string, { result, text, chart, usedFlags }: Measured, flags: Flags): void {
  showProgress('')
  if (usedFlags.length > 0) console.log(`npm run bench -- --part ${name} ${usedFlags.join(' ')}\n`)
  console.log(text)
  const files = [writeOut(flags, `${name}.json`, formatResult(result))]
  if (chart !== undefined) files.push(writeOut(flags, `${name}.svg`, chart))
  console.log(`Wrote ${files.join(' and ')}\n`)
}

const defineFlags = (command: Command): Command =>
  command
    .description('Takes about six minutes, of which the part "forwarding" takes under three.')
    .addOption(new Option('--part <name>', 'measure one part').choices(Object.keys(PARTS)))
    .option('--only <text>', `only the tables or rows with this in their name, such as ${TABLE_NAMES.join(', ')}`, '')
    .option('--rounds <n>', 'rounds of each row, except in the table first-read', count, 5)
    .addOption(
      new Option('--out <dir>', 'directory for JSON and the chart; earlier ones there are replaced').default(
        join(ROOT, 'tmp/bench'),
        'tmp/bench',
      ),
    )
    .addOption(new Option('--save', 'also write bench/results/, for the manual').conflicts(NOT_FOR_THE_MANUAL))
    .optionsGroup('The part "forwarding":')
    .addOption(
      new Option('--lags <list>', 'constant lags of the first read, separated by commas')
        .argParser(listOf(duration(LAG_MS_MAX)))
        .default([0, 10, 100, 1000], '0,10ms,100ms,1s'),
    )
    .option(
      '--rate <n>',
      'jobs a second in the first read; a job creates a token and reads with it',
      between(1, RATE_MAX),
      300,
    )
    .option('--jobs <n>', 'jobs in each row of the first read', between(1, JOBS_MAX), 600)
    .option('--standbys <n>', 'standbys of the first read', between(1, STANDBYS_MAX), 2)
    .addOption(
      new Option('--token-standbys <list>', 'standbys for service against batch tokens')
        .argParser(listOf(between(0, STANDBYS_MAX)))
        .default([0, 1, 3, 5], '0,1,3,5'),
    )
    .optionsGroup('The part "tokens", and --earlier:')
    .option('--tokens <n>', 'tokens on the node', count, 250_000)
    .optionsGroup('In place of the parts:')
    .addOption(
      new Option(
        '--earlier <commit>',
        'compare the installed commands with an earlier release, in four minutes',
      ).conflicts(['part', 'against']),
    )
    .option(
      '--against <url>',
      'measure this Vault or OpenBao; creates thousands of tokens that live for an hour',
      origin,
    )
    .addOption(new Option('--token <token>', 'for --against; revoke it to revoke them all').env('VAULT_TOKEN'))

await run('bench', defineFlags, async (flags: Flags) => {
  const { part, earlier, against, token } = flags
  if (against !== undefined) {
    if (token === undefined) throw new Error('--against needs a token that may create tokens: add --token')
    return printRows(await measureServer(against, token, flags))
  }
  if (statSync(flags.out, { throwIfNoEntry: false })?.isFile() === true)
    throw new Error(`--out ${flags.out} is a file: name a directory`)
  mkdirSync(flags.out, { recursive: true })
  if (earlier !== undefined) return report('earlier', showSections(await checkRelease(earlier, flags)), flags)
  for (const [name, measure] of Object.entries(PARTS)) {
    if (part !== undefined && part !== name) continue
    const measured = await measure(flags)
    if (flags.save) writeResult(name, measured.result)
    report(name, measured, flags)
    await stopProcesses('SIGKILL')
  }
})
