/**
 * Caches the result of each step that builds the HTML pages, and reuses it as long as the step's input files are
 * unchanged.
 */

import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import writeFileAtomic from 'write-file-atomic'

export const PAGE_FOLDER: string = fileURLToPath(new URL('../..', import.meta.url))

export interface BuildStep<Result> {
  readonly result: Result
  /** The files and folders that the result depends on, relative to the folder of the page's package. */
  readonly inputs: readonly string[]
  /** The files that the step writes. The step runs again if one of them is deleted or changed. */
  readonly outputs?: readonly string[]
}

interface StoredBuildStep<Result> extends BuildStep<Result> {
  readonly digest: string
}

const locateStep = (name: string, root: string): string => join(root, 'dist/steps', `${name}.json`)

/** Hashes the content of each file, and the names in each folder. Returns null if one of them is missing. */
function hashFiles({ inputs, outputs = [] }: BuildStep<unknown>, root: string): string | null {
  const hash = createHash('sha1')
  for (const file of [...inputs, ...outputs]) {
    const path = resolve(root, file)
    const status = statSync(path, { throwIfNoEntry: false })
    if (status === undefined) return null
    hash.update(status.isDirectory() ? readdirSync(path).toSorted().join('/') : readFileSync(path)).update('\0')
  }
  return hash.digest('hex')
}

/** Returns the cached result of a build step, or null if the step must run again. */
export function findStep<Result>(name: string, root: string = PAGE_FOLDER): BuildStep<Result> | null {
  try {
    const stored = JSON.parse(readFileSync(locateStep(name, root), 'utf8')) as StoredBuildStep<Result>
    return hashFiles(stored, root) === stored.digest ? stored : null
  } catch {
    return null
  }
}

export async function runStep<Result>(
  name: string,
  run: () => Promise<BuildStep<Result>>,
  root: string = PAGE_FOLDER,
): Promise<BuildStep<Result>> {
  const stored = findStep<Result>(name, root)
  if (stored !== null) return stored
  const began = Date.now()
  const step = await run()
  const digest = hashFiles(step, root)
  // Do not cache the result if an input changed while the step ran, because the step may have read the old content.
  if (digest !== null && !step.inputs.some((input) => hasChangedSince(began, resolve(root, input))))
    writeWhole(locateStep(name, root), JSON.stringify({ ...step, digest }))
  return step
}

function hasChangedSince(time: number, path: string): boolean {
  const status = statSync(path, { throwIfNoEntry: false })
  return status === undefined || Math.floor(status.ctimeMs) > time
}

/** Writes a file atomically, because other processes may read or write the file at the same time. */
export function writeWhole(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileAtomic.sync(path, text)
}
