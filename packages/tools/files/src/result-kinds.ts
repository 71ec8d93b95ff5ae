/** Recognizes fourtwelve's own results by their beginning, so that a result never replaces any other file. */

import { statSync } from 'node:fs'
import { readChunks, STAT_OPTIONS } from './read-file.ts'

/**
 * Maps each kind of result to the ways in which its files begin, apart from numbers and line ends. If a writer changes
 * its beginning, add the new one, and keep the one that earlier releases wrote.
 */
const BEGINNINGS = {
  'JUnit report': ['<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="fourtwelve"'],
  page: [
    `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'sha256-`,
  ],
  history: ['{"kind":"run","t":0,"version":', '\0\u00A4kind\u00A3run\u00A1t'],
  export: ['{"kind":"run","format":"fourtwelve-registers"'],
  'probe result': ['{"kind":"fourtwelve-probe"'],
  'ready file': ['{\n  "version": 1,\n  "pid": 0,\n  "cluster_id":'],
  'failing scenario': ['# Violates '],
  'benchmark result': ['{\n  "version": "0.0.0",\n  "date": "0-0-0",\n  "machine":'],
  'benchmark table': ['fourtwelve bench '],
  'benchmark chart': ['<svg xmlns="http://www.w3.org/2000/svg" width="0" height="0" viewBox="0 0 0 0" role="img">'],
} as const

export type ResultKind = keyof typeof BEGINNINGS

const HEAD_BYTES_MAX = 1_024

/** Matches the length of a binary history's first record, and the MessagePack header with its number of fields. */
const FRAME_HEADER = /^\0[^]{3}\u00DE\0[^]/

const normalize = (text: string): string =>
  text.replace(FRAME_HEADER, '\0').replaceAll(/\d+/g, '0').replaceAll('\r', '')

/**
 * Whether the path has a regular file that is neither empty nor a result of this kind. A result counts even if it was
 * cut off within its beginning. Throws if the file cannot be read.
 */
export function holdsOtherContent(path: string, kind: ResultKind): boolean {
  if (statSync(path, { ...STAT_OPTIONS, throwIfNoEntry: false })?.isFile() !== true) return false
  const [bytes = new Uint8Array()] = readChunks(path)
  const head = normalize(Buffer.from(bytes.subarray(0, HEAD_BYTES_MAX)).toString('latin1'))
  return !BEGINNINGS[kind].map(normalize).some((start) => head.startsWith(start) || start.startsWith(head))
}
