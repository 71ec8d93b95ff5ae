/** Expands patterns such as `*.yaml` in the arguments of a command, because cmd.exe and PowerShell do not. */

import { UserError } from '@fourtwelve/text'
import type { Command } from 'commander'
import { existsSync } from 'node:fs'
import { sep } from 'node:path'

/**
 * The kind of input that the first argument of a command names. With `scenarios`, it may also name a scenario that
 * ships with fourtwelve. With `files-or-text`, it may also be a pasted error or token.
 */
export type InputKind = 'files' | 'scenarios' | 'files-or-text'

const PATTERN_LENGTH_MAX = 4_096
const MATCHES_MAX = 100_000

const WILDCARD = /[*?[]/
/**
 * Matches an argument that looks like a file path. An argument that may be pasted text is expanded only if it matches,
 * so that the `*` in "Errors: * permission denied" is not replaced with file names.
 */
const LOOKS_LIKE_PATH = /^[^\s./\\]*[./\\]\S*$|^.*\*\.\w+$/
/**
 * Matches the characters that must be escaped, because the glob library treats them as special but a POSIX shell's
 * patterns do not.
 */
const LITERAL_IN_SHELL = /[(){}|]|^!/g

/** Makes the command and its subcommands expand wildcards in their first argument before they run. */
export function expandFirstArgument(command: Command, kind: InputKind): void {
  command.hook('preAction', async (_, { processedArgs }) => {
    const given: unknown = processedArgs[0]
    if (typeof given === 'string') processedArgs[0] = requireOneMatch(given, await expandArgument(given, kind))
    if (!Array.isArray(given)) return
    const expanded: (readonly string[])[] = []
    for (const word of given) expanded.push(await expandArgument(String(word), kind))
    processedArgs[0] = expanded.flat()
  })
}

function requireOneMatch(pattern: string, [first = pattern, second, ...rest]: readonly string[]): string {
  if (second === undefined) return first
  throw new UserError(
    `"${pattern}" matches ${rest.length + 2} files, such as ${first} and ${second}, but this command takes one: name one of them`,
  )
}

/**
 * Returns the files that an argument matches. If the argument names a scenario and matches no file, the scenarios that
 * ship with fourtwelve are searched too. An argument without a match stays as it is, as in a POSIX shell, so the
 * command reports the missing file.
 */
async function expandArgument(word: string, kind: InputKind): Promise<readonly string[]> {
  if (word.length > PATTERN_LENGTH_MAX || existsSync(word)) return [word]
  if (kind === 'files-or-text' && !LOOKS_LIKE_PATH.test(word)) return [word]
  let files = WILDCARD.test(word) ? await matchFiles(word) : []
  if (files.length === 0 && kind === 'scenarios') {
    const { findShipped } = await import('./shipped-scenarios.ts')
    files = await findShipped(word, matchNames)
  }
  return files.length === 0 ? [word] : files
}

/**
 * Returns the files that match a wildcard pattern. Each path keeps the directory prefix exactly as the pattern spells
 * it, such as `../logs/`.
 */
export async function matchFiles(pattern: string, separator: string = sep): Promise<readonly string[]> {
  const withSlashes = pattern.replaceAll(separator, '/')
  const directoryLength = withSlashes.lastIndexOf('/', withSlashes.search(WILDCARD)) + 1
  const names = await matchNames(withSlashes.slice(directoryLength), withSlashes.slice(0, directoryLength) || '.')
  if (names.length > MATCHES_MAX)
    throw new UserError(`"${pattern}" matches more than ${MATCHES_MAX} files: use a narrower pattern`)
  return names.map((name) => pattern.slice(0, directoryLength) + name.replaceAll('/', separator))
}

async function matchNames(pattern: string, directory: string): Promise<readonly string[]> {
  // The glob library is loaded on demand, because most commands get no pattern and should not wait for it.
  const { globSync } = await import('tinyglobby')
  const names = globSync(pattern.replaceAll(LITERAL_IN_SHELL, '\\$&'), {
    cwd: directory,
    expandDirectories: false,
    caseSensitiveMatch: process.platform !== 'win32',
  })
  return names.toSorted()
}
