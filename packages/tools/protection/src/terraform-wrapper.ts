/**
 * Records the calls of Terraform that a script or `make` starts. A shell script at the front of `PATH` appends each
 * call to a log, and then replaces itself with the installed program.
 */

import { shellQuote } from '@fourtwelve/text'
import * as fs from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import { findTerraformCall, type TerraformCall } from './terraform-calls.ts'
import { findKind, type Environment } from './user-commands.ts'

const PROGRAMS = ['terraform', 'tofu']
const INSTALLATION_FOLDERS = ['etc', 'lib', 'libexec', 'plugins', 'share']
/** The wrapper records these variables besides the workspace, because they affect which files a call writes. */
const VARIABLES = [
  'TF_DATA_DIR',
  'TF_CLI_ARGS',
  ...['apply', 'destroy', 'import', 'init', 'refresh', 'taint', 'untaint'].map((name) => `TF_CLI_ARGS_${name}`),
]
/** Every field in the log ends with a zero byte, and every call ends with this field. */
const END_OF_CALL = 'fourtwelve:end'

/**
 * Writes a wrapper for each installed program into `folder`, and returns the variables that activate the wrappers.
 * Windows gets no wrappers.
 */
export function installWrappers(folder: string, log: string, env: Environment): Environment {
  const searchPath = env['PATH']
  if (searchPath === undefined || process.platform === 'win32') return {}
  const wrappers = PROGRAMS.flatMap((name) => {
    const program = findProgram(name, searchPath)
    if (program === undefined) return []
    const directory = join(folder, name, 'bin')
    fs.mkdirSync(directory, { recursive: true })
    fs.writeFileSync(join(directory, name), formatWrapper(program, directory, log), { mode: 0o700 })
    linkInstallation(program, join(folder, name))
    return [directory]
  })
  return { PATH: [...wrappers, searchPath].join(delimiter) }
}

/** Links the program's other folders, because scripts find them as in `$(dirname "$(command -v tofu)")/../plugins`. */
function linkInstallation(program: string, prefix: string): void {
  for (const name of INSTALLATION_FOLDERS) {
    const installed = resolve(fs.realpathSync(program), '..', '..', name)
    if (findKind(installed) === 'directory') fs.symlinkSync(installed, join(prefix, name))
  }
}

function formatWrapper(program: string, directory: string, log: string): string {
  // Bash is preferred because dash drops variables such as `TF_VAR_db-name`. With `-p`, Bash does not read `BASH_ENV`.
  return `#!${isExecutable('/bin/bash') ? '/bin/bash -p' : '/bin/sh'}
(
  start=$(pwd -P)
  case $1 in -chdir=*) CDPATH= cd -P -- "\${1#-chdir=}" ;; esac
  [ -n "$TF_WORKSPACE" ] || read -r TF_WORKSPACE <"\${TF_DATA_DIR:-.terraform}/environment"
  printf '%s\\000' "$start" "$TF_WORKSPACE" ${VARIABLES.map((name) => `"$${name}"`).join(' ')} "$@" ${END_OF_CALL}
) 2>/dev/null >>${shellQuote(log)}
# The wrapper removes itself from PATH, because a version manager that searches PATH would call it again.
fourtwelve_entry=${shellQuote(directory + delimiter)}
case $PATH in *"$fourtwelve_entry"*) PATH=\${PATH%%"$fourtwelve_entry"*}\${PATH#*"$fourtwelve_entry"} ;; esac
exec ${shellQuote(program)} "$@"
`
}

/** Parses the log of the wrappers. A call that is still being appended is left out. */
export function parseCallLog(log: string): readonly TerraformCall[] {
  const records = log.split(`\0${END_OF_CALL}\0`).slice(0, -1)
  return records.flatMap((record) => {
    const [directory = '', workspace, ...fields] = record.split('\0')
    const env = { ...Object.fromEntries(VARIABLES.map((name, at) => [name, fields[at]])), TF_WORKSPACE: workspace }
    return findTerraformCall({ words: ['terraform', ...fields.slice(VARIABLES.length)], directory, env }) ?? []
  })
}

const findProgram = (name: string, searchPath: string): string | undefined =>
  searchPath
    .split(delimiter)
    .map((directory) => resolve(directory, name))
    .find(isExecutable)

function isExecutable(path: string): boolean {
  try {
    fs.accessSync(path, fs.constants.X_OK)
    return findKind(path) === 'file'
  } catch {
    return false
  }
}
