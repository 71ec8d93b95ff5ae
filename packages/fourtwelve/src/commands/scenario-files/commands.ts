/** `fourtwelve init [FILE]` and `fourtwelve schema` */

import { scenarioJsonSchema, STARTER_SCENARIO } from '@fourtwelve/scenario'
import { oneLine, shellQuote, UserError } from '@fourtwelve/text'
import type { Command } from 'commander'
import type { CommandContext } from '../../terminal/command.ts'
import { EXIT } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { SHORT_STARTER } from './short-starter.ts'

const INIT_EXAMPLES = `
Examples:
  $ fourtwelve init
  $ fourtwelve init scenarios/my-question.yaml
`

const SCHEMA_EXAMPLE = `
Example:
  $ fourtwelve schema > scenario.schema.json
  and as the first line of a scenario:
  # yaml-language-server: $schema=./scenario.schema.json
`

export function addInitCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('init')
    .description('Creates a short scenario for run, fuzz and compare.')
    .argument('[file]', 'file to create', 'scenario.yaml')
    .option('--full', 'write a longer scenario, with a comment for every key')
    .option('--force', 'overwrite an existing file')
    .addHelpText('after', INIT_EXAMPLES)
    .action((file: string, { force, full }: { readonly force?: true; readonly full?: true }) => {
      writeStarter(file, full === true ? STARTER_SCENARIO : SHORT_STARTER, force === true, io)
      finish(EXIT.pass)
    })
}

function writeStarter(file: string, starter: string, isForced: boolean, io: Io): void {
  if (!isForced && 'text' in io.readText(file, undefined, 'replace')) {
    throw new UserError(`${file} exists: choose another file, or overwrite it with --force`)
  }
  const text = starter.replaceAll(/(?<=fourtwelve \w+ )FILE/g, () => oneLine(shellQuote(file)))
  if (io.results.write(file, text, isForced ? 'replace' : 'refuse') !== null) return
  io.stdout.write(`Created ${file}. To run it:\n  npx fourtwelve run ${shellQuote(file)}\n`)
}

export function addSchemaCommand(program: Command, { io, finish }: CommandContext): void {
  program
    .command('schema')
    .description('Prints the JSON Schema for scenario files, for completion and validation in editors.')
    .addHelpText('after', SCHEMA_EXAMPLE)
    .action(() => {
      io.stdout.write(`${JSON.stringify(scenarioJsonSchema(), null, 2)}\n`)
      finish(EXIT.pass)
    })
}
