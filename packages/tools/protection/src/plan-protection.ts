/** Decides, before anything runs, which of the user's files a command could damage, and whether it may run at all. */

import { UserError, wrapText } from '@fourtwelve/text'
import { basename, isAbsolute, relative } from 'node:path'
import { resolveLinks } from './file-snapshot.ts'
import { DIRECTORIES_MAX, startStateSearch, STATE_FILE, type StateSearch } from './state-files.ts'
import { readBackend } from './terraform-backend.ts'
import {
  findTerraformCall,
  isTerraform,
  listBackendFlagPaths,
  listStateFlagFiles,
  splitArguments,
  type TerraformCall,
} from './terraform-calls.ts'
import {
  findKind,
  INHERITED_PATH,
  listCallsInScript,
  listNamedPaths,
  listProgramCalls,
  type Environment,
  type ProgramCall,
  type UserCommand,
} from './user-commands.ts'

interface UserCommands {
  readonly setup: UserCommand | undefined
  /** The commands that run after the setup. */
  readonly main: readonly (UserCommand | undefined)[]
}

export interface ProtectionPlan {
  /** The calls of Terraform that are known from the text of the commands. */
  readonly parsedCalls: Readonly<Record<keyof UserCommands, readonly TerraformCall[]>>
  readonly search: StateSearch
  /**
   * The Terraform directories whose resources may be changed, either by the user's command itself or by a script that
   * mentions Terraform.
   */
  readonly changedDirectories: readonly string[]
  readonly warnings: readonly string[]
  /**
   * Returns the warning for a call that is about to change the state of a directory, whose backend has the given type.
   * Returns null if the state is local, if remote state is allowed, or if `warnings` already names the directory.
   */
  describeRemoteChange(directory: string, type: string): string | null
}

/** The width to which an error message is wrapped, so that it fits into 80 columns after the prefix `fourtwelve: `. */
const MESSAGE_COLUMNS = 68
const CANNOT_RESTORE = 'fourtwelve cannot restore it. --allow-remote-state hides this warning.'

/**
 * Works out which Terraform state the user's commands could change. Throws UserError if a direct call of Terraform
 * would change state in a remote backend, unless `allowsRemoteState` is set.
 */
export function planProtection(
  commands: UserCommands,
  allowsRemoteState: boolean,
  env: Environment,
  cwd: string = process.cwd(),
): ProtectionPlan {
  const parse = (command: UserCommand | undefined): readonly ProgramCall[] =>
    command === undefined ? [] : listProgramCalls(command, cwd, { ...env, PATH: INHERITED_PATH })
  const setupCalls = parse(commands.setup)
  const mainCalls = commands.main.flatMap(parse)
  const calls = [...setupCalls, ...mainCalls]
  const terraformCalls = calls.flatMap((call) => findTerraformCall(call) ?? [])
  const otherCalls = calls.filter((call) => findTerraformCall(call) === null)
  const named = [...new Set(otherCalls.flatMap((call) => listNamedPaths(call, env)))]
  const configurations = named.filter((path) => findKind(path) === 'directory' && readBackend(path) !== null)

  const extraArguments = Object.keys(env)
    .filter((name) => name.startsWith('TF_CLI_ARGS'))
    .map((name) => splitArguments(env[name]))
  const directories = [cwd, ...configurations, ...terraformCalls.map(({ directory }) => directory)]
  const files = [
    ...named.filter((path) => STATE_FILE.test(path)),
    ...terraformCalls.flatMap(({ words, directory }) => listFlagFiles(words, directory)),
    ...directories.flatMap((directory) => extraArguments.flatMap((words) => listFlagFiles(words, directory))),
  ].flatMap((path) => [path, `${path}.backup`])
  const search = startStateSearch(directories.map(resolveLinks), files, env['TF_DATA_DIR'] || '.terraform')
  if (!allowsRemoteState) for (const call of terraformCalls) refuseRemoteChange(call, search.configurations, cwd)
  // A script that runs Terraform can compute its working directory, so every Terraform directory that was found may be
  // affected.
  const runsTerraform = named.some(isTerraform)
  const suspected = runsTerraform ? search.configurations : configurations
  const warnings = [
    ...(allowsRemoteState ? [] : warnOfRemoteState(suspected, cwd)),
    ...(search.levels === null ? [] : [describeShallowSearch(search.levels)]),
  ]
  const changed = [
    ...terraformCalls.flatMap(({ changesState, directory }) => (changesState ? [directory] : [])),
    ...(runsTerraform ? configurations : []),
  ]
  const warnedOf = suspected.find((directory) => describeRemoteBackend(directory, cwd) !== null)
  return {
    parsedCalls: { setup: setupCalls.flatMap(listKnownCalls), main: mainCalls.flatMap(listKnownCalls) },
    search,
    changedDirectories: [...new Set(changed.map(resolveLinks))],
    warnings,
    describeRemoteChange(directory, type) {
      const backend = describeRemoteBackend(directory, cwd, type)
      if (backend === null || allowsRemoteState || directory === warnedOf) return null
      return `warning: ${backend}. Your command is about to change that state, and ${CANNOT_RESTORE}`
    },
  }
}

const listFlagFiles = (words: readonly string[], directory: string): readonly string[] => [
  ...listStateFlagFiles(words, directory),
  ...listBackendFlagPaths(words, directory).flatMap(({ setting, path }) => (setting === 'path' ? [path] : [])),
]

/**
 * Lists the calls of Terraform in a command, and those that its shell script makes by a path or with a `PATH` of its
 * own. The script's other calls are left to the wrapper, which sees whether they really happen.
 */
function listKnownCalls(call: ProgramCall): readonly TerraformCall[] {
  const direct = findTerraformCall(call)
  if (direct !== null) return [direct]
  return listCallsInScript(call)
    .flatMap((each) => findTerraformCall(each) ?? [])
    .filter(({ program, env }) => basename(program) !== program || env['PATH'] !== INHERITED_PATH)
}

/** Formats a path for a message: relative if it is inside the working directory, and unchanged otherwise. */
export function showPath(path: string, cwd: string = process.cwd()): string {
  const below = relative(cwd, path)
  return below.startsWith('..') || isAbsolute(below) ? path : below || '.'
}

/**
 * Returns a clause such as `infra keeps its Terraform state in the backend "s3"`, or null if the directory's state is
 * local.
 */
function describeRemoteBackend(
  directory: string,
  cwd: string,
  type: string = readBackend(directory)?.type ?? 'local',
): string | null {
  const place = directory === cwd ? 'this directory' : showPath(directory, cwd)
  return type === 'local' ? null : `${place} keeps its Terraform state in the backend "${type}"`
}

function refuseRemoteChange(call: TerraformCall, configurations: readonly string[], cwd: string): void {
  if (!call.changesState) return
  // If the directory has no Terraform files, it was probably parsed wrongly from a command such as `cd "$(pwd)/infra"`.
  // In that case, check every Terraform directory that was found.
  const isKnown = readBackend(call.directory) !== null
  const candidates = isKnown ? [call.directory] : configurations
  const [backend] = candidates.flatMap((directory) => describeRemoteBackend(directory, cwd) ?? [])
  if (backend === undefined) return
  const harm = `"${call.name}" ${isKnown ? 'would' : 'has a computed directory, so it could'} replace that state`
  const lines = wrapText(
    `${backend}, and ${harm} with the values of a temporary cluster. Work in a copy of the configuration without the backend block and without .terraform/, or pass --allow-remote-state if that state is only for tests.`,
    MESSAGE_COLUMNS,
  )
  throw new UserError(lines.join('\n'))
}

function warnOfRemoteState(configurations: readonly string[], cwd: string): readonly string[] {
  const backends = configurations.flatMap((directory) => describeRemoteBackend(directory, cwd) ?? [])
  if (backends.length === 0) return []
  const others = backends.length === 1 ? '' : ` (${backends.length} directories have a remote backend)`
  return [
    `warning: ${backends[0]}${others}. If your command runs Terraform there, it changes that state, and ${CANNOT_RESTORE}`,
  ]
}

const describeShallowSearch = (levels: number): string =>
  `warning: there are more than ${DIRECTORIES_MAX.toLocaleString('en-US')} directories below this one, so Terraform state is protected only to a depth of ${levels}. Run the command in a subdirectory.`
