/** Creates temporary folders and files for tests, and removes them afterward. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, onTestFinished } from 'vitest'

/** Creates a folder for the current test. A concurrent test must pass the `onTestFinished` of its context. */
export function createFolder(prefix: string, onEnd: (remove: () => void) => void = onTestFinished): string {
  const folder = mkdtempSync(join(tmpdir(), prefix))
  onEnd(() => rmSync(folder, { recursive: true }))
  return folder
}

/** Creates a folder for all tests of a file. Call this function outside of any test. */
export const createSharedFolder = (prefix: string): string => createFolder(prefix, afterAll)

/** Writes a file into a new folder of the current test, and returns its path. */
export function saveFile(name: string, text: string): string {
  const file = join(createFolder('fourtwelve-file-'), name)
  writeFileSync(file, text)
  return file
}
