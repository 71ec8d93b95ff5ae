/** Puts the wrappers of `wrapper-script.ts` at the front of `PATH`, and answers the calls that they report. */

import { showControlCharacters } from '@fourtwelve/text'
import * as fs from 'node:fs'
import { delimiter, isAbsolute, join, resolve } from 'node:path'
import type { AgentCall } from './agent-calls.ts'
import { listNames } from './file-snapshot.ts'
import { describeError } from './messages.ts'
import { readRunFile } from './saved-copies.ts'
import type { TerraformCall } from './terraform-calls.ts'
import { loadHclParser } from './terraform-files.ts'
import { findKind, INHERITED_PATH, isExecutable, type Environment, type ProgramCall } from './user-commands.ts'
import {
  COPIED,
  ENDED,
  formatTerraformWrapper,
  formatVaultWrapper,
  parseReports,
  REPORT_END,
  toAgentCall,
  toTerraformCall,
} from './wrapper-script.ts'

/** Why a call must not change state, or else the function to run after the call, if there is one. */
export type Preparation = { readonly failure: string } | { readonly onEnd: (() => void) | null }

/** Has a function for each kind of wrapped program, which copies the files that a call of that program can write. */
interface Preparers {
  readonly terraform: (call: TerraformCall) => Preparation
  readonly agent: (call: AgentCall) => Preparation
}

const TERRAFORM_PROGRAMS = ['terraform', 'tofu']
const PROGRAMS = [...TERRAFORM_PROGRAMS, 'vault', 'bao']
const INSTALLATION_FOLDERS = ['etc', 'lib', 'libexec', 'plugins', 'share']
/** The requests are polled, because `fs.watch` misses changes on some file systems. */
const POLL_INTERVAL_MS = 20

export class Wrappers {
  readonly #folder: string
  readonly #requests: string
  readonly #answers: string
  readonly #prepare: Preparers
  /** Maps the process ID of a wrapper to the function to run when its call has ended. */
  readonly #endListeners = new Map<number, () => void>()
  #timer: NodeJS.Timeout | undefined

  constructor(folder: string, prepare: Preparers) {
    this.#folder = folder
    this.#requests = join(folder, 'requests')
    this.#answers = join(folder, 'answers')
    this.#prepare = prepare
  }

  /**
   * Returns the variables that put a wrapper in front of each program on `searchPath`. A missing program gets no
   * wrapper, because a script would then take it for installed. Windows gets no wrappers.
   */
  activate(searchPath: string | undefined): Environment {
    if (searchPath === undefined || process.platform === 'win32') return {}
    const directories = PROGRAMS.flatMap((name) => this.#install(name, searchPath) ?? [])
    if (directories.length === 0) return {}
    this.#timer ??= setInterval(() => this.#answerRequests(), POLL_INTERVAL_MS).unref()
    return { PATH: [...directories, searchPath].join(delimiter) }
  }

  /**
   * Returns whether a call from the text of a command is sure to reach a wrapper if it runs. `searchPath` is the `PATH`
   * that the command starts with.
   */
  intercepts(
    { program, followsPath, env }: Pick<TerraformCall, 'program' | 'followsPath' | 'env'>,
    searchPath: string,
  ): boolean {
    const own = this.#locate(program)
    if (!followsPath || !PROGRAMS.includes(program) || !isExecutable(join(own, program))) return false
    const entries = (env['PATH'] ?? '').replaceAll(INHERITED_PATH, () => searchPath).split(delimiter)
    // The text of a command does not show reliably what it adds to `PATH`, as in `PATH=$(pwd)/bin:$PATH`. So only the
    // entries in front of the wrapper that are existing directories without the program are harmless.
    const mayHaveProgram = (entry: string): boolean =>
      !isAbsolute(entry) || findKind(entry) !== 'directory' || isExecutable(join(entry, program))
    return entries.find(mayHaveProgram) === own
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #locate(name: string): string {
    return join(this.#folder, name, 'bin')
  }

  /** Writes one wrapper and returns its directory, or returns null if the program is missing or already wrapped. */
  #install(name: string, searchPath: string): string | null {
    const program = findProgram(name, searchPath)
    const directory = this.#locate(name)
    const wrapper = join(directory, name)
    if (program === undefined || program === wrapper) return null
    if (fs.existsSync(wrapper)) return directory
    for (const each of [directory, this.#requests, this.#answers]) fs.mkdirSync(each, { recursive: true, mode: 0o700 })
    const format = TERRAFORM_PROGRAMS.includes(name) ? formatTerraformWrapper : formatVaultWrapper
    const script = format({
      name,
      directory,
      program,
      // Bash is preferred because dash drops variables such as `TF_VAR_db-name`. With `-p`, Bash ignores `BASH_ENV`.
      shell: isExecutable('/bin/bash') ? '/bin/bash -p' : '/bin/sh',
      sleep: findProgram('sleep', `/bin:/usr/bin:${searchPath}`) ?? 'sleep',
      requests: this.#requests,
      answers: this.#answers,
    })
    fs.writeFileSync(wrapper, script, { mode: 0o700 })
    linkInstallation(program, join(this.#folder, name))
    return directory
  }

  #answer(id: string, prepare: () => Preparation): string {
    const pid = Number.parseInt(id, 10)
    if (id.includes(ENDED)) {
      this.#endListeners.get(pid)?.()
      this.#endListeners.delete(pid)
      return COPIED
    }
    const preparation = prepare()
    if ('failure' in preparation) return preparation.failure
    if (preparation.onEnd === null) return COPIED
    this.#endListeners.set(pid, preparation.onEnd)
    return REPORT_END
  }

  /** Returns the function that prepares a reported call, once everything that the function needs has been loaded. */
  async #choosePreparer(report: ProgramCall): Promise<() => Preparation> {
    const [agentCall, call] = [toAgentCall(report), toTerraformCall(report)]
    if (agentCall !== null) return () => this.#prepare.agent(agentCall)
    if (call === null) return () => ({ failure: 'fourtwelve does not understand this call' })
    return loadHclParser().then(
      () => () => this.#prepare.terraform(call),
      (error: unknown) => () => ({ failure: `the parser for HCL cannot be loaded: ${describeError(error)}` }),
    )
  }

  #answerRequests(): void {
    for (const id of listNames(this.#requests)) {
      const [report] = parseReports(readRunFile(this.#requests, id))
      if (report !== undefined) void this.#answerRequest(id, report)
    }
  }

  async #answerRequest(id: string, report: ProgramCall): Promise<void> {
    try {
      fs.rmSync(join(this.#requests, id))
      const prepare = await this.#choosePreparer(report)
      if (this.#timer === undefined) return
      fs.writeFileSync(join(this.#answers, id), `${showControlCharacters(this.#answer(id, prepare))}\n`)
    } catch {
      // A wrapper that gets no answer, as on a full disk, refuses the call at its time limit.
    }
  }
}

/** Links the program's other folders, because scripts find them as in `$(dirname "$(command -v tofu)")/../plugins`. */
function linkInstallation(program: string, prefix: string): void {
  for (const name of INSTALLATION_FOLDERS) {
    const installed = resolve(fs.realpathSync(program), '..', '..', name)
    if (findKind(installed) === 'directory') fs.symlinkSync(installed, join(prefix, name))
  }
}

const findProgram = (name: string, searchPath: string): string | undefined =>
  searchPath
    .split(delimiter)
    .map((directory) => resolve(directory, name))
    .find(isExecutable)
