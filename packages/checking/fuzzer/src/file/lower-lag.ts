/**
 * Lowers the lag of a failure while the file still has all its jobs. The job that fails first at a high lag is often
 * not the one that fails at the lowest, so no job may be removed before this step.
 */

import { micros, MICROS_PER_MS, type JsonValue } from '@fourtwelve/protocol'
import { findHighLag, lagOfLink, statedLag, TAIL_END } from '@fourtwelve/runtime-contract'
import { findHighestLag, listLinks, setLags, type Conditions } from './conditions.ts'
import type { Subject } from './fuzz-file.ts'
import type { Search } from './search.ts'
import { shrinkLags } from './shrink-conditions.ts'
import type { Broken } from './simulate-once.ts'

/** Runs of the whole file are the longest, so each attempt to lower its lag gets only this share of the budget. */
const BUDGET_SHARE = 0.25

/** `ownLag` is the value of `lag` in the user's file. */
export function lowerLag(search: Search, ownLag: JsonValue): void {
  const lower = (): void => search.spendAtMost(BUDGET_SHARE, () => shrinkLagsOnAnyRoute(search))
  lower()
  const own = findOwnConditions(search.subject, ownLag)
  if (own === null || findHighestLag(own) >= findHighestLag(search.best.conditions)) return
  // These runs have the file's own seed. As `run` does, they try the lag as it is written, and then its upper end.
  const trials = [own, setLags(own, (lag) => lag)].map((conditions) => ({ file: search.subject.file, conditions }))
  // Another expectation may break at the file's lag, but a threshold must not replace a violated invariant.
  const mayReplace = ({ kind }: Broken): boolean => search.broken.kind !== 'invariant' || kind === 'invariant'
  if (search.attemptAny(trials) || search.attemptAny(trials, undefined, mayReplace)) lower()
}

/**
 * Shrinks the lags, and also tries the clients' own routing, because a fixed route can keep other jobs from failing.
 */
function shrinkLagsOnAnyRoute(search: Search): void {
  shrinkLags(search)
  const { conditions } = search.best
  const less = findHighestLag(conditions) - MICROS_PER_MS
  if (Object.keys(conditions.routes).length === 0 || less < search.subject.bounds.lag.min) return
  if (search.attempt({ conditions: { ...setLags(conditions, (lag) => Math.min(lag, less)), routes: {} } }))
    shrinkLags(search)
}

/**
 * Returns the conditions of the file as it is written. If some of its lags are below the bounds, returns constant lags
 * within the bounds instead.
 */
function findOwnConditions({ file, scenario, bounds, simulator }: Subject, ownLag: JsonValue): Conditions | null {
  const parsed = simulator.parse({ ...file, lag: ownLag })
  if (typeof parsed === 'string') return null
  const { min } = bounds.lag
  const models = listLinks(scenario).map(([name, link]) => [name, lagOfLink(parsed.lag, link)] as const)
  const roundUp = (lag: number): number => Math.ceil(lag / MICROS_PER_MS) * MICROS_PER_MS
  const lags = models.map(
    ([name, model]) => [name, micros(Math.max(min, roundUp(findHighLag(model, TAIL_END))))] as const,
  )
  const constant = { lags: Object.fromEntries(lags), changes: null, routes: {}, faults: [] }
  return models.every(([, model]) => (statedLag(model)?.quantile(0) ?? 0) >= min) ? { ...constant, ownLag } : constant
}
