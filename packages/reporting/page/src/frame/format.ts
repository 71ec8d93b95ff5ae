/** Formats times and percentages for the pages. */

import { formatClockTime, LONG_RUN, MICROS_PER_MS, milliseconds } from '@fourtwelve/protocol'
import { formatShare } from '@fourtwelve/text'

export const isLongRun = (ms: number): boolean => ms * MICROS_PER_MS >= LONG_RUN

/** Formats a time since the start of a run as `2.500 s`, or after the first hour as `31d 12:00:02.500`. */
export const formatRunTime = (ms: number, decimals: number): string =>
  isLongRun(ms) ? formatClockTime(milliseconds(ms), decimals) : `${(ms / 1000).toFixed(decimals)} s`

/** Formats a time as `2.5 s`, or one below a second as `140 ms`. A time above 0 is never shown as 0. */
export const formatTime = (ms: number): string =>
  ms > 0 && ms <= 999 ? `${Math.max(1, Math.round(ms))} ms` : `${(ms / 1000).toFixed(1)} s`

/** Formats the time of a mitigation's jobs with two significant digits, as `compare` does. */
export function formatJobTime(ms: number): string {
  const rounded = Number(ms.toPrecision(2))
  return rounded < 1000 || rounded >= 10_000 ? formatRoundTime(rounded) : formatTime(rounded)
}

/** Formats a lag as `0.3 ms`, `28 ms` or `1.5 s`. Only a lag of 0 is shown as 0. */
export function formatLag(ms: number): string {
  if (ms >= 999.5) return `${(ms / 1000).toFixed(1)} s`
  return `${ms < 10 ? Number(ms.toPrecision(2)) : Math.round(ms)} ms`
}

/** A round time, as on an axis: `10 ms`, `2 s`. */
export const formatRoundTime = (ms: number): string => (ms < 1000 ? `${ms} ms` : `${ms / 1000} s`)

/** Formats a share as `28 %`, because pages put a space before every unit. */
export const formatSpacedShare = (share: number): string => formatShare(share).replace('%', ' %')
