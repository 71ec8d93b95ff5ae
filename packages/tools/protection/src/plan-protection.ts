/** Decides, before anything runs, which of the user's files a command could damage. */

import { basename } from 'node:path'
import { findAgentCall, type AgentCall } from './agent-calls.ts'
import { guessAgentFiles } from './agent-configuration.ts'
import { resolveLinks, takeSnapshot, type FileSnapshot } from './file-snapshot.ts'
import { searchDirectories, startStateSearch, STATE_FILE, type StateSearch } from './state-files.ts'
import { hasConfiguration, readBackendConfig } from './terraform-backend.ts'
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
  /** Lists the calls of Vault Agent or Proxy that the text of the commands shows, given further variables. */
  readonly listAgentCalls: (phase: keyof UserCommands, variables: Environment) => readonly AgentCall[]
  /** The files of an Agent that a script may start, with their content from before the setup. */
  readonly possibleAgentFiles: FileSnapshot
  readonly search: StateSearch
  readonly allowsRemoteState: boolean
}

interface Survey {
  /** Whether `createPlan` needs the parser for HCL. */
  readonly hasTerraform: boolean
  readonly createPlan: () => ProtectionPlan
}

/**
 * Works out which files the user's commands could change. Without a sign of Terraform, the parser for HCL is loaded
 * only if a wrapper reports a call.
 */
export async function planProtection(...given: Parameters<typeof surveyCommands>): Promise<ProtectionPlan> {
  const { hasTerraform, createPlan } = surveyCommands(...given)
  if (hasTerraform) await loadHclParser()
  return createPlan()
}

/** Does the part of `planProtection` that parses no file of Terraform. */
export function surveyCommands(
  commands: UserCommands,
  allowsRemoteState: boolean,
  env: Environment,
  cwd: string = process.cwd(),
): Survey {
  const parse = (phase: keyof UserCommands, variables: Environment = {}): readonly ProgramCall[] =>
    (phase === 'setup' ? [commands.setup] : commands.main).flatMap((command) =>
      command === undefined ? [] : listProgramCalls(command, cwd, { ...env, ...variables, PATH: INHERITED_PATH }),
    )
  const setupCalls = parse('setup')
  const mainCalls = parse('main')
  const calls = [...setupCalls, ...mainCalls]
  const terraformCalls = calls.flatMap((call) => findTerraformCall(call) ?? [])
  const otherCalls = calls.filter((call) => findTerraformCall(call) === null)
  const named = [...new Set(otherCalls.flatMap((call) => listNamedPaths(call, env)))]
  const configurations = named.filter((path) => findKind(path) === 'directory' && hasConfiguration(path))

  const extraArguments = Object.keys(env)
    .filter((name) => name.startsWith('TF_CLI_ARGS'))
    .map((name) => splitArguments(env[name]))
  const directories = [cwd, ...configurations, ...terraformCalls.map(({ directory }) => directory)]
  const found = searchDirectories(directories.map(resolveLinks))
  const parsedCalls = { setup: setupCalls.flatMap(listKnownCalls), main: mainCalls.flatMap(listKnownCalls) }
  const listNamedStates = (): readonly string[] =>
    [
      ...named.filter((path) => STATE_FILE.test(path)),
      ...terraformCalls.flatMap(({ words, directory }) => listFlagFiles(words, directory)),
      ...directories.flatMap((directory) => extraArguments.flatMap((words) => listFlagFiles(words, directory))),
    ].flatMap((path) => [path, `${path}.backup`])
  return {
    hasTerraform: [found.configurations, extraArguments, ...Object.values(parsedCalls)].some(
      ({ length }) => length > 0,
    ),
    createPlan: () => ({
      parsedCalls,
      listAgentCalls: (phase, variables) => parse(phase, variables).flatMap(listAgentCalls),
      possibleAgentFiles: takeSnapshot(guessAgentFiles(named, cwd).filter((path) => findKind(path) === 'file')),
      search: startStateSearch(found, listNamedStates(), env['TF_DATA_DIR'] || '.terraform'),
      allowsRemoteState,
    }),
  }
}

const listAgentCalls = (call: ProgramCall): readonly AgentCall[] =>
  findTerraformCall(call) === null
    ? [call, ...listCallsInScript(call)].flatMap((each) => findAgentCall(each) ?? [])
    : []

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
