/**
 * Runs the command of `--setup`, and reads the variables that it leaves for the program (docs/guides/grade.md#setup).
 */

import { readTextFile } from '@fourtwelve/files'
import { UserError } from '@fourtwelve/text'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { startShell } from './client-process.ts'
import { createPrivateDirectory } from './watchdog.ts'

export interface Setup {
  readonly variables: Readonly<Record<string, string>>
  /** Stops the processes that the setup command has left running, such as a server that the program needs. */
  stop(): Promise<unknown>
}

export const IDLE_SETUP_WARNING: string =
  'warning: --setup sent no request to VAULT_ADDR. If it has an address of its own, as a provider block of Terraform can, it has changed that server instead.'

const SETUP_MINUTES_MAX = 30
/** The maximum size of an environment variable. Linux refuses to start a program if a variable exceeds 128 KiB. */
const VARIABLE_BYTES_MAX = 131_000
const NOT_FOUND_CODES: ReadonlySet<number> = new Set([126, 127])

/**
 * Runs the setup command, and returns the variables that it wrote to $FOURTWELVE_ENV, or null if it was interrupted.
 * Throws UserError if the command fails, or writes a line that cannot be parsed.
 */
export async function runSetup(
  command: string,
  env: NodeJS.ProcessEnv,
  interrupted: Promise<unknown>,
): Promise<Setup | null> {
  const [folder, remove] = createPrivateDirectory('fourtwelve-setup-')
  const file = join(folder, 'env')
  writeFileSync(file, '', { mode: 0o600 })
  const shell = startShell(command, { ...env, FOURTWELVE_ENV: file })
  let setup: Setup | null = null
  try {
    const overdue = sleep(SETUP_MINUTES_MAX * 60_000, 'overdue' as const, { ref: false })
    const code = await Promise.race([shell.exited, overdue, interrupted.then(() => null)])
    if (code === null) return null
    if (code !== 0) throw new UserError(describeFailure(code, await shell.stop()))
    const read = readTextFile(file)
    if ('error' in read) throw new UserError(`--setup: $FOURTWELVE_ENV cannot be read: ${read.error}`)
    setup = { variables: parseVariables(read.text), stop: () => shell.stop() }
    return setup
  } finally {
    if (setup === null) await shell.stop()
    remove()
  }
}

function describeFailure(code: number | 'overdue', output: string): string {
  const ending = code === 'overdue' ? `was still running after ${SETUP_MINUTES_MAX} minutes` : `exited with ${code}`
  const hint = code !== 'overdue' && NOT_FOUND_CODES.has(code) ? ` It is a shell command, such as 'sh setup.sh'.` : ''
  return `--setup ${ending}.${hint}${output === '' ? '' : ` Its output ended with:\n${output}`}`
}

/**
 * Removes the spaces and quotes around a value. `terraform output` and `jq` print strings in quotes, and `echo` on
 * Windows appends a space.
 */
const unquote = (value: string): string => value.trim().replace(/^(["'])((?:(?!\1).)*)\1$/s, '$2')

/**
 * Parses the contents of $FOURTWELVE_ENV into variables. An error gives the number of a bad line but not its text,
 * because the line may contain a secret.
 */
export function parseVariables(text: string): Readonly<Record<string, string>> {
  const lines = text.split(/\r\n?|\n/)
  const variables = new Map<string, string>()
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? ''
    if (/^\s*(?:#|$)/.test(line)) continue
    const where = `--setup: line ${at + 1} of $FOURTWELVE_ENV`
    const [, name, sign, rest = ''] = /^\s*(?:export\s+)?([A-Za-z_][\w.-]*)(=|<<)(.*)$/s.exec(line) ?? []
    if (name === undefined)
      throw new UserError(`${where} is not NAME=value. Put a value of several lines between NAME<<END and END.`)
    const last = sign === '=' ? at : lines.indexOf(rest, at + 1)
    if (last === -1) throw new UserError(`${where} begins ${name}, but no later line repeats the word after <<.`)
    const value = sign === '=' ? unquote(rest) : lines.slice(at + 1, last).join('\n')
    if (value.includes('\0') || Buffer.byteLength(name + value) > VARIABLE_BYTES_MAX)
      throw new UserError(`${where}: ${name} is binary or too long for a variable. Pass it in a file.`)
    variables.set(name, value)
    at = last
  }
  return Object.fromEntries(variables)
}
