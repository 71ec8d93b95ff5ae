/** Identifies the program that `--real-server` names, and prepares a safe environment for running it. */

import { systemError, UserError } from '@fourtwelve/text'
import type { DialectName } from '@fourtwelve/protocol'
import { spawnSync } from 'node:child_process'

export interface ServerProgram {
  readonly path: string
  /** The product and its version, such as `Vault v1.19.0`. */
  readonly name: string
  readonly dialect: DialectName
  /**
   * Whether the program is Vault Community, which has no namespaces. It is run on file storage, which starts faster
   * than Raft but which Vault Enterprise and OpenBao do not support.
   */
  readonly isCommunity: boolean
  readonly env: NodeJS.ProcessEnv
}

const VERSION_MS_MAX = 30_000
const VERSION = /^(?<product>Vault|OpenBao) v?\d\S*/

/**
 * Returns whether the server inherits an environment variable. `VAULT_*` and `BAO_*` are dropped, except for the
 * license, because variables such as VAULT_RAFT_PATH and VAULT_SEAL_TYPE could point it at another server's data or
 * seal.
 */
const isInherited = (name: string): boolean => !/^(?:VAULT|BAO)_/.test(name) || name.startsWith('VAULT_LICENSE')

/** Runs `<path> version` to identify the program. Throws UserError unless it is Vault or OpenBao. */
export function inspectProgram(path: string, userEnv: NodeJS.ProcessEnv): ServerProgram {
  const fix = 'name the program vault or bao'
  if (/^https?:\/\//.test(path))
    throw new UserError(`--real-server ${path} is an address, but grade starts its own servers: ${fix}`)
  const env = Object.fromEntries(Object.entries(userEnv).filter(([name]) => isInherited(name)))
  const { error, stdout } = spawnSync(path, ['version'], { env, encoding: 'utf8', timeout: VERSION_MS_MAX })
  if (error !== undefined)
    throw new UserError(`--real-server ${path} cannot be started (${systemError(error)}): ${fix}`)
  const found = VERSION.exec(stdout)
  if (found === null) throw new UserError(`--real-server ${path} prints no version of Vault or OpenBao: ${fix}`)
  const [name] = found
  const isVault = found.groups?.['product'] === 'Vault'
  return { path, name, dialect: isVault ? 'vault' : 'openbao', isCommunity: isVault && !name.includes('+ent'), env }
}
