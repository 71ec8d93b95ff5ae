/** Finds where the `vault` and `bao` commands keep the token of a login, and hides the user's own token from them. */

import { mkdirSync, writeFileSync } from 'node:fs'
import { devNull } from 'node:os'
import { join, resolve } from 'node:path'
import { findHome } from './saved-copies.ts'
import { readText } from './terraform-backend.ts'
import { isExecutable, type Environment } from './user-commands.ts'

export const TOKEN_FILE: string = '.vault-token'
const COMMANDS = [
  { variable: 'VAULT_CONFIG_PATH', name: '.vault', tokenFile: '$HOME/.vault-token' },
  {
    variable: 'BAO_CONFIG_PATH',
    name: '.bao',
    tokenFile: '${BAO_TOKEN_PATH:-${VAULT_TOKEN_PATH:-$HOME/.vault-token}}',
  },
]
/** A shorter token, such as `root`, can be part of a variable by chance. */
const TOKEN_LENGTH_MIN = 20

export function listTokenFiles(env: Environment): readonly string[] {
  // Only OpenBao lets a variable move the token file, and it accepts the variable with either prefix.
  const moved = [env['BAO_TOKEN_PATH'], env['VAULT_TOKEN_PATH']].flatMap((path) => (path ? [resolve(path)] : []))
  return [join(findHome(env), TOKEN_FILE), ...moved]
}

/** Lists the tokens in the user's token files. A missing file gives an empty text. */
export const readFileTokens = (env: Environment): readonly string[] =>
  listTokenFiles(env).map((path) => readText(path).trim())

/** Lists the user's tokens, so that copies of them in variables such as `TF_VAR_token` can be removed. */
export const listOwnTokens = (env: Environment): readonly string[] =>
  [env['VAULT_TOKEN'] ?? '', env['BAO_TOKEN'] ?? '', ...readFileTokens(env)]
    .map((token) => token.trim())
    .filter((token) => token.length >= TOKEN_LENGTH_MIN)

/**
 * Returns the variables that make the commands use our token helper, if the user has a token file or a helper. The
 * user's helper keeps the token in a place that we cannot restore, such as a keychain.
 */
export function replaceTokenHelpers(env: Environment, folder: string): Environment {
  const hasToken = listTokenFiles(env).some((path) => readText(path) !== '')
  const replaced = COMMANDS.filter(({ variable, name }) => {
    const text = readText(env[variable] || join(findHome(env), name))
    // Another program may read its own configuration from the variable.
    return text.includes('token_helper') || (hasToken && !(env[variable] && text))
  })
  return Object.fromEntries(
    replaced.map(({ variable, name, tokenFile }) => [variable, installHelper(folder, name, tokenFile) ?? devNull]),
  )
}

/**
 * Writes a helper that uses the usual token file, but ignores a token from before this run. Returns the path of the
 * configuration that selects the helper, or null if the helper could not run.
 */
function installHelper(folder: string, name: string, tokenFile: string): string | null {
  const helper = join(folder, name)
  // Some versions of Vault pass the path to a shell without quotes.
  if (!/^\/[\p{L}\w/.@+-]+$/u.test(helper)) return null
  // A login is recognized by its token, because some shells compare the times of files in whole seconds. The time only
  // matters for a file that the command has written itself.
  const script = `#!/bin/sh
file="${tokenFile}" stored="${join(folder, 'stored')}"
if [ "$1" = store ]; then umask 077; tee "$stored" >"$file.$$" && mv -f "$file.$$" "$file"; exit; fi
[ -f "$file" ] || exit 0
[ "$(cat "$file")" = "$(cat "$stored" 2>/dev/null)" ] || [ -n "$(find -H "$file" -newer "$0")" ] || exit 0
if [ "$1" = erase ]; then rm -f "$file"; else printf %s $(cat "$file"); fi
`
  mkdirSync(folder, { recursive: true })
  writeFileSync(helper, script, { mode: 0o700 })
  writeFileSync(`${helper}.hcl`, `token_helper = "${helper}"\n`)
  return isExecutable(helper) ? `${helper}.hcl` : null
}
