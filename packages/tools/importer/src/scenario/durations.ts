/** Formats the pauses of a client for the scenario. All times are in milliseconds. */

import { formatDuration, milliseconds } from '@fourtwelve/protocol'

/**
 * The limits within which a list of pauses is written as a single value, the shortest. The longest may exceed the
 * shortest by `difference` milliseconds or by the fraction `share`, whichever is more.
 */
const SAME = { difference: 1, share: 0.1 }

/**
 * Formats a duration that is given in milliseconds. It is rounded down to a multiple of 1 ms if it is below 100 ms, of
 * 10 ms if it is below one second, and otherwise of 100 ms.
 */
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
