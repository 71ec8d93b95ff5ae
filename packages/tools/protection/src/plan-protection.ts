/** Decides, before anything runs, which of the user's files a command could damage. */

import { basename } from 'node:path'
import { guessAgentFiles, listAgentFiles } from './agent-files.ts'
import { resolveLinks, takeSnapshot, type FileSnapshot } from './file-snapshot.ts'
import { startStateSearch, STATE_FILE, type StateSearch } from './state-files.ts'
import { readBackend, readBackendConfig } from './terraform-backend.ts'
import {
  findTerraformCall,
  listFlagValues,
  listStateFlagFiles,
  splitArguments,
  type TerraformCall,
} from './terraform-calls.ts'
import { loadHclParser } from './terraform-files.ts'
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
  /**
   * The files that the calls of Vault Agent or Proxy can change, as far as the text of the commands shows those calls.
   */
  readonly agentFiles: readonly string[]
  /** The files of an Agent that a script may start, with their content from before the setup. */
  readonly possibleAgentFiles: FileSnapshot
  readonly search: StateSearch
  readonly allowsRemoteState: boolean
}

/** Works out which files the user's commands could change. */
export async function planProtection(...given: Parameters<typeof createPlan>): Promise<ProtectionPlan> {
  await loadHclParser()
  return createPlan(...given)
}

/** Does the work of `planProtection`, once the parser for HCL has been loaded. */
export function createPlan(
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
  return {
    parsedCalls: { setup: setupCalls.flatMap(listKnownCalls), main: mainCalls.flatMap(listKnownCalls) },
    agentFiles: otherCalls.flatMap((call) => [call, ...listCallsInScript(call)]).flatMap(listAgentFiles),
    possibleAgentFiles: takeSnapshot(guessAgentFiles(named, cwd).filter((path) => findKind(path) === 'file')),
    search,
    allowsRemoteState,
  }
}

const listFlagFiles = (words: readonly string[], directory: string): readonly string[] => [
  ...listStateFlagFiles(words, directory),
  ...listFlagValues(words, 'backend-config')
    .flatMap((value) => readBackendConfig(value, directory))
    .flatMap(({ setting, path }) => (setting === 'path' ? [path] : [])),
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
