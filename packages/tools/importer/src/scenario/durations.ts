/** Formats the pauses of a client for the scenario. All times are in milliseconds. */

import { formatDuration, milliseconds } from '@fourtwelve/protocol'

/**
 * The limits within which a list of pauses is written as a single value, the shortest. The longest may exceed the
 * shortest by `difference` milliseconds or by the fraction `share`, whichever is more.
 */
const SAME = { difference: 1, share: 0.1 }

/** Formats a duration. It is rounded down to 1 ms below 100 ms, to 10 ms below one second, and to 100 ms above that. */
function format(time: number): string {
  const unit = time < 100 ? 1 : time < 1_000 ? 10 : 100
  return formatDuration(milliseconds(Math.floor(time / unit + 1e-6) * unit))
}

/**
 * Formats a list of pauses for the scenario. Returns a single duration if they are nearly equal, and undefined if that
 * duration would be under 1 ms.
 */
export function writeDurations(times: readonly number[]): string | readonly string[] | undefined {
  const [least, most] = [Math.min(...times), Math.max(...times)]
  if (most - least > Math.max(SAME.difference, SAME.share * least)) return times.map(format)
  return least >= 1 ? format(least) : undefined
}
