/**
 * Collects the evidence that a run's commands have written a file: their calls of Terraform or Agent, and their
 * tokens. The evidence is kept in the run's directory, so that overlapping runs can read it.
 */

import { readTokenLog } from '@fourtwelve/test-cluster'
import { join } from 'node:path'
import { CallResults, identifyContent } from './call-results.ts'
import { resolveLinks, type SavedEntry } from './file-snapshot.ts'
import { readHandOvers } from './hand-overs.ts'
import { appendPaths, readPaths, readRunFile, RUN_FILES } from './saved-copies.ts'
import { listWithBackups, removeBackupSuffix } from './state-files.ts'
import type { TerraformCall } from './terraform-calls.ts'
import { parseReports, toTerraformCall } from './wrapper-script.ts'
import { listWritablePaths, listWrittenPaths, locateBackendRecord, predictWorkspaces } from './written-paths.ts'

/** Returns whether there is evidence that a run's commands wrote `path`, which now has the content `entry`. */
export type HasWritten = (path: string, entry: SavedEntry | undefined) => boolean

type IsIntercepted = (call: TerraformCall) => boolean

export class Evidence {
  readonly results: CallResults = new CallResults()
  readonly #directory: string
  readonly #tokenFiles: readonly string[]
  #expectedCalls: readonly TerraformCall[] = []
  #isIntercepted: IsIntercepted = () => false
  #reportedPaths = new Set<string>()
  readonly #agentFiles = new Set<string>()
  #takenHandOvers = 0

  constructor(directory: string, tokenFiles: readonly string[]) {
    this.#directory = directory
    this.#tokenFiles = tokenFiles
  }

  /**
   * Sets the calls that are known from the text of the commands that run next. A call that a wrapper intercepts is no
   * evidence, because the wrapper reports whether it really happens.
   */
  expect(calls: readonly TerraformCall[], isIntercepted: IsIntercepted): void {
    this.#expectedCalls = predictWorkspaces(calls)
    this.#isIntercepted = isIntercepted
    this.#publish(this.#listExpectedPaths())
  }

  /** Adds the paths that a Terraform call can write, according to its wrapper. */
  report(paths: readonly string[]): void {
    for (const path of paths) this.#reportedPaths.add(path)
    this.#publish(paths)
  }

  /** Returns the function to run when the call has ended, or null if the call's result does not matter. */
  watchCall(call: TerraformCall, written: readonly string[]): (() => void) | null {
    const { results } = this
    const hasLateCopy = written.flatMap(listWithBackups).some((path) => results.hasLateCopy(path))
    if (call.words[0] !== 'init') return hasLateCopy ? results.watch(written) : null
    const finish = results.watch(listWritablePaths(call))
    return () => {
      const changed = finish()
      // An `init` that has changed the backend may have emptied the states that the new backend already has.
      if (changed.includes(locateBackendRecord(call))) this.report(changed)
    }
  }

  /**
   * Reports the files of a Vault Agent or Proxy. They count as written by this run until it ends, as Agent may run that
   * long.
   */
  reportAgentFiles(paths: readonly string[]): void {
    for (const path of paths) this.#agentFiles.add(path)
    this.#publish(paths)
  }

  /**
   * Returns the evidence from all tokens, from the expected calls, and from the calls and hand-overs since the last
   * `takeNew`.
   */
  takeNew(): HasWritten {
    const isReported = this.#combine([...this.#reportedPaths])
    const handOvers = readHandOvers(this.#directory).slice(this.#takenHandOvers)
    this.#reportedPaths = new Set()
    this.#takenHandOvers += handOvers.length
    const pathsWithoutId = handOvers.filter(({ contentId }) => contentId === null).map(({ path }) => path)
    const isAssumed = this.#combine([...this.#listExpectedPaths(), ...pathsWithoutId])
    const isPathHandedOver = this.#combine(handOvers.map(({ path }) => path))
    return (path, entry) =>
      this.#agentFiles.has(path) ||
      isAssumed(path, entry) ||
      (isReported(path, entry) && !this.isReplaced(path, entry)) ||
      (isPathHandedOver(path, entry) && (entry === undefined || this.#isContentHandedOver(path, entry)))
  }

  /**
   * Returns whether somebody else has replaced a file that was first copied at a call of Terraform. Content that our
   * calls have written, or that another run has handed over, does not count.
   */
  isReplaced(path: string, entry: SavedEntry | undefined): boolean {
    return this.results.isReplaced(path, entry) && !this.#isContentHandedOver(path, entry)
  }

  /** Returns whether an overlapping run left exactly this content in the file, and asked this run to undo that. */
  #isContentHandedOver(path: string, entry: SavedEntry | undefined): boolean {
    const id = identifyContent(path, entry)
    return readHandOvers(this.#directory).some(({ contentId }) => contentId === id)
  }

  /** Returns the evidence from all tokens and calls since the start of the run. The run may be another process's. */
  readAll(): HasWritten {
    const logged = parseReports(readRunFile(this.#directory, RUN_FILES.calls))
      .flatMap((report) => toTerraformCall(report) ?? [])
      .flatMap((call) => listWrittenPaths({ ...call, hasRun: true }))
    return this.#combine([...logged, ...readPaths(this.#directory, RUN_FILES.expected)])
  }

  #listExpectedPaths(): readonly string[] {
    return this.#expectedCalls.filter((call) => !this.#isIntercepted(call)).flatMap(listWrittenPaths)
  }

  #publish(paths: readonly string[]): void {
    appendPaths(this.#directory, RUN_FILES.expected, paths.map(resolveLinks))
  }

  #combine(paths: readonly string[]): HasWritten {
    const written = new Set(paths.map(resolveLinks))
    const tokenLog = join(this.#directory, RUN_FILES.tokens)
    return (path, entry) =>
      this.#tokenFiles.includes(path)
        ? typeof entry === 'object' && readTokenLog(tokenLog)(entry.bytes.toString().trim())
        : [path, removeBackupSuffix(path)].some((each) => written.has(resolveLinks(each)))
  }
}
