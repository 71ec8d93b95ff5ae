/** Recognizes a call of Terraform or OpenTofu, and whether it changes the state. */

import { resolvePath } from './file-snapshot.ts'
import { keepsPath, nameProgram, type Environment, type ProgramCall } from './user-commands.ts'

export interface TerraformCall {
  /** The directory that Terraform works in, taking `-chdir` into account. */
  readonly directory: string
  readonly changesState: boolean
  /** The program as the command spells it, such as `tofu` or `/usr/bin/tofu`. */
  readonly program: string
  /** Whether `env.PATH` decides which program runs. */
  readonly followsPath: boolean
  /** The subcommand, the arguments in `TF_CLI_ARGS`, and the call's own arguments, which override those. */
  readonly words: readonly string[]
  readonly env: Environment
  /** Set for a call of another run. The backend that `init` has recorded is then enough, so no HCL is parsed. */
  readonly hasRun?: true
}

const PROGRAM = /^(?:terraform|tofu)(?:[-_]?v?\d[\d.]*)?$/
/**
 * The Terraform subcommands that change the state. Each pattern is matched against the subcommand followed by its
 * arguments and a space. They are shell patterns, because the wrapper uses them too.
 */
export const STATE_CHANGES: readonly string[] = [
  ...['apply', 'destroy', 'import', 'refresh', 'taint', 'untaint', 'force-unlock'].map((name) => `${name} *`),
  ...['mv', 'move', 'rm', 'remove', 'push', 'replace-provider'].map((action) => `state ${action} *`),
  // A test has a state of its own, in memory.
  'test *',
  'workspace new *',
  'workspace delete *',
  'workspace select *-or-create*',
  'init *-migrate-state*',
  'init *-force-copy*',
]
const STATE_CHANGE = new RegExp(`^(?:${STATE_CHANGES.join('|').replaceAll('*', '.*')})`, 's')
const STATE_FLAGS = ['state', 'state-out', 'backup', 'backup-out']
/** Matches the flags of `apply` and `workspace` whose value is the next word. */
const FLAG_BEFORE_VALUE =
  /^--?(?:state|state-out|backup|var|var-file|lock-timeout|parallelism|(?:target|exclude)(?:-file)?|replace)$/
const SUBCOMMAND =
  /^(?:init|validate|plan|apply|destroy|console|fmt|force-unlock|get|graph|import|output|providers|refresh|show|state|taint|test|untaint|version|workspace)$/

const isTerraform = (program: string): boolean => PROGRAM.test(nameProgram(program))

/**
 * Finds a call of Terraform or OpenTofu with a known subcommand, or returns null. The program may follow a wrapper, as
 * in `timeout 60 tofu apply`.
 */
export function findTerraformCall({ words, directory, env, followsPath }: ProgramCall): TerraformCall | null {
  for (const [at, word] of words.entries()) {
    if (!isTerraform(word)) continue
    const rest = words.slice(at + 1)
    const subcommandAt = rest.findIndex((each) => !each.startsWith('-'))
    const subcommand = rest[subcommandAt] ?? ''
    if (!SUBCOMMAND.test(subcommand)) continue
    const chdir = rest.slice(0, subcommandAt).find((each) => each.startsWith('-chdir='))
    const extraWords = ['TF_CLI_ARGS', `TF_CLI_ARGS_${subcommand}`].flatMap((name) => splitArguments(env[name]))
    const hasAction = subcommand === 'state' || subcommand === 'workspace'
    const allWords = rest.slice(subcommandAt).toSpliced(hasAction ? 2 : 1, 0, ...extraWords)
    const asksForHelp = rest.some((each) => /^--?h(?:elp)?$/.test(each))
    const isPlainInit = subcommand === 'init' && !hasFlag(allWords, 'migrate-state') && !hasFlag(allWords, 'force-copy')
    return {
      directory: resolvePath(directory, chdir?.slice('-chdir='.length) ?? ''),
      changesState: !asksForHelp && !isPlainInit && STATE_CHANGE.test(`${allWords.join(' ')} `),
      program: word,
      followsPath: followsPath && keepsPath(words.slice(0, at)),
      words: allWords,
      env,
    }
  }
  return null
}

/** Splits the value of `TF_CLI_ARGS` as Terraform does, which reads quotes and backslashes, but expands nothing. */
export function splitArguments(text: string = ''): readonly string[] {
  const words = text.match(/(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+/gs) ?? []
  return words.map((word) =>
    word.replaceAll(
      /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/gs,
      (_, single?: string, double?: string, escaped?: string) =>
        single ?? double?.replaceAll(/\\(.)/gs, '$1') ?? escaped ?? '',
    ),
  )
}

/** Lists the words that are neither a flag nor a flag's value, beginning with the subcommand. */
export const listOperands = ({ words }: TerraformCall): readonly string[] =>
  words.filter((word, at) => !word.startsWith('-') && !FLAG_BEFORE_VALUE.test(words[at - 1] ?? ''))

/** Lists the values of a flag, which can be written as `-name=VALUE` or as `-name VALUE`. */
export const listFlagValues = (words: readonly string[], flag: string): readonly string[] =>
  words.flatMap((word, at) => {
    const [, name, value = words[at + 1]] = /^--?([\w-]+)(?:=(.*))?$/s.exec(word) ?? []
    return name === flag && value ? [value] : []
  })

/** Returns whether the last occurrence of a Boolean flag turns it on. */
export const hasFlag = (words: readonly string[], flag: string): boolean =>
  /^[^=]+(?:=(?:1|t|true))?$/i.test(words.findLast((word) => /^--?([\w-]+)/.exec(word)?.[1] === flag) ?? '')

/** Lists the files that flags such as `-state=FILE` tell Terraform to write. The last value of each flag applies. */
export const listStateFlagFiles = (words: readonly string[], directory: string): readonly string[] =>
  STATE_FLAGS.flatMap((flag) => listFlagValues(words, flag).slice(-1)).map((path) => resolvePath(directory, path))
