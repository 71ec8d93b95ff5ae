/**
 * States the result of the table `capacity` in words, for the terminal and the chart. Each mitigation is
 * compared with the Go client's retries on the largest cluster. If those retries fail jobs, the figures stand alone.
 */

import { count, formatShare } from '@fourtwelve/text'
import { rounded } from '../measuring/row.ts'
import { findGroup, formatTime } from './capacity-text.ts'
import { formatLag } from './figures.ts'
import type { CapacityRow, CapacityTable, WorkingRow } from './result.ts'

export interface TradeOff {
  /** Compares `new-token-forwarding` with retries, in one line. */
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

/** Returns a row that no lag can fail, because its requests are forwarded or need no stored token. */
function findWorkingRow(table: CapacityTable, name: string): WorkingRow {
  const row = findGroup(table, name).largest
  if (row.jobsPerSecond === null) throw new Error(`jobs fail with ${name} in the table capacity`)
  return row
}

const quoteRate = (row: WorkingRow): string => rounded(row.jobsPerSecond)

const describeFastRetry = (row: CapacityRow): string =>
  `With the shorter waits of fast-retry, ${row.p95Ms === null ? `${formatShare(row.failed)} of the jobs fail` : `the p95 is ${formatTime(row)}`}.`

export function stateTradeOff(table: CapacityTable): TradeOff {
  const retries = findGroup(table, 'go').largest
  const fastRetry = describeFastRetry(findGroup(table, 'fast-retry').largest)
  const newTokens = findWorkingRow(table, 'new-token-forwarding')
  const everyRequest = findWorkingRow(table, 'disable-performance-standby')
  const batch = findWorkingRow(table, 'batch')
  const standbys = count(retries.standbys, 'standby')
  const cluster = `${standbys} that ${retries.standbys === 1 ? 'lags' : 'lag'} by ${formatLag(table.lagMs)}`
  if (retries.jobsPerSecond === null) {
    const failed = `${formatShare(retries.failed)} of the jobs`
    const others = `disable-performance-standby allows ${quoteRate(everyRequest)} jobs a second, and batch ${quoteRate(batch)}`
    return {
      title: `Model: go fails ${failed}; new-token-forwarding allows ${quoteRate(newTokens)} jobs/s`,
      subtitle: `${others}, all with ${standbys}.`,
      conclusion:
        `In the model, go (the Go client's retries) fails ${failed}, with ${cluster}. With new-token-forwarding, none fails, ` +
        `the p95 is ${formatTime(newTokens)}, and ${quoteRate(newTokens)} jobs a second are possible. ${fastRetry}`,
    }
  }
  const time = describeRatio(newTokens.p95Ms / retries.p95Ms, TIME)
  const compareRate = (row: WorkingRow): string => describeRatio(row.jobsPerSecond / retries.jobsPerSecond, JOBS)
  const sentences = [
    `In the model, compared with go (the Go client's retries), new-token-forwarding takes ${time} ` +
      `(${formatTime(newTokens)} against ${formatTime(retries)}, p95), and allows ${compareRate(newTokens)} a second ` +
      `(${quoteRate(newTokens)} against ${quoteRate(retries)}), with ${cluster}.`,
    `Against those retries, disable-performance-standby allows ${compareRate(everyRequest)} (${quoteRate(everyRequest)} a second), ` +
      `and batch allows ${compareRate(batch)} (${quoteRate(batch)}).`,
    fastRetry,
  ]
  return {
    title: `Model of new-token-forwarding against go: ${time}, ${compareRate(newTokens)}/s`,
    subtitle: `disable-performance-standby allows ${compareRate(everyRequest)}, and batch ${compareRate(batch)}, all with ${standbys}.`,
    conclusion: sentences.join(' '),
  }
}
