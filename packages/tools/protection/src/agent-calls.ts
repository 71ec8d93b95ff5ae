/** Recognizes a call of Vault Agent or Proxy, and finds out where its configuration is. */

import { listFlagValues } from './terraform-calls.ts'
import { keepsPath, nameProgram, type Environment, type ProgramCall } from './user-commands.ts'

export interface AgentCall {
  /** The program as the command spells it, such as `vault` or `/usr/bin/bao`. */
  readonly program: string
  readonly subcommand: string
  /** Whether the program has the name of Vault or OpenBao. Other programs have a subcommand `agent`, too. */
  readonly isVault: boolean
  /** Whether no launcher such as `sudo` or `docker` stands before the program. */
  readonly isDirect: boolean
  /** The files and directories of the configuration. A value that the command's text does not show is empty. */
  readonly configurations: readonly string[]
  /** The values of `-log-file`. */
  readonly logs: readonly string[]
  readonly directory: string
  readonly env: Environment
}

/** These subcommands of `vault` and `bao` read the same kind of configuration. */
export const AGENT_SUBCOMMANDS: readonly string[] = ['agent', 'proxy']
const PROGRAM = /^(?:vault|(?:open)?bao)(?![a-z])/

/** OpenBao adds the paths in the first of these variables that is set to those of `-config`. */
const listVariables = (subcommand: string): readonly string[] =>
  ['BAO', 'VAULT'].map((prefix) => `${prefix}_${subcommand.toUpperCase()}_CONFIG_PATH`)

export const AGENT_VARIABLES: readonly string[] = AGENT_SUBCOMMANDS.flatMap(listVariables)

/** Returns null for any other call. The program may have any name, because it is often a variable. */
export function findAgentCall({ words, directory, env }: ProgramCall): AgentCall | null {
  const places = [...words.keys()].filter((at) => AGENT_SUBCOMMANDS.includes(words[at] ?? ''))
  const isAfterVault = (at: number): boolean => PROGRAM.test(nameProgram(words[at - 1] ?? ''))
  const at = places.find(isAfterVault) ?? places[0]
  if (at === undefined) return null
  const [subcommand = '', ...flags] = words.slice(at)
  const fromFlags = listFlagValues(flags, 'config')
  const hasHiddenValue = flags.filter((word) => /^--?config(?:=|$)/.test(word)).length > fromFlags.length
  const [list = ''] = listVariables(subcommand).flatMap((name) => env[name] || [])
  const fromVariable = list.split(',').flatMap((path) => path.trim() || [])
  return {
    program: words[at - 1] ?? '',
    subcommand,
    isVault: isAfterVault(at),
    isDirect: keepsPath(words.slice(0, at - 1)),
    configurations: [...fromVariable, ...fromFlags, ...(hasHiddenValue ? [''] : [])],
    logs: listFlagValues(flags, 'log-file'),
    directory,
    env,
  }
}
