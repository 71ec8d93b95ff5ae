/** Names the files of `run` in its output. Files that have the same name are shown with their paths. */

import { truncate } from '@fourtwelve/text'
import { basename, extname } from 'node:path'
import type { LoadedFile } from './load-file.ts'

const LABEL_MAX = 24

function shortenPath(file: string): string {
  const name = basename(file, extname(file))
  return /^\d+(?=-)/.exec(name)?.[0] ?? truncate(name, LABEL_MAX)
}

const getName = (one: LoadedFile): string => ('scenario' in one ? one.scenario.name : one.file)

/**
 * Returns a short label for each file, such as `01` for `01-fresh-token.yaml`. All labels are padded to the same width.
 */
export function listLabels(files: readonly string[]): readonly string[] {
  const short = files.map(shortenPath)
  const labels = files.map((file, at) =>
    short.some((label, other) => label === short[at] && files[other] !== file) ? file : shortenPath(file),
  )
  const width = Math.max(0, ...labels.map(({ length }) => length))
  return labels.map((label) => label.padEnd(width))
}

/** Returns the heading of a file's own report, which is the name of its scenario. */
export const findHeading = (one: LoadedFile, all: readonly LoadedFile[]): string =>
  all.some((other) => getName(other) === getName(one) && other.file !== one.file)
    ? `${getName(one)} (${one.file})`
    : getName(one)
