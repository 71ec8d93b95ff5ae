/** Finds where the `vault` and `bao` commands keep the token of a login. */

import { INPUT_BYTES_MAX, readTextFile } from '@fourtwelve/files'
import { devNull } from 'node:os'
import { join, resolve } from 'node:path'
import { findHome } from './saved-copies.ts'
import { findKind, type Environment } from './user-commands.ts'

export function listTokenFiles(env: Environment): readonly string[] {
  // Only OpenBao lets a variable move the token file, and it accepts the variable with either prefix.
  const moved = [env['BAO_TOKEN_PATH'], env['VAULT_TOKEN_PATH']].flatMap((path) => (path ? [resolve(path)] : []))
  return [join(findHome(env), '.vault-token'), ...moved]
}

/**
 * Returns the variables that turn off a token helper. A helper keeps the token in a place that we cannot restore, such
 * as a keychain. Without a helper, the commands use the token file.
 */
export function disableTokenHelpers(env: Environment): Environment {
  const defaults = { VAULT_CONFIG_PATH: '.vault', BAO_CONFIG_PATH: '.bao' }
  const withHelper = Object.entries(defaults).filter(([variable, name]) => {
    const path = env[variable] || join(findHome(env), name)
    const read = findKind(path) === 'file' ? readTextFile(path, INPUT_BYTES_MAX, 'replace') : { text: '' }
    return 'text' in read && read.text.includes('token_helper')
  })
  return Object.fromEntries(withHelper.map(([variable]) => [variable, devNull]))
}
