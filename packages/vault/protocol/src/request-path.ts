/** Recognizes the paths that Vault's HTTP server answers by itself, so that they never reach a node. */

import type { Dialect } from './dialect.ts'

/** This pattern matches the characters that Go's `unicode.IsPrint` rejects. */
const UNPRINTABLE = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u
/** This pattern matches a segment that is empty, `.` or `..`. Go's router also redirects `sys` to `sys/`. */
const UNCLEAN = /(?:^|\/)(?:\/|\.\.?(?:\/|$))|^sys$/

/** The first test spares ordinary paths the Unicode pattern, which is slow to compile. */
export const isUnprintable = (path: string): boolean => /[^ -~]/.test(path) && UNPRINTABLE.test(path)

/** Returns the status with which the HTTP server answers a path below `/v1/`, or null if a node gets the request. */
export const findStatusOfPath = (path: string, { cleanPathStatus }: Dialect): number | null =>
  isUnprintable(path) ? 400 : UNCLEAN.test(path) ? cleanPathStatus : null
