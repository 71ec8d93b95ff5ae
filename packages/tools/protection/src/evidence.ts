/**
 * Collects the evidence that a run's commands have written a file: their calls of Terraform, and their tokens. The
 * evidence is kept in the run's directory, so that overlapping runs can read it.
 */

import { isInTokenLog } from '@fourtwelve/test-cluster'
import { join } from 'node:path'
import { resolveLinks, type SavedEntry } from './file-snapshot.ts'
import { appendPaths, readPaths, readRunFile, RUN_FILES } from './saved-copies.ts'
import { removeBackupSuffix } from './state-files.ts'
import type { TerraformCall } from './terraform-calls.ts'
import { parseCallLog } from './terraform-wrapper.ts'
import { listWrittenPaths, predictWorkspaces } from './written-paths.ts'

/** Returns whether there is evidence that a run's commands wrote `path`, which now has the content `entry`. */
export type HasWritten = (path: string, entry: SavedEntry | undefined) => boolean

export class Evidence {
  readonly #directory: string
  readonly #tokenFiles: readonly string[]
  #expectedCalls: readonly TerraformCall[] = []
  #takenCalls = 0
  #takenHandOvers = 0

  constructor(directory: string, tokenFiles: readonly string[]) {
    this.#directory = directory
    this.#tokenFiles = tokenFiles
  }

  /** Sets the calls that are known from the text of the commands that run next. */
  expect(calls: readonly TerraformCall[]): void {
    this.#expectedCalls = predictWorkspaces(calls)
    appendPaths(this.#directory, RUN_FILES.expected, this.#expectedCalls.flatMap(listWrittenPaths))
  }

  /**
   * Returns the evidence from all tokens, from the expected calls, and from the calls and hand-overs since the last
   * `takeNew`.
   */
  takeNew(): HasWritten {
    const calls = this.#readCalls().slice(this.#takenCalls)
    const handedOver = readPaths(this.#directory, RUN_FILES.handedOver).slice(this.#takenHandOvers)
    this.#takenCalls += calls.length
    this.#takenHandOvers += handedOver.length
    return this.#combine([...this.#expectedCalls, ...calls], handedOver.map(resolveLinks))
  }

  /** Returns the evidence from all tokens and calls since the start of the run. The run may be another process's. */
  readAll(): HasWritten {
    return this.#combine(this.#readCalls(), readPaths(this.#directory, RUN_FILES.expected))
  }

  #readCalls(): readonly TerraformCall[] {
    return parseCallLog(readRunFile(this.#directory, RUN_FILES.calls))
  }

  #combine(calls: readonly TerraformCall[], paths: readonly string[]): HasWritten {
    const written = new Set([...paths, ...calls.flatMap(listWrittenPaths)])
    const tokenLog = join(this.#directory, RUN_FILES.tokens)
    return (path, entry) =>
      this.#tokenFiles.includes(path)
        ? typeof entry === 'object' && isInTokenLog(tokenLog, entry.bytes.toString().trim())
        : [path, removeBackupSuffix(path)].some((each) => written.has(resolveLinks(each)))
  }
}
