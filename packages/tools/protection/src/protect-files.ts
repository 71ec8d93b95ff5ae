/**
 * Protects the token file, local Terraform state and the files of Vault Agent while the user's commands run
 * (docs/guides/your-files.md).
 * Invariants:
 * - A file is restored or deleted only with evidence that our commands wrote it, and only while it is not locked.
 * - A file is copied to the disk before any command starts, or else before the first wrapped call that can write it.
 * - A copy that was made at a call replaces only content that our calls of Terraform have left.
 * - A wrapped call whose changes could not be undone does not run.
 * - No content is replaced without a copy and a message, except a token of the temporary cluster between two runs.
 */

import { wasTokenRefused } from '@fourtwelve/test-cluster'
import { UserError } from '@fourtwelve/text'
import { basename, dirname, join } from 'node:path'
import type { AgentCall } from './agent-calls.ts'
import { AgentGuard } from './agent-guard.ts'
import { CallCopier } from './call-copier.ts'
import { CallGuard } from './call-guard.ts'
import { Evidence } from './evidence.ts'
import { isSame, listChanges, readEntry, resolveLinks, type SavedEntry } from './file-snapshot.ts'
import { inheritEnvironment } from './inherited-environment.ts'
import {
  createAgentRefusal,
  createRefusal,
  describeError,
  describeRefusedToken,
  describeShallowSearch,
  reportKilledRun,
  showPath,
  warnOfTemporaryState,
  type Say,
} from './messages.ts'
import { listOtherRuns, type OtherRun } from './other-runs.ts'
import type { ProtectionPlan } from './plan-protection.ts'
import { Replacer } from './replacer.ts'
import { restoreFiles } from './restore-files.ts'
import { appendPaths, readPhase, RUN_FILES, SavedCopies, UPDATED } from './saved-copies.ts'
import { readBackend } from './terraform-backend.ts'
import type { TerraformCall } from './terraform-calls.ts'
import { setEntry, TrackedFiles } from './tracked-files.ts'
import { INHERITED_PATH, type Environment } from './user-commands.ts'
import { listTokenFiles } from './vault-files.ts'
import { Wrappers, type Preparation } from './wrappers.ts'
import { listWritablePaths, listWrittenPaths, predictWorkspaces } from './written-paths.ts'

interface ProtectionOptions {
  readonly env: Environment
  readonly say: Say
}

/**
 * Saves copies of the protected files, and returns the object that restores them. Throws
 * UserError if the files cannot be copied, or if the text of the setup shows a harmful call that no wrapper would see.
 */
export function protectFiles(plan: ProtectionPlan, options: ProtectionOptions): Protection {
  let copies: SavedCopies | undefined
  try {
    copies = new SavedCopies(options.env)
    if (plan.search.levels !== null) options.say(describeShallowSearch(plan.search.levels))
    for (const other of copies.listOtherDirectories())
      if (readPhase(other) === 'killed') reportKilledRun(other, options.say)
    return new Protection(plan, options, copies)
  } catch (error) {
    copies?.close(() => false)
    const isSystemError = error instanceof Error && 'syscall' in error
    if (!isSystemError) throw error
    throw new UserError(`your files cannot be saved: ${describeError(error)}. Set XDG_STATE_HOME to another directory.`)
  }
}

class Protection {
  /** The environment for the user's commands. */
  readonly env: Environment
  /**
   * The environment variables for the commands after the setup, which override those that the setup has set. They put a
   * wrapper around a program that the setup has installed.
   */
  finalVariables: Environment = {}
  /** The file in which the cluster must record the tokens of the user's commands. */
  readonly tokenLog: string
  readonly #plan: ProtectionPlan
  readonly #options: ProtectionOptions
  readonly #copies: SavedCopies
  readonly #tokenFiles: readonly string[]
  readonly #agent: AgentGuard
  readonly #evidence: Evidence
  readonly #files: TrackedFiles
  readonly #replacer: Replacer
  readonly #copier: CallCopier
  readonly #wrappers: Wrappers
  readonly #guard: CallGuard
  /** The error for the first call that was refused. */
  #refusal: UserError | undefined
  /** The content that every run of the main command starts from. */
  #afterSetup = new Map<string, SavedEntry>()

  constructor(plan: ProtectionPlan, options: ProtectionOptions, copies: SavedCopies) {
    const { env } = options
    const { directory } = copies
    this.#plan = plan
    this.#options = options
    this.#copies = copies
    this.#tokenFiles = listTokenFiles(env)
    this.#evidence = new Evidence(directory, this.#tokenFiles)
    this.#copier = new CallCopier(plan.search, copies)
    const listPaths = (): readonly string[] => [
      ...new Set([...this.#copier.listPaths(), ...this.#tokenFiles, ...this.#agent.paths]),
    ]
    this.#files = new TrackedFiles({
      listPaths,
      listOtherRuns: () => this.#listOtherRuns(),
      evidence: this.#evidence,
      saveOriginals: (paths, originals) => copies.saveOriginals(paths, originals),
    })
    this.#agent = new AgentGuard({
      files: this.#files,
      evidence: this.#evidence,
      earlier: plan.possibleAgentFiles,
      isNew: (path) => this.#copier.isNew(path),
      say: options.say,
    })
    this.#files.track(listPaths())
    this.#replacer = new Replacer(this.#files.current, copies)
    this.#guard = new CallGuard(plan.allowsRemoteState)

    this.#wrappers = new Wrappers(join(directory, RUN_FILES.wrappers), {
      terraform: (call) => this.#prepareCall(call),
      agent: (call) => this.#prepareAgent(call),
    })
    this.env = {
      ...inheritEnvironment(env, join(directory, RUN_FILES.tokenHelper)),
      ...this.#wrappers.activate(env['PATH']),
    }
    this.#expect(plan.parsedCalls.setup, {})
    // The files of the main command are copied now, because the setup may overwrite them. Its calls are checked only
    // after the setup, which may write their configuration.
    this.#agent.expect(plan.listAgentCalls('main', {}), () => false)
    this.#expectAgent('setup', {})
    this.tokenLog = join(directory, RUN_FILES.tokens)
    process.on('exit', this.end)
  }

  /**
   * Marks the start of the main command, also if there was no setup. Returns a function that undoes what our commands
   * have done to the protected files since then. `variables` are those that the setup passes to the
   * main command.
   */
  endSetup(variables: Environment = {}): () => void {
    const { current, users, ours } = this.#files
    this.throwIfRefused()
    this.finalVariables = this.#wrappers.activate(variables['PATH'] ?? this.env['PATH'])
    this.#agent.endSetup()
    this.#expectAgent('main', variables)
    this.#examine()
    // What the setup has written is copied now, because a state may be the only record of resources outside Vault, and
    // Agent may delete a file that somebody else has just written.
    const written = [...ours].filter((path) => !this.#listPlainTokenFiles().includes(path))
    this.#replacer.copy(written)
    const states = written.filter((path) => !this.#agent.paths.has(path))
    warnOfTemporaryState(states, this.#files.original, this.#options.say)
    this.#expect(this.#plan.parsedCalls.main, variables)
    const afterSetup = new Map(current)
    this.#afterSetup = afterSetup
    return () => {
      this.throwIfRefused()
      const earlier = new Map(users)
      for (const path of this.#examine())
        if (!ours.has(path)) setEntry(afterSetup, path, current.get(path))
        else if (isSame(afterSetup.get(path), earlier.get(path))) setEntry(afterSetup, path, users.get(path))
      const changed = listChanges(afterSetup, current).filter((path) => ours.has(path))
      for (const [path, reason] of this.#replacer.replace(changed, afterSetup, this.#listPlainTokenFiles()))
        throw new UserError(`${showPath(path)} cannot be reset for the next run: ${reason}`)
      this.#expect(this.#plan.parsedCalls.main, variables)
    }
  }

  /** Throws UserError if a wrapper has refused a call, because the script that made the call may have ignored that. */
  throwIfRefused(): void {
    if (this.#refusal !== undefined) throw this.#refusal
  }

  /**
   * Returns the likely cause of a failed run if the cluster has refused the token in one of the user's token files, and
   * otherwise null. A file with the cluster's own `rootToken` is no cause, because only a trial refuses that token.
   */
  explainRefusedToken(rootToken: string | null): string | null {
    const refused = this.#tokenFiles.find((path) => {
      const entry = this.#files.users.get(path)
      const token = typeof entry === 'object' ? entry.bytes.toString().trim() : ''
      return token !== '' && token !== rootToken && wasTokenRefused(this.tokenLog, token)
    })
    return refused === undefined ? null : describeRefusedToken(refused, this.#options.env)
  }

  /** Restores the user's files, and prints what has happened to them. It also runs when the process exits. */
  readonly end = (): void => {
    if (!process.listeners('exit').includes(this.end)) return
    process.off('exit', this.end)
    this.#wrappers.stop()
    try {
      const run = {
        files: this.#files,
        copies: this.#copies,
        copier: this.#copier,
        replacer: this.#replacer,
        agent: this.#agent,
        listOtherRuns: () => this.#listOtherRuns(),
      }
      const left = restoreFiles(run, this.#options.say)
      this.#copies.close((copy) => left.some((file) => file.copy === copy))
    } catch (error) {
      const message = `error: your files may not be restored: ${describeError(error)}. The copies are in:`
      this.#options.say(message, this.#copies.directory)
      this.#copies.close(() => true)
    }
  }

  /** Lists the token files that no Agent uses. They are replaced only if they hold a token of the test cluster. */
  #listPlainTokenFiles(): readonly string[] {
    return this.#tokenFiles.filter((path) => !this.#agent.paths.has(path))
  }

  #expectAgent(phase: 'setup' | 'main', variables: Environment): void {
    const bypassesWrapper = ({ program, isDirect, env }: AgentCall): boolean => {
      if (process.platform === 'win32' || !isDirect || basename(program) !== program) return true
      const call = { program, env, followsPath: true }
      return env['PATH'] !== INHERITED_PATH && !this.#wrappers.intercepts(call, this.#findSearchPath(variables))
    }
    this.#agent.expect(this.#plan.listAgentCalls(phase, variables), bypassesWrapper)
  }

  #prepareAgent(call: AgentCall): Preparation {
    try {
      for (const [path, entry] of this.#agent.prepare(call)) this.#afterSetup.set(path, entry)
      return { onEnd: null }
    } catch (error) {
      const failure = describeError(error)
      this.#refusal ??= createAgentRefusal(call, failure)
      return { failure }
    }
  }

  #findSearchPath(variables: Environment): string {
    return this.finalVariables['PATH'] ?? variables['PATH'] ?? this.env['PATH'] ?? ''
  }

  #expect(calls: readonly TerraformCall[], variables: Environment): void {
    const searchPath = this.#findSearchPath(variables)
    const isIntercepted = (call: TerraformCall): boolean => this.#wrappers.intercepts(call, searchPath)
    for (const call of predictWorkspaces(calls).filter((each) => !isIntercepted(each))) {
      // A directory without Terraform files was probably parsed wrongly from a command such as `cd "$(pwd)/infra"`.
      const guesses = readBackend(call.directory) === null ? this.#plan.search.configurations : []
      for (const directory of [call.directory, ...guesses]) {
        const objection = this.#guard.findObjection({ ...call, directory }, (path) => this.#files.users.get(path))
        const doubt =
          directory === call.directory ? '' : 'it bypasses the wrapper, and its directory is unknown. For example, '
        if (objection !== null) throw createRefusal(call, `${doubt}${objection}`)
      }
    }
    this.#evidence.expect(calls, isIntercepted)
  }

  /** Decides whether a call that waits in its wrapper may run, and copies what it can write. */
  #prepareCall(reported: TerraformCall): Preparation {
    const [call = reported] = predictWorkspaces([reported])
    const written = listWrittenPaths(call)
    try {
      const objection = this.#guard.findObjection(call, readEntry)
      if (objection !== null) throw new UserError(objection)
      this.#makeFirstCopies(call, written)
      if (call.changesState) this.#copier.copyChanges(written)
      const listeners = [this.#evidence.watchCall(call, written), this.#guard.watch(call, readEntry)].filter(
        (each) => each !== null,
      )
      this.#evidence.report(written)
      return { onEnd: listeners.length === 0 ? null : () => listeners.forEach((listener) => listener()) }
    } catch (error) {
      const failure = describeError(error)
      // A call that changes no state still runs.
      if (call.changesState) this.#refusal ??= createRefusal(call, failure)
      else this.#evidence.report(written)
      return { failure }
    }
  }

  /** Throws UserError if the call would change a file whose first copy could be a test's fixture. */
  #makeFirstCopies(call: TerraformCall, written: readonly string[]): void {
    const { results } = this.#evidence
    const { original, users, ours, current } = this.#files
    const known = new Set(this.#copier.listPaths().map(resolveLinks))
    const isDoubtful = (path: string): boolean =>
      ![original, users, ours].some((files) => files.has(path)) &&
      (known.has(resolveLinks(path)) ? this.#evidence.isReplaced(path, readEntry(path)) : results.wasTouched(path)) &&
      !this.#copier.isNew(dirname(path)) &&
      !this.#listOtherRuns().some((run) => run.uses(path, readEntry(path)))
    const doubtful = call.changesState ? written.find(isDoubtful) : undefined
    if (doubtful !== undefined)
      throw new UserError(
        `${showPath(doubtful)} was written or moved during this run, before fourtwelve had a copy of it. Start fourtwelve in a directory above that file, or work in a new directory.`,
      )
    const paths = listWritablePaths(call).filter((path) => !isDoubtful(path))
    for (const path of this.#copier.addPaths(paths, this.#files)) {
      results.addLateCopy(path)
      setEntry(this.#afterSetup, path, current.get(path))
    }
  }

  /** Examines the files, and copies those that the user has changed, because our next command may overwrite them. */
  #examine(): readonly string[] {
    for (const path of this.#copier.releaseTemporary(this.#files)) this.#afterSetup.delete(path)
    const updated = this.#files.examine()
    this.#copies.write(UPDATED, this.#files.users, updated)
    appendPaths(this.#copies.directory, RUN_FILES.updated, updated)
    return updated
  }

  #listOtherRuns(): readonly OtherRun[] {
    return listOtherRuns(this.#copies, this.#tokenFiles)
  }
}
