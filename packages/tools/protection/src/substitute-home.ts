/**
 * Provides a home directory without the user's token, because hvac and vault-ruby send `~/.vault-token` if VAULT_TOKEN
 * is not set. Every other entry is a link to the real one, and the real token file is never touched.
 */

import { cpSync, lstatSync, mkdirSync, readlinkSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { listNames } from './file-snapshot.ts'
import { TOKEN_FILE } from './vault-files.ts'

const listEntries = (home: string): readonly string[] => listNames(home).filter((name) => name !== TOKEN_FILE)

export function createSubstituteHome(home: string, substitute: string): void {
  mkdirSync(substitute, { recursive: true, mode: 0o700 })
  for (const name of listEntries(home)) symlinkSync(join(home, name), join(substitute, name))
}

/** Copies to the real home directory what a command has created in the substitute, or has put in a link's place. */
export function keepNewEntries(home: string, substitute: string): void {
  for (const name of listEntries(substitute)) {
    const [entry, real] = [join(substitute, name), join(home, name)]
    if (lstatSync(entry).isSymbolicLink() && readlinkSync(entry) === real) continue
    const isCopyable = (path: string): boolean => !lstatSync(path).isSocket() && !lstatSync(path).isFIFO()
    cpSync(entry, real, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true, filter: isCopyable })
  }
}
