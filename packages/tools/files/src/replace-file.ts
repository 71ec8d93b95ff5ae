/** Replaces a file in one step, also through a symbolic link. */

import { tryOr } from '@fourtwelve/text'
import { closeSync, openSync, readlinkSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname, isAbsolute, sep } from 'node:path'
import writeFileAtomic from 'write-file-atomic'

/** The most symbolic links that are followed in one path. Linux has the same limit. */
const LINKS_MAX = 40

/** Returns the path that a write to `path` reaches. Unlike `realpath`, it follows a link to a file that is missing. */
export function followLinks(path: string): string {
  let reached = path
  for (let links = 0; links < LINKS_MAX; links += 1) {
    const target = tryOr(null, () => readlinkSync(reached))
    if (target === null) break
    reached = isAbsolute(target) ? target : `${realpathSync.native(dirname(reached))}${sep}${target}`
  }
  return reached
}

/**
 * Replaces a file atomically, so that a reader never sees half of it, even if this process crashes. `content` is the
 * text, or a function that writes to a file descriptor. Without `mode`, an earlier file keeps its mode. Throws the file
 * system's errors.
 */
export function replaceFile(path: string, content: string | ((file: number) => void), mode?: number): void {
  writeFileAtomic.sync(followLinks(path), '', {
    ...(mode !== undefined && { mode: mode & ~process.umask() }),
    // Node.js writes the text, because the library does not notice when a nearly full disk accepts only a part of it.
    tmpfileCreated(temporary) {
      const file = openSync(temporary, 'r+')
      try {
        if (typeof content === 'string') writeFileSync(file, content)
        else content(file)
      } finally {
        closeSync(file)
      }
    },
  })
}
