/** Replaces the files that other processes may read at any time, such as saved parts and ready files. */

import { writeFileSync } from 'node:fs'
import writeFileAtomic from 'write-file-atomic'

/**
 * Replaces a file atomically, so that a reader never sees half of it, even if this process crashes. Throws the file
 * system's errors.
 */
export function replaceFile(path: string, text: string, mode: number): void {
  writeFileAtomic.sync(path, '', {
    mode: mode & ~process.umask(),
    // Node.js writes the text, because the library does not notice when a nearly full disk accepts only a part of it.
    tmpfileCreated: (file) => writeFileSync(file, text),
  })
}
