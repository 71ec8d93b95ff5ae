/** `npm run bench`: every figure that has a target, next to its rival or limit in the same round. */

import { Option } from 'commander'
import { measureChecker } from './checker.ts'
import { count, origin, run } from './command.ts'
import { measureLive, measureServer, type LiveOptions } from './live.ts'
import { measureManyTokens } from './many-tokens.ts'
import { measurePage } from './page.ts'
import { stopProcesses } from './processes.ts'
import { readResult, showProgress, writeResult } from './result.ts'
import { printRows, type Section } from './row.ts'
import { measureSimulation } from './simulation.ts'

interface Flags {
  readonly rounds: number
  readonly tokens: number
  readonly part?: string
  readonly only?: string
  readonly against?: string
  readonly token?: string
}

const PARTS: Readonly<Record<string, (options: Flags & LiveOptions) => Section | Promise<Section>>> = {
  live: measureLive,
  tokens: ({ tokens }) => measureManyTokens(tokens),
  simulation: ({ rounds, only }) => measureSimulation(rounds, only),
  checker: ({ rounds }) => measureChecker(rounds),
  page: ({ rounds }) => measurePage(rounds),
}

await run(
  'bench',
  (command) =>
    command
      .description('Takes under five minutes. Without options, it writes bench/results/bench.json.')
      .option('--rounds <n>', 'rounds of each row', count, 5)
      .addOption(new Option('--part <name>', 'measure one part').choices(Object.keys(PARTS)))
      .option('--only <text>', 'of requests, only those whose row contains this')
      .option('--tokens <n>', 'tokens in the part "tokens"', count, 250_000)
      .option(
        '--against <url>',
        'measure this Vault or OpenBao; creates thousands of tokens that live for an hour',
        origin,
      )
      .addOption(new Option('--token <token>', 'for --against; revoke it to revoke them all').env('VAULT_TOKEN')),
  async (flags: Flags, isComplete) => {
    const { part, only = '', against, token } = flags
    const options = { ...flags, only }
    if (against !== undefined) {
      if (token === undefined) throw new Error('--against needs a token that may create tokens: add --token')
      return printRows([await measureServer(against, token, options)])
    }
    const sections: Section[] = []
    for (const [name, measure] of Object.entries(PARTS)) {
      if (part !== undefined && part !== name) continue
      showProgress(name)
      sections.push(await measure(options))
      await stopProcesses()
    }
    if (isComplete) writeResult('bench', { rounds: flags.rounds, sections })
    printRows(part === undefined ? [...sections, ...soakSections()] : sections)
  },
)

function soakSections(): readonly Section[] {
  const { date, machine, sections } = readResult<{ sections: readonly Section[] }>('soak')
  const source = `From npm run soak on ${date}, ${machine.cores} cores (${machine.cpu}).`
  return sections.map(({ title, rows }) => ({ title: `${title} ${source}`, rows }))
}
