/** Reads the user's commands without running them, to find the programs and the paths that they name. */

import { readTextFile } from '@fourtwelve/files'
import { accessSync, constants, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { parse } from 'shell-quote'

/**
 * A command that the user wants to run: either a shell command as one string, as in `--setup`, or a program with its
 * arguments as an array.
 */
export type UserCommand = string | readonly string[]

export type Environment = Readonly<Record<string, string | undefined>>

export interface ProgramCall {
  readonly words: readonly string[]
  /** The working directory of the program, after every `cd` before it. */
  readonly directory: string
  readonly env: Environment
  /** Whether `env.PATH` decides which program a name runs. A sourced file or a shell function can change that. */
  readonly followsPath: boolean
}

/** Stands for the `PATH` that a command starts with, which is not known yet when its text is read. */
export const INHERITED_PATH: string = '<inherited PATH>'

/** The size of the largest script that is searched for the paths it mentions. */
const SCRIPT_BYTES_MAX = 2 ** 20
const SHELL = /^(?:(?:ba|da|z|k)?sh|cmd|pwsh|powershell)$/
const SCRIPT_FLAG = /^(?:-[a-z]*c|\/c|-command)$/i
/** Matches the flags with which a shell reads the user's profile. */
const PROFILE_FLAG = /^(?:-[a-z]*[il][a-z]*|--login)$/
/** Matches the shell commands that can change which program a name runs, in ways that the text does not show. */
const CHANGES_LOOKUP = /^(?:\.|source|eval|alias|function|hash)$/
const TERRAFORM_FUNCTION = /\b(?:terraform|tofu)\s*\(\s*\)/
/** Matches the words in launchers that pass `PATH` on, such as `timeout 60s`, but not `sudo` or `mise exec`. */
const PLAIN_LAUNCHER = /^(?:env|exec|command|time|timeout|nice|nohup|xargs|[\d.]+[smh]?)$/
const DECLARATION = /^(?:export|set|local|readonly|declare)$/
const ASSIGNMENT = /^(\w+)=(.*)$/s
/**
 * Matches a path that begins with a variable or follows a command substitution, and captures its literal part. For
 * `$ROOT/infra`, that is `/infra`.
 */
const COMPUTED_PATH = /^(?:\$\{?\w+\}?)?(\/.+)$/g
/** Shell built-ins that are ignored, because they start no program. */
const BUILT_INS: ReadonlySet<string> = new Set(['export', 'set', 'echo', 'printf', ':', 'true'])
/** Matches the shell keywords that can precede a command, such as `if` and `do`. */
const KEYWORD = /^(?:if|then|elif|else|while|until|do|[{!])$/
/**
 * Maps each task runner to the file that it reads its scripts from. For example, `make` runs commands from `Makefile`,
 * although the command line does not name that file.
 */
const TASK_FILES: readonly (readonly [program: RegExp, file: string])[] = [
  [/^g?make$/, 'Makefile'],
  [/^(?:npm|pnpm|yarn|bun)$/, 'package.json'],
  [/^just$/, 'justfile'],
  [/^task$/, 'Taskfile.yml'],
]

/** Returns the name of a program without its directory and `.exe`, such as `tofu` for `/usr/bin/tofu` or `tofu.exe`. */
export const nameProgram = (word: string): string => basename(word).replace(/\.exe$/i, '')

/** Lists the programs that a command starts itself, including those in the script of `sh -c`. */
export function listProgramCalls(command: UserCommand, start: string, environment: Environment): ProgramCall[] {
  const calls: ProgramCall[] = []
  const env = { ...environment }
  const outerDirectories: string[] = []
  const pushedDirectories: string[] = []
  let directory = start
  let words: string[] = []
  let followsPath = true
  const endCall = (): void => {
    const callEnv = { ...env }
    for (const [, name, value] of words.map((word) => ASSIGNMENT.exec(word) ?? []))
      if (name !== undefined) callEnv[name] = value
    while (KEYWORD.test(words[0] ?? '')) words.shift()
    const [first, ...rest] = words.filter((word) => !ASSIGNMENT.test(word))
    // An assignment in front of a program applies only to that program.
    if (first === undefined || DECLARATION.test(first)) Object.assign(env, callEnv)
    const scriptAt = words.findIndex((word, at) => SCRIPT_FLAG.test(word) && words.slice(0, at).some(isShell)) + 1
    // The directory of `cd` or `pushd` is the first word that is not an option. Later words are the targets of
    // redirections, as in `pushd infra > /dev/null`.
    const target = rest.find((word) => !/^(?:-|\/d$)/i.test(word)) ?? '~'
    if (first === 'pushd') pushedDirectories.push(directory)
    if (first === 'cd' || first === 'pushd') directory = resolve(directory, expandHome(target, env))
    else if (first === 'popd') directory = pushedDirectories.pop() ?? directory
    else if (scriptAt > 0) {
      const shellAt = words.findIndex(isShell)
      const readsProfile = words.slice(shellAt, scriptAt).some((word) => PROFILE_FLAG.test(word))
      const isPlainShell = followsPath && !readsProfile && keepsPath(words.slice(0, shellAt))
      for (const call of listProgramCalls(words.slice(scriptAt).join(' '), directory, callEnv))
        calls.push({ ...call, followsPath: call.followsPath && isPlainShell })
    } else if (first !== undefined && !BUILT_INS.has(first)) calls.push({ words, directory, env: callEnv, followsPath })
    if (CHANGES_LOOKUP.test(first ?? '')) followsPath = false
    words = []
  }
  if (typeof command !== 'string') words = [...command]
  else
    for (const line of command.replaceAll(/\\\r?\n/g, '').split(/\r?\n/)) {
      if (TERRAFORM_FUNCTION.test(line)) followsPath = false
      for (const entry of splitWords(line)) {
        if (typeof entry === 'string') words.push(expandVariables(entry, env))
        else endCall()
        if (typeof entry !== 'string' && entry.op === '(') outerDirectories.push(directory)
        if (typeof entry !== 'string' && entry.op === ')') directory = outerDirectories.pop() ?? directory
      }
      endCall()
    }
  endCall()
  return calls
}

/**
 * Returns whether the words before a program's name, such as `env A=1`, change `PATH` only by visible assignments.
 * Another launcher, such as `sudo`, may look the program up in a `PATH` of its own.
 */
export const keepsPath = (launcher: readonly string[]): boolean =>
  launcher.every((word) => ASSIGNMENT.test(word) || PLAIN_LAUNCHER.test(word))

const isShell = (word: string): boolean => SHELL.test(nameProgram(word))

/** Returns the words of a line and the operators between its commands. Variables are left as `${NAME}`. */
function splitWords(line: string): readonly (string | { readonly op: string })[] {
  const options = process.platform === 'win32' ? { escape: '^' } : {}
  try {
    return parse(line, (name) => `\${${name}}`, options).flatMap((entry): (string | { op: string })[] => {
      if (typeof entry === 'string') return [entry]
      if ('pattern' in entry) return [entry.pattern]
      return 'op' in entry && !/[<>]/.test(entry.op) ? [{ op: entry.op }] : []
    })
  } catch {
    // Fall back to splitting at whitespace, because the parser rejects some expansions that a shell accepts.
    return line.trim().split(/\s+/)
  }
}

/**
 * Replaces `${NAME}`, `${NAME-default}` and `${NAME:-default}` in a word as a shell does. The default applies if the
 * variable is not set, and with `:-` also if the variable is empty.
 */
const expandVariables = (word: string, env: Environment): string =>
  word.replaceAll(/\$\{(\w+)(?:(:?)-([^}]*))?\}/g, (_, name: string, colon?: string, fallback?: string) => {
    const value = env[name]
    return value === undefined || (value === '' && colon === ':') ? (fallback ?? '') : value
  })

const expandHome = (path: string, env: Environment): string => path.replace(/^~(?=\/|$)/, () => env['HOME'] ?? '~')

/**
 * Lists paths that a program call may refer to: its working directory, its arguments, and the words in the scripts that
 * it names. Every word is treated as a possible path, so most of the results do not exist.
 */
export function listNamedPaths({ words, directory }: ProgramCall, env: Environment): readonly string[] {
  const taskFiles = TASK_FILES.flatMap(([program, file]) =>
    words.some((word) => program.test(nameProgram(word))) ? [file] : [],
  )
  const values = words.map((word) => expandHome(word.replace(/^[\w-]+=/, ''), env))
  const named = [...values, ...taskFiles].map((word) => resolve(directory, word))
  const inScripts = named.flatMap((script) =>
    listWordsOfScript(script).flatMap((word) => [
      resolve(directory, expandHome(word, env)),
      join(dirname(script), word),
      // For `cd $ROOT/infra` or `cd "$(dirname "$0")/infra"`, guess the computed prefix. It is usually the working
      // directory, the script's directory, or the parent of the script's directory.
      ...Array.from(word.matchAll(COMPUTED_PATH), ([, rest = '']) =>
        [directory, dirname(script), dirname(dirname(script))].map((base) => join(base, rest)),
      ).flat(),
    ]),
  )
  return [...new Set([directory, ...named, ...inScripts])]
}

function listWordsOfScript(path: string): readonly string[] {
  const script = readScript(path)
  return script === null ? [] : [...new Set(['.', ...script.split(/[\s"'`=;&|(),]+/)])]
}

/** Lists the programs in the shell script that a call starts, as in `./setup.sh` or `sh -e setup.sh`. */
export function listCallsInScript({ words, directory, env }: ProgramCall): readonly ProgramCall[] {
  const name = words.find((word) => !ASSIGNMENT.test(word) && !isShell(word) && !word.startsWith('-'))
  const script = name === undefined ? null : readScript(resolve(directory, name))
  return script === null ? [] : listProgramCalls(script, directory, env)
}

function readScript(path: string): string | null {
  // Read only regular files, because reading a pipe or a device would consume input that is meant for the user's
  // command.
  const read = findKind(path) === 'file' ? readTextFile(path, SCRIPT_BYTES_MAX, 'replace') : { error: 'not a file' }
  return 'error' in read || read.text.includes('\0') ? null : read.text
}

/**
 * Returns whether the path is a file or a directory, following symbolic links. Returns null if it is neither, does not
 * exist, or is not a valid path.
 */
export function findKind(path: string): 'file' | 'directory' | null {
  try {
    const found = statSync(path, { throwIfNoEntry: false, bigint: true })
    return found?.isFile() === true ? 'file' : found?.isDirectory() === true ? 'directory' : null
  } catch {
    return null
  }
}

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return findKind(path) === 'file'
  } catch {
    return false
  }
}
