/**
 * States the result of the table `capacity` in words, for the terminal, the chart and the README. Each mitigation is
 * compared with the Go client's retries on the largest cluster.
 */

import { count } from '@fourtwelve/text'
import { rounded } from '../measuring/row.ts'
import { findGroup, formatTime } from './capacity-text.ts'
import type { CapacityRow, CapacityTable } from './result.ts'

export interface TradeOff {
  /** Compares `allow_forwarding_via_token` with retries, in one line. */
  readonly title: string
  /** Gives the rates with forwarding of every request and with batch tokens, in one line. */
  readonly subtitle: string
  readonly conclusion: string
}

type Comparatives = Readonly<Record<'lower' | 'equal' | 'higher', string>>

const TIME: Comparatives = { lower: 'less time', equal: 'as much time', higher: 'more time' }
const JOBS: Comparatives = { lower: 'fewer jobs', equal: 'as many jobs', higher: 'more jobs' }

/** From this ratio on, a multiple is easier to read than a percentage. */
const MULTIPLE_MIN = 2

/** Returns a phrase such as `3% fewer jobs`, `as many jobs` or `4.2 times as many jobs`. */
function describeRatio(ratio: number, { lower, equal, higher }: Comparatives): string {
  if (ratio >= MULTIPLE_MIN) return `${ratio.toFixed(1)} times ${equal}`
  const percent = Math.round(100 * Math.abs(ratio - 1))
  if (percent === 0) return equal
  return `${percent}% ${ratio < 1 ? lower : higher}`
}

export function stateTradeOff(table: CapacityTable): TradeOff {
  const retries = findGroup(table, 'go').largest
  const quickRetries = findGroup(table, 'fast-retry').largest
  const newTokens = findGroup(table, 'new-token-forwarding').largest
  const everyRequest = findGroup(table, 'disable-performance-standby').largest
  const batch = findGroup(table, 'batch').largest
  const time = describeRatio(newTokens.p95Ms / retries.p95Ms, TIME)
  const compareRate = (row: CapacityRow): string => describeRatio(row.jobsPerSecond / retries.jobsPerSecond, JOBS)
  const quoteRate = (row: CapacityRow): string => rounded(row.jobsPerSecond)
  const standbys = count(retries.standbys, 'standby')
  const sentences = [
    `Compared with the Go client's retries, allow_forwarding_via_token takes ${time} ` +
      `(${formatTime(newTokens)} against ${formatTime(retries)}, p95), and allows ${compareRate(newTokens)} a second ` +
      `(${quoteRate(newTokens)} against ${quoteRate(retries)}), with ${standbys} that lag by ${table.lagMs} ms.`,
    `Against those retries, forwarding every request allows ${compareRate(everyRequest)} (${quoteRate(everyRequest)} a second), ` +
      `and batch tokens allow ${compareRate(batch)} (${quoteRate(batch)}).`,
    `With the shorter waits of fast-retry, the p95 is ${formatTime(quickRetries)}.`,
  ]
  return {
    title: `allow_forwarding_via_token against Go's retries: ${time}, ${compareRate(newTokens)}/s`,
    subtitle: `Forwarding every request allows ${compareRate(everyRequest)}, and batch tokens ${compareRate(batch)}, all with ${standbys}.`,
    conclusion: sentences.join(' '),
  }
}
