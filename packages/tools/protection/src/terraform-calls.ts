/** Recognizes a call of Terraform or OpenTofu, and whether it changes the state. */

import { resolve } from 'node:path'
import { nameProgram, type Environment, type ProgramCall } from './user-commands.ts'

export interface TerraformCall {
  /** The program and its subcommand, such as `tofu apply`. */
  readonly name: string
  /** The directory that Terraform works in, taking `-chdir` into account. */
  readonly directory: string
  readonly changesState: boolean
  /** The program as the command spells it, such as `tofu` or `/usr/bin/tofu`. */
  readonly program: string
  /** The subcommand and its arguments, followed by the arguments in `TF_CLI_ARGS`. */
  readonly words: readonly string[]
  readonly env: Environment
}

const PROGRAM = /^(?:terraform|tofu)(?:[-_]?v?\d[\d.]*)?$/
/**
 * The Terraform subcommands that change the state. Each pattern is matched against the subcommand followed by its
 * arguments.
 */
const STATE_CHANGES: readonly RegExp[] = [
  /^(?:apply|destroy|import|refresh|taint|untaint|force-unlock)\b/,
  /^state (?:mv|move|rm|remove|push|replace-provider)\b/,
  /^workspace (?:new|delete|select .*-or-create)\b/,
  /^init .*-(?:migrate-state|force-copy)\b/,
]
const SUBCOMMAND =
  /^(?:init|validate|plan|apply|destroy|console|fmt|force-unlock|get|graph|import|output|providers|refresh|show|state|taint|test|untaint|version|workspace)$/

export const isTerraform = (program: string): boolean => PROGRAM.test(nameProgram(program))

/**
 * Finds a call of Terraform or OpenTofu with a known subcommand, or returns null. The program may follow a wrapper, as
 * in `timeout 60 tofu apply`.
 */
export function findTerraformCall({ words, directory, env }: ProgramCall): TerraformCall | null {
  for (const [at, word] of words.entries()) {
    if (!isTerraform(word)) continue
    const rest = words.slice(at + 1)
    const subcommandAt = rest.findIndex((each) => !each.startsWith('-'))
    const subcommand = rest[subcommandAt] ?? ''
    if (!SUBCOMMAND.test(subcommand)) continue
    const chdir = rest.slice(0, subcommandAt).find((each) => each.startsWith('-chdir='))
    const extraWords = ['TF_CLI_ARGS', `TF_CLI_ARGS_${subcommand}`].flatMap(
      (name) => env[name]?.match(/[^\s"']+/g) ?? [],
    )
    const allWords = [...rest.slice(subcommandAt), ...extraWords]
    const text = allWords.join(' ')
    const asksForHelp = rest.some((each) => /^--?h(?:elp)?$/.test(each))
    return {
      name: `${nameProgram(word)} ${subcommand}`,
      directory: resolve(directory, chdir?.slice('-chdir='.length) ?? ''),
      changesState: !asksForHelp && STATE_CHANGES.some((pattern) => pattern.test(text)),
      program: word,
      words: allWords,
      env,
    }
  }
  return null
}

/** Lists the files that flags such as `-state=FILE` tell Terraform to write, with the backups that it makes of them. */
export const listStateFlagFiles = (words: readonly string[], directory: string): readonly string[] =>
  Array.from(
    words
      .join('\0')
      .matchAll(/(?:^|\0)--?(?:(?:state|state-out|backup|backup-out)[=\0]|backend-config[=\0]path=)([^\0]+)/g),
    ([, path = '']) => resolve(directory, path),
  ).flatMap((path) => [path, `${path}.backup`])
