/**
 * Stores the mode, the owner, the time and the symbolic link of each copied file. The copy itself has only the bytes,
 * because nobody but the user may read it. Formats 1 to 4 have no such records.
 */

import { isJsonObject } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import type { SavedFile } from './file-snapshot.ts'

export type Metadata = Omit<SavedFile, 'bytes'>

/** Formats one line of JSON. The mode is octal, so that the user can pass it to `chmod`. */
export const formatMetadata = (folder: string, path: string, { mode, uid, gid, modified, link }: Metadata): string =>
  `${JSON.stringify({ folder, path, mode: mode.toString(8), uid, gid, modified, link })}\n`

/** Finds the newest record for the copy of `path` in `folder`. */
export function findMetadata(lines: string, folder: string, path: string): Metadata | null {
  for (const line of lines.split('\n').toReversed()) {
    const record = tryJson(line)
    if (record === undefined || !isJsonObject(record) || record['folder'] !== folder || record['path'] !== path)
      continue
    const { mode, uid, gid, modified, link } = record
    if (typeof mode !== 'string' || typeof uid !== 'number' || typeof gid !== 'number') continue
    if (typeof modified !== 'string' || (typeof link !== 'string' && link !== null)) continue
    return { mode: Number.parseInt(mode, 8), uid, gid, modified: new Date(modified), link }
  }
  return null
}
