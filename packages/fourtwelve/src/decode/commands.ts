/** `fourtwelve token decode TOKEN` and `fourtwelve index decode HEADER` */

import { exactJson } from '@fourtwelve/report'
import { textWidth, wrapLines } from '@fourtwelve/report/text'
import { UserError } from '@fourtwelve/files'
import type { Command } from 'commander'
import type { CommandContext } from '../terminal/command.ts'
import { EXIT } from '../terminal/exit-codes.ts'
import type { Io } from '../terminal/io.ts'
import { decodeIndex } from './decode-index.ts'
import { decodeToken } from './decode-token.ts'

const TOKEN_EXAMPLES = `
Examples:
  $ fourtwelve token decode hvs.CAESI...
  $ printenv VAULT_TOKEN | fourtwelve token decode -
  $ fourtwelve token decode - --json < ~/.vault-token

Standard input (-) keeps the token out of the shell history.
Works offline and needs no key. Exit codes: 0 decoded, 4 not a Vault token.
`

const INDEX_EXAMPLES = `
Examples:
  $ fourtwelve index decode djE6OWY4MmUwM2It...
  $ curl -si ... | grep -i x-vault-index | fourtwelve index decode - --json

Works offline and needs no key. Exit codes: 0 decoded, 4 not a value of X-Vault-Index.
`

export function addTokenCommand(program: Command, context: CommandContext): void {
  const token = program
    .command('token')
    .summary('decode a Vault token')
    .description('Decodes a Vault token. See: fourtwelve token decode --help')
    .addHelpText('after', TOKEN_EXAMPLES)
  token
    .command('decode')
    .summary('decode a Vault token')
    .description('Prints the type of a token, and the WAL index that a node must have applied to accept it.')
    .argument('<token>', 'token, or - for standard input')
    .option(
      '--json',
      'print one JSON object: type, format, version, inner, namespace, local_index, index_epoch, length, hmac',
    )
    .addHelpText('after', TOKEN_EXAMPLES)
    .action(async (token: string, { json }: Options) =>
      print(decodeToken(await readSecret(token, 'X-Vault-Token', context.io)), json, context),
    )
}

export function addIndexCommand(program: Command, context: CommandContext): void {
  const index = program
    .command('index')
    .summary('decode an X-Vault-Index header')
    .description('Decodes an X-Vault-Index header. See: fourtwelve index decode --help')
    .addHelpText('after', INDEX_EXAMPLES)
  index
    .command('decode')
    .summary('decode an X-Vault-Index header')
    .description('Prints the cluster and the WAL index of an X-Vault-Index header.')
    .argument('<header>', 'value of the header, or - for standard input')
    .option('--json', 'print one JSON object: version, cluster_id, local_index, replicated_index, hmac')
    .addHelpText('after', INDEX_EXAMPLES)
    .action(async (header: string, { json }: Options) =>
      print(decodeIndex(await readSecret(header, 'X-Vault-Index', context.io)), json, context),
    )
}

interface Options {
  readonly json?: true
}

type Decoded = { readonly fields: object; readonly lines: readonly string[] } | { readonly error: string }

function print(decoded: Decoded, json: true | undefined, { io, finish }: CommandContext): void {
  if ('error' in decoded) throw new UserError(decoded.error)
  io.stdout.write(
    `${json === true ? exactJson(decoded.fields) : wrapLines(decoded.lines.join('\n'), textWidth(io.stdout))}\n`,
  )
  finish(EXIT.pass)
}

/** `-` reads standard input. Removes the name of the header, if there is one, and whitespace. */
async function readSecret(argument: string, header: string, { readInput }: Io): Promise<string> {
  const text = (argument === '-' ? await readInput() : argument).trim()
  const name = `${header}:`
  return text.toLowerCase().startsWith(name.toLowerCase()) ? text.slice(name.length).trim() : text
}
