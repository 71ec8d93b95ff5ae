/** Reads the flags that describe how the user's command runs, for `grade` and `bench`. */

import { MICROS_PER_MS, parseDuration } from '@fourtwelve/protocol'
import { InvalidArgumentError } from 'commander'
import { isPlaceholder } from '../masking/placeholder.ts'

export const TIMEOUT_MS_DEFAULT = 60_000
export const TIMEOUT_DEFAULT: string = `${TIMEOUT_MS_DEFAULT / 1000}s`
const TIMEOUT_HOURS_MAX = 24

/** Returns milliseconds. A number without a unit is in seconds. */
export function readTimeout(text: string): number {
  const ms = Math.round((parseDuration(/^[\d.]+$/.test(text) ? `${text}s` : text) ?? 0) / MICROS_PER_MS)
  if (ms > 0 && ms <= TIMEOUT_HOURS_MAX * 3_600_000) return ms
  throw new InvalidArgumentError(`Use a time such as 30s or 5m, up to ${TIMEOUT_HOURS_MAX}h.`)
}

/**
 * Refuses an empty command, such as one from an unset variable, because it would always succeed. Also refuses the
 * placeholder of a command that was pasted from a report, because it would always fail.
 */
export function readCommand(text: string): string {
  if (isPlaceholder(text)) throw new InvalidArgumentError('Reports leave this shell command out. Put yours back.')
  if (text.trim() !== '') return text
  throw new InvalidArgumentError('Give a shell command, in quotes.')
}
