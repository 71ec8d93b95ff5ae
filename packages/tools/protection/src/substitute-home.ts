/**
 * Provides a home directory without the user's token, because hvac and vault-ruby send `~/.vault-token` if VAULT_TOKEN
 * is not set. Every other entry is a link to the real one, and the real token file is never touched.
 */

import { cpSync, lstatSync, mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { isSame, listNames, readEntry, type FileSnapshot } from './file-snapshot.ts'
import { findHome, locateCopy } from './saved-copies.ts'
import type { Environment } from './user-commands.ts'
import { TOKEN_FILE } from './vault-files.ts'

const listEntries = (home: string): readonly string[] => listNames(home).filter((name) => name !== TOKEN_FILE)

export class SubstituteHome {
  readonly #home: string
  readonly #substitute: string

  /** The directory `substitute` is created only if it is needed. */
  constructor(env: Environment, substitute: string) {
    this.#home = findHome(env)
    this.#substitute = substitute
  }

  /**
   * Creates the substitute home directory and returns it as `HOME`, if a command with these variables would otherwise
   * fall back on the user's own token. `original` has the token file from before the run, so that a token which the
   * setup has stored for the command is not hidden.
   */
  activate(variables: Environment, original: FileSnapshot): Environment {
    const [home, file] = [this.#home, join(this.#home, TOKEN_FILE)]
    const lacksToken = 'VAULT_TOKEN' in variables && !variables['VAULT_TOKEN']
    const isUsers = typeof original.get(file) === 'object' && isSame(readEntry(file), original.get(file))
    if (!lacksToken || !isUsers || (variables['HOME'] ?? home) !== home || process.platform === 'win32') return {}
    mkdirSync(this.#substitute, { recursive: true, mode: 0o700 })
    for (const name of listEntries(home)) symlinkSync(join(home, name), join(this.#substitute, name))
    return { HOME: this.#substitute }
  }

  /** Removes the token that a command has stored in the substitute home directory. */
  removeToken(): void {
    rmSync(join(this.#substitute, TOKEN_FILE), { force: true })
  }

  /**
   * Copies what a command has created in the substitute home directory to the real one. An entry that exists in the
   * real one is never overwritten, because the command may have moved only the link aside, or another process may have
   * written the entry since. The command's version is then moved below `discarded`. Returns the paths of the real
   * entries that were kept in this way.
   */
  keepNewEntries(discarded: string): readonly string[] {
    const kept: string[] = []
    for (const name of listEntries(this.#substitute)) {
      const [entry, real] = [join(this.#substitute, name), join(this.#home, name)]
      if (lstatSync(entry).isSymbolicLink() && readlinkSync(entry) === real) continue
      if (lstatSync(real, { throwIfNoEntry: false }) === undefined) {
        cpSync(entry, real, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true, filter: isCopyable })
        continue
      }
      mkdirSync(locateCopy(discarded, this.#home), { recursive: true, mode: 0o700 })
      renameSync(entry, locateCopy(discarded, real))
      kept.push(real)
    }
    return kept
  }
}

const isCopyable = (path: string): boolean => !lstatSync(path).isSocket() && !lstatSync(path).isFIFO()
