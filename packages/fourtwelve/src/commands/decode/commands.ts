/** `fourtwelve token decode TOKEN` and `fourtwelve index decode HEADER` */

import { findAndDecodeIndex, findAndDecodeToken } from '@fourtwelve/explain'
import { exactJson, textWidth, UserError, wrapLines } from '@fourtwelve/text'
import type { Command } from 'commander'
import type { CommandContext } from '../../terminal/command.ts'
import { EXIT } from '../../terminal/exit-codes.ts'
import { readInput } from '../../inputs/read-inputs.ts'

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
  $ curl -si ... | fourtwelve index decode - --json

Works offline and needs no key. Exit codes: 0 decoded, 4 not a value of X-Vault-Index.
`

export function addTokenCommand(program: Command, context: CommandContext): void {
  const token = program
    .command('token')
    .description('Decodes a Vault token. See: fourtwelve token decode --help')
    .addHelpText('after', TOKEN_EXAMPLES)
  requireDecode(token, 'TOKEN')
  token
    .command('decode')
    .summary('decode a Vault token')
    .description('Prints the type of a token, and the WAL index that a node must have applied to accept it.')
    .argument('<token>', 'a token, a text or file that contains one, or - for standard input')
    .option(
      '--json',
      'print one JSON object: product, type, format, version, inner, namespace, local_index, index_epoch, length, hmac',
    )
    .addHelpText('after', TOKEN_EXAMPLES)
    .action(async (token: string, { json }: Options) =>
      print(findAndDecodeToken(await readInput(token, context.io)), json, context),
    )
}

export function addIndexCommand(program: Command, context: CommandContext): void {
  const index = program
    .command('index')
    .description('Decodes an X-Vault-Index header. See: fourtwelve index decode --help')
    .addHelpText('after', INDEX_EXAMPLES)
  requireDecode(index, 'HEADER')
  index
    .command('decode')
    .summary('decode an X-Vault-Index header')
    .description('Prints the cluster and the index of an X-Vault-Index header, of Vault or OpenBao.')
    .argument('<header>', 'the value, a text or file that contains it, or - for standard input')
    .option('--json', 'print one JSON object: product, version, cluster_id, local_index, replicated_index, hmac')
    .addHelpText('after', INDEX_EXAMPLES)
    .action(async (header: string, { json }: Options) =>
      print(findAndDecodeIndex(await readInput(header, context.io)), json, context),
    )
}

/** Reports a missing `decode`. Commander's own error would print the argument, which may be a secret. */
function requireDecode(command: Command, value: string): void {
  command.on('command:*', () => {
    throw new UserError(`unknown command. Did you mean decode? Write: fourtwelve ${command.name()} decode ${value}`)
  })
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
