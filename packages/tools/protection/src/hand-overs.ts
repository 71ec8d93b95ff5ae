/**
 * Stores hand-overs. If a run of `exec` or `grade` ends while another still uses a file, it hands the file over: the
 * other run restores the user's content later.
 *
 * In the stored list, each absolute path is followed by the id of the file's content. A release with format 3 writes no
 * ids, and reads them as relative paths that match no file.
 */

import { isAbsolute } from 'node:path'
import { identifyContent } from './call-results.ts'
import type { SavedEntry } from './file-snapshot.ts'
import { appendPaths, readPaths, RUN_FILES } from './saved-copies.ts'

interface HandOver {
  readonly path: string
  readonly contentId: string | null
}

export const appendHandOver = (directory: string, path: string, entry: SavedEntry | undefined): boolean =>
  appendPaths(directory, RUN_FILES.handedOver, [path, identifyContent(path, entry)])

export function readHandOvers(directory: string): readonly HandOver[] {
  const items = readPaths(directory, RUN_FILES.handedOver)
  return items.flatMap((path, index) => {
    const next = items[index + 1]
    const hasId = next !== undefined && !isAbsolute(next)
    return isAbsolute(path) ? [{ path, contentId: hasId ? next : null }] : []
  })
}
