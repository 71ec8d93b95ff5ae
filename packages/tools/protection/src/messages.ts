/** Reports what has happened to the protected files. */

import { count, joinWords, shellQuote, showControlCharacters, systemError, UserError, wrapText } from '@fourtwelve/text'
import { existsSync } from 'node:fs'
import { dirname, isAbsolute, join, relative } from 'node:path'
import type { AgentCall } from './agent-calls.ts'
import { hasSameContent, readEntry, type FileSnapshot, type SavedFile } from './file-snapshot.ts'
import { DISCARDED, findHome, locateCopy, ORIGINALS, readPaths, RUN_FILES } from './saved-copies.ts'
import { DIRECTORIES_MAX } from './state-files.ts'
import type { TerraformCall } from './terraform-calls.ts'
import type { Environment } from './user-commands.ts'
import { TOKEN_FILE } from './vault-files.ts'

/** Prints a message. Paths and commands that the user may copy come separately, so that they are not wrapped. */
export type Say = (message: string, ...verbatim: readonly string[]) => void

/** A file that has changed, and that we have not restored. */
export interface LeftFile {
  readonly path: string
  /** The copy of the earlier content, or null if the file is new. */
  readonly copy: string | null
  /** Why a change by our commands was not undone, or null if there is no evidence that our commands made it. */
  readonly reason: string | null
}

interface Outcome {
  readonly restored: readonly string[]
  readonly deleted: readonly string[]
  readonly handedOver: readonly string[]
  readonly left: readonly LeftFile[]
  /** The restored files that could not get their owner back, with the entries that name that owner. */
  readonly disowned: ReadonlyMap<string, SavedFile>
  /** Maps each replaced file of Agent or Proxy to the folders that have a version of it. */
  readonly agentVersions: ReadonlyMap<string, readonly string[]>
  /** Whether any other file has a discarded copy. */
  readonly hasDiscarded: boolean
  /** A resource outside Vault that a discarded state contains. */
  readonly outsideResource: string | undefined
}

/** A message names at most this many files, and only counts the others. */
const NAMED_FILES_MAX = 4
const PRINTED_COMMANDS_MAX = 20

export function reportOutcome(outcome: Outcome, directory: string, say: Say): void {
  const { restored, deleted, handedOver, left, hasDiscarded, outsideResource } = outcome
  if (restored.length > 0) say(`restored your ${nameFiles(restored)}.`)
  if (deleted.length > 0) say(`deleted ${nameFiles(deleted)}, which your command had created.`)
  if (handedOver.length > 0) say(`another run of fourtwelve will restore ${nameFiles(handedOver)} when it ends.`)
  reportDisowned(outcome.disowned, say)
  reportAgentVersions(outcome.agentVersions, directory, say)
  const outside = outsideResource === undefined ? '' : `, with resources outside Vault such as ${outsideResource},`
  if (hasDiscarded) say(`a copy of the discarded content${outside} is in:`, directory)
  for (const reason of new Set(left.map((file) => file.reason))) {
    const files = left.filter((file) => file.reason === reason)
    reportLeftFiles(files, reason, directory, say)
  }
}

function reportDisowned(files: Outcome['disowned'], say: Say): void {
  if (files.size === 0) return
  const commands = Array.from(files, ([path, { uid, gid }]) => `chown ${uid}:${gid} ${shellQuote(path)}`)
  say(`warning: your user cannot restore the owner of ${nameFiles([...files.keys()])}. Run as root:`, ...commands)
}

/** Names the copy of each file, or a shell pattern if the file has several. */
function reportAgentVersions(versions: Outcome['agentVersions'], directory: string, say: Say): void {
  if (versions.size === 0) return
  const copies = Array.from(versions, ([path, [folder = '', ...more]]) =>
    more.length === 0
      ? shellQuote(locateCopy(join(directory, folder), path))
      : `${shellQuote(join(directory, DISCARDED))}*${shellQuote(locateCopy('/', path))}`,
  )
  say(
    `kept the replaced versions of ${nameFiles([...versions.keys()])}, in case another process wrote them:`,
    ...copies,
  )
}

function reportLeftFiles(files: readonly LeftFile[], reason: string | null, directory: string, say: Say): void {
  const names = nameFiles(files.map(({ path }) => path))
  const problem =
    reason === null
      ? `${names} changed during this run. That was not undone, because nothing shows that your command did it.`
      : `your command's change to ${names} was not undone: ${reason}.`
  const commands = files.flatMap(({ path, copy }) => (copy === null ? [] : [formatRestoreCommand(copy, path)]))
  if (commands.length === 0) return say(problem)
  say(`${problem} If you want the earlier content back, run:`, ...commands.slice(0, PRINTED_COMMANDS_MAX))
  const rest = commands.length - PRINTED_COMMANDS_MAX
  if (rest > 0) say(`the earlier content of ${count(rest, 'more file')} is in:`, directory)
}

function formatRestoreCommand(copy: string, path: string): string {
  const command = `cp ${shellQuote(copy)} ${shellQuote(path)}`
  return existsSync(dirname(path)) ? command : `mkdir -p ${shellQuote(dirname(path))} && ${command}`
}

export function describeRefusedToken(path: string, env: Environment): string {
  const name = path === join(findHome(env), TOKEN_FILE) ? `~/${TOKEN_FILE}` : showControlCharacters(showPath(path))
  return `The likely cause is ${name}. The command sent the token from that file, and the test cluster refused it. Make the command ignore the file, or start fourtwelve with another HOME.`
}

export const describeAgentCommand = (configuration: string): string =>
  `warning: Agent really runs the commands in ${nameFiles([configuration])}, with the secrets of the test cluster. Their effects are not undone, as with your own command.`

export const describeLateCopy = (paths: readonly string[]): string =>
  `warning: this run changed ${nameFiles(paths)} before fourtwelve saw Agent's configuration, so the earlier content has no copy and cannot be restored. Keep the configuration in the working directory.`

/** Warns that a real apply would now start from what the setup has written over the user's state. */
export function warnOfTemporaryState(written: readonly string[], original: FileSnapshot, say: Say): void {
  const replaced = written.filter((path) => typeof original.get(path) === 'object' && !path.endsWith('.backup'))
  if (replaced.length === 0) return
  say(
    `warning: the setup has replaced ${nameFiles(replaced)}. Do not run Terraform there for real until this run ends.`,
  )
}

export const describeShallowSearch = (levels: number): string =>
  `warning: there are more than ${DIRECTORIES_MAX.toLocaleString('en-US')} directories below this one, so Terraform state is protected only to a depth of ${levels}. Run the command in a subdirectory.`

/**
 * Warns about files that an earlier fourtwelve process did not restore because it was killed. The files are not
 * restored here, because the user may have changed them on purpose since then. The saved copies are kept even if no
 * file has changed, because that process's command may still be running.
 */
export function reportKilledRun(directory: string, say: Say): void {
  const changed = readPaths(directory, RUN_FILES.saved).filter((path) => {
    const copy = readEntry(locateCopy(join(directory, ORIGINALS), path))
    return typeof copy === 'object' && !hasSameContent(copy, readEntry(path))
  })
  if (changed.length === 0) return
  say(
    `warning: an earlier run was killed before it restored ${nameFiles(changed)}, and this run will not do so. Copy what you need from ${ORIGINALS}/ in this directory, and then delete the directory:`,
    directory,
  )
}

/** Formats a path for a message: relative if it is inside the working directory, and unchanged otherwise. */
export function showPath(path: string): string {
  const below = relative(process.cwd(), path)
  return below.startsWith('..') || isAbsolute(below) ? path : below || '.'
}

function nameFiles(paths: readonly string[]): string {
  const names = paths.map((path) => showControlCharacters(showPath(path))).toSorted((a, b) => a.length - b.length)
  const rest = names.length - NAMED_FILES_MAX
  return joinWords([...names.slice(0, NAMED_FILES_MAX), ...(rest > 0 ? [count(rest, 'more file')] : [])])
}

export const describeError = (error: unknown): string =>
  error instanceof UserError ? error.message : systemError(error)

/** The width to which an error message is wrapped, so that it fits into 80 columns after the prefix `fourtwelve: `. */
const MESSAGE_COLUMNS = 68

const refuse = (subject: string, reason: string): UserError =>
  new UserError(wrapText(showControlCharacters(`${subject} is refused: ${reason}`), MESSAGE_COLUMNS).join('\n'))

export const createRefusal = ({ words }: TerraformCall, reason: string): UserError =>
  refuse(`Terraform's "${words[0]}"`, reason)

export const createAgentRefusal = ({ subcommand }: AgentCall, reason: string): UserError =>
  refuse(`the call of "${subcommand}"`, reason)
