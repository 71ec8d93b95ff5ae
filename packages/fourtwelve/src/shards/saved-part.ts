/** The file of `--save`: the result so far, from which the same command continues. */

import { createDir, readTextFile, replaceFile } from '@fourtwelve/files'
import { systemError, tryOr, UserError } from '@fourtwelve/text'
import { statSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Io } from '../terminal/io.ts'
import { listDigests, parsePart, type Part, type PartFormat } from './part.ts'

export interface SavedPart<P extends Part> {
  /** The part that an earlier run saved, or null. */
  readonly earlier: P | null
  /** Writes the file, at most once in WRITE_INTERVAL_MS. */
  update(part: () => P): void
  finish(part: P): void
}

/** The shortest time between two writes by `update`. A crash loses the results since the last write. */
const WRITE_INTERVAL_MS = 1_000

/** Opens the file of `--save`, or saves nothing without a path. Throws UserError if the file holds another result. */
export function openSavedPart<P extends Part>(
  path: string | undefined,
  { results }: Io,
  head: Part,
  format: PartFormat<P>,
  isSameInOlderFormat: (earlier: P) => boolean = () => false,
): SavedPart<P> {
  if (path === undefined) return { earlier: null, update: () => undefined, finish: () => undefined }
  const problem = createDir(dirname(path), 0o777)
  if (problem !== null) throw new UserError(`--save ${path}: ${dirname(path)} ${problem}`)
  const isEmpty = tryOr(0, () => statSync(path).size) === 0
  const earlier = isEmpty ? null : readEarlier(path, head, format, isSameInOlderFormat)
  let written = Number.NEGATIVE_INFINITY
  const write = (part: P): void => {
    results.attempt(path, () => {
      try {
        replaceFile(path, `${JSON.stringify(part)}\n`, 0o644)
      } catch (error) {
        throw new UserError(`--save ${path} cannot be written: ${systemError(error)}`)
      }
    })
  }
  return {
    earlier,
    update(part) {
      const now = performance.now()
      if (now - written < WRITE_INTERVAL_MS) return
      written = now
      write(part())
    },
    finish: write,
  }
}

function readEarlier<P extends Part>(
  path: string,
  head: Part,
  format: PartFormat<P>,
  isSameInOlderFormat: (earlier: P) => boolean,
): P {
  const read = readTextFile(path)
  if ('error' in read) throw new UserError(`--save ${path} cannot be read: ${read.error}`)
  const earlier = parsePart({ path, text: read.text }, format)
  const commands = format.listCommands?.(earlier) ?? [earlier.command]
  if (commands.includes(head.command) && isSameShard(earlier, head)) {
    if (format.ignoresDigest ?? (listDigests(head).includes(earlier.digest) || isSameInOlderFormat(earlier)))
      return earlier
    throw new UserError(
      `--save ${path} has another result, because the scenario has changed since it was saved: restore the scenario to continue, or name another file to start again`,
    )
  }
  const { command, shard } = earlier
  const part = shard === null ? '' : ` --shard ${shard.place}/${shard.of}`
  throw new UserError(
    `--save ${path} has another result: name another file, or delete it. It is from: ${command}${part}`,
  )
}

const isSameShard = ({ shard: a }: Part, { shard: b }: Part): boolean => a?.place === b?.place && a?.of === b?.of
