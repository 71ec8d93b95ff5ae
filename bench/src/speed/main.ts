/** `npm run bench`: what forwarding and retries cost, what users wait for, and how many requests a cluster serves. */

import {
  addForwardingOptions,
  DEFAULT_ROUNDS,
  drawChart,
  formatTables,
  listMissingRivals,
  listUsedFlags,
  measureForwarding,
  TABLE_NAMES,
  type ForwardingOptions,
} from '@fourtwelve/benchmark'
import { count } from '@fourtwelve/benchmark/measuring/flag-values'
import { formatResult } from '@fourtwelve/benchmark/measuring/result'
import { tableText, type Section } from '@fourtwelve/benchmark/measuring/row'
import { stopProcesses } from '@fourtwelve/benchmark/servers/processes'
import { shellQuote } from '@fourtwelve/text'
import { Option, type Command } from 'commander'
import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { BIN } from '../clone-cluster.ts'
import { origin, run } from '../command.ts'
import { measureLive, measureServer } from './live.ts'
import { measureManyTokens } from './many-tokens.ts'
import { runFirstRead } from './first-read.ts'
import { runReadmeCommand } from './readme-command.ts'
import { checkRelease } from './release-check.ts'
import { findWidth, printRows, showProgress, VERSION, writeResult } from '../result.ts'
import { measureStartUp } from './start-up.ts'
import { installOwn, ROOT, type Version } from './versions.ts'

/** These flags cannot be combined with `--save`, because the manual describes their defaults. */
const NOT_FOR_THE_MANUAL = 'only rounds lags rate jobs standbys tokenStandbys reads cores tokens earlier against'.split(
  ' ',
)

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
  readonly chart?: string | null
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
    const result = await measureForwarding(flags, { bin: BIN, onStage: showProgress }, async () => runFirstRead(flags))
    const missing = result.oneRequest === undefined ? [] : listMissingRivals()
    return {
      result,
      usedFlags: listUsedFlags(flags, result),
      text: [formatTables(result, findWidth()), ...missing.map((line) => `${line}\n`)].join('\n'),
      chart: drawChart(result),
    }
  },
  start: async ({ rounds }) => showSections(await measureStartUp(getOwn(), rounds), `--rounds ${rounds}`),
  live: async (flags) => showSections(await measureLive(flags), ...listOnly(flags), `--rounds ${flags.rounds}`),
  tokens: async ({ tokens, rounds }) =>
    showSections([await measureManyTokens([getOwn()], tokens, rounds)], `--tokens ${tokens}`, `--rounds ${rounds}`),
  readme: async () => ({ ...runReadmeCommand(getOwn()), usedFlags: [] }),
}

function writeOut({ out }: Flags, name: string, text: string): string {
  writeFileSync(join(out, name), text)
  return join(out, name)
}

function report(name: string, { result, text, chart, usedFlags }: Measured, flags: Flags): void {
  showProgress('')
  if (usedFlags.length > 0) console.log(`npm run bench -- --part ${name} ${usedFlags.join(' ')}\n`)
  console.log(text)
  const files = [writeOut(flags, `${name}.json`, formatResult(result, VERSION))]
  if (typeof chart === 'string') files.push(writeOut(flags, `${name}.svg`, chart))
  console.log(`Wrote ${files.join(' and ')}\n`)
}

function defineFlags(command: Command): Command {
  command
    .description('Takes about ten minutes, of which the part "forwarding" takes under three.')
    .addOption(new Option('--part <name>', 'measure one part').choices(Object.keys(PARTS)))
    .option(
      '--only <list>',
      `only the tables or rows with one of these in their name, such as ${TABLE_NAMES.join(', ')}`,
      '',
    )
    .option('--rounds <n>', 'rounds of each row, except in first-read and capacity', count, DEFAULT_ROUNDS)
    .addOption(
      new Option('--out <dir>', 'directory for JSON and the chart; earlier ones there are replaced').default(
        join(ROOT, 'tmp/bench'),
        'tmp/bench',
      ),
    )
    .addOption(new Option('--save', 'also write bench/results/, for the manual').conflicts(NOT_FOR_THE_MANUAL))
    .optionsGroup('The part "forwarding":')
  return addForwardingOptions(command)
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
}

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
