/** Protects the files of Vault Agent and Proxy, and refuses a call whose files cannot be known before it runs. */

import { UserError } from '@fourtwelve/text'
import { statSync } from 'node:fs'
import type { AgentCall } from './agent-calls.ts'
import { readAgentConfiguration, type AgentConfiguration } from './agent-configuration.ts'
import type { Evidence } from './evidence.ts'
import type { FileSnapshot } from './file-snapshot.ts'
import { createAgentRefusal, describeAgentCommand, describeLateCopy, type Say } from './messages.ts'
import type { TrackedFiles } from './tracked-files.ts'
import { findKind } from './user-commands.ts'

interface Sources {
  readonly files: TrackedFiles
  readonly evidence: Evidence
  /** The content from before the setup of the files that a script's Agent may use. */
  readonly earlier: FileSnapshot
  /** Returns whether a file was created during this run. */
  readonly isNew: (path: string) => boolean
  readonly say: Say
}

export class AgentGuard {
  /** The protected files. Each existed before this run, or when the setup ended. */
  readonly paths: Set<string> = new Set()
  /** The protected files that the setup has created. They are reset between runs, but not restored at the end. */
  readonly ofSetup: Set<string> = new Set()
  readonly #sources: Sources
  /** The configurations whose commands the user has been warned of. */
  readonly #announced = new Set<string>()
  readonly #startMs = Date.now()
  #setupEndMs = -Infinity

  constructor(sources: Sources) {
    this.#sources = sources
  }

  endSetup(): void {
    this.#setupEndMs = Date.now()
  }

  /**
   * Protects the files of calls that the text of a command shows. Throws UserError for a call that must not run, unless
   * it is going to reach a wrapper, which sees whether the call really happens.
   */
  expect(calls: readonly AgentCall[], bypassesWrapper: (call: AgentCall) => boolean): void {
    for (const call of calls) {
      const configuration = readAgentConfiguration(call)
      if (bypassesWrapper(call)) {
        // Behind a launcher such as `docker`, a file that is missing here may exist for Agent.
        const counts = { computed: true, unreadable: call.isVault, missing: call.isVault && call.isDirect }
        const obstacle = configuration.obstacles.find(({ kind }) => counts[kind])
        if (obstacle !== undefined) throw createAgentRefusal(call, obstacle.text)
        this.#announceCommands(configuration)
      }
      this.#protect(configuration.paths)
    }
  }

  /**
   * Protects the files of a call that waits in its wrapper, and returns those that were not tracked before, with the
   * content that later runs must start with. Throws UserError if the call must not run.
   */
  prepare(call: AgentCall): FileSnapshot {
    const configuration = readAgentConfiguration(call)
    // A file that is still missing now is missing for Agent too.
    const obstacle = configuration.obstacles.find(({ kind }) => kind !== 'missing')
    if (obstacle !== undefined) throw new UserError(obstacle.text)
    const { current, users } = this.#sources.files
    const added = this.#protect(configuration.paths)
    this.#announceCommands(configuration)
    return new Map(
      added.flatMap((path) => {
        const entry = (this.#isAsSetupLeftIt(path) ? current : users).get(path)
        return entry === undefined ? [] : [[path, entry]]
      }),
    )
  }

  /** Copies those of the paths that need protection, and returns the ones that were not tracked before. */
  #protect(paths: readonly string[]): readonly string[] {
    const { files, evidence, earlier, isNew, say } = this.#sources
    const isOld = (path: string): boolean =>
      files.original.has(path) || earlier.has(path) || (findKind(path) === 'file' && !isNew(path))
    const unprotected = paths.filter((path) => !this.paths.has(path))
    const ofSetup = unprotected.filter((path) => !isOld(path) && this.#isAsSetupLeftIt(path))
    const chosen = [...unprotected.filter(isOld), ...ofSetup]
    if (chosen.length === 0) return []
    const added = chosen.filter((path) => !files.original.has(path))
    const isOverwritten = (path: string): boolean =>
      !earlier.has(path) && !ofSetup.includes(path) && Math.floor(statSync(path).mtimeMs) > this.#startMs
    const overwritten = added.filter(isOverwritten)
    if (overwritten.length > 0) say(describeLateCopy(overwritten))
    files.track(added, earlier)
    for (const path of chosen) this.paths.add(path)
    for (const path of ofSetup) this.ofSetup.add(path)
    evidence.reportAgentFiles(chosen)
    return added
  }

  #isAsSetupLeftIt(path: string): boolean {
    return findKind(path) === 'file' && Math.floor(statSync(path).ctimeMs) <= this.#setupEndMs
  }

  #announceCommands({ withCommands }: AgentConfiguration): void {
    for (const file of withCommands) {
      if (!this.#announced.has(file)) this.#sources.say(describeAgentCommand(file))
      this.#announced.add(file)
    }
  }
}
