/** Keeps a live run within this process's limit on open files, and detects when the run has reached that limit. */

import { readFilesMax } from '@fourtwelve/live/open-files'
import { closeSync, openSync } from 'node:fs'
import { devNull } from 'node:os'

/** The process and each node's thread need up to this many files besides the connections of the clients. */
const RESERVED_FILES = { process: 64, node: 16 }
/** A process that cannot open this many further files counts as being at its limit. */
const SPARE_FILES_MIN = 16

export const OPEN_FILES_WARNING =
  'This machine could not keep up, because the run needs more open files than `ulimit -Hn` allows. Raise that limit.'

/** Returns how many connections fit beside the nodes. Both ends of a connection are open files of this process. */
export function countAffordableConnections(nodes: number): number {
  return Math.max(1, Math.floor((readFilesMax() - RESERVED_FILES.process - nodes * RESERVED_FILES.node) / 2))
}

export const namesOpenFiles = (error: unknown): boolean => /\bE[MN]FILE\b|Too many open files/.test(String(error))

/** Tries to open files, because a node that cannot accept a connection closes it without giving a reason. */
export function lacksSpareFiles(): boolean {
  const opened: number[] = []
  try {
    while (opened.length < SPARE_FILES_MIN) opened.push(openSync(devNull, 'r'))
    return false
  } catch (error) {
    return namesOpenFiles(error)
  } finally {
    for (const file of opened) closeSync(file)
  }
}
