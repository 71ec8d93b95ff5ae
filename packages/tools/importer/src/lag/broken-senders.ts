/** Finds the clients that are always refused, so that their errors are not blamed on lag. */

import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { followsDecidingWrite, type JudgingSources } from './refusals.ts'
import { isAnonymous, type RequestKind } from './request-kinds.ts'
import { listDeciding } from './write-subjects.ts'

/**
 * The limits for treating a token, path or address as permanently broken, so that its errors are not blamed on lag. It
 * must never be accepted, and be refused at least `refusalsMin` times over at least `timeMin` milliseconds.
 */
const BROKEN = { refusalsMin: 3, timeMin: 5_000 }
/**
 * Chance explains the refusals that follow a write if their share of all refusals is below `shareMax`, and if their
 * number is at most `factorMax` times the number that random timing would give.
 */
const BY_CHANCE = { shareMax: 0.25, factorMax: 2 }

/**
 * Returns a function that checks whether a request's token, address or path is refused repeatedly and never accepted.
 * Lag is temporary, so it cannot explain such refusals, unless each of them follows a new write.
 */
export function findBrokenSenders(
  { rows }: RequestKind,
  log: RequestLog,
  isAfterWrite: (request: LoggedRequest) => boolean,
): (request: LoggedRequest) => boolean {
  const listSenders = (request: LoggedRequest): readonly string[] => {
    const { row, token, path } = request
    const { address, body, name } = log.detailsAt(row)
    // A request without a token is identified by its body, which has the credentials of a login.
    return [isAnonymous(request) ? `body ${body}` : `token ${token}`, `path ${path} ${name}`, `address ${address}`]
  }
  const senders = new Map<string, { readonly from: number; to: number; refusals: number }>()
  for (const row of rows) {
    const request = log.at(row)
    if (request.refusal === null || isAfterWrite(request)) continue
    for (const name of listSenders(request)) {
      const sender = senders.get(name) ?? { from: request.began, to: 0, refusals: 0 }
      senders.set(name, sender)
      sender.to = request.began
      sender.refusals += 1
    }
  }
  for (const [name, { from, to, refusals }] of senders)
    if (refusals < BROKEN.refusalsMin || to - from < BROKEN.timeMin) senders.delete(name)
  for (const row of rows) {
    if (senders.size === 0) break
    const request = log.at(row)
    if (request.refusal === null) for (const name of listSenders(request)) senders.delete(name)
  }
  return (request) => senders.size > 0 && listSenders(request).some((name) => senders.has(name))
}

/**
 * Counts the refused `rows` that came within the lag after a write that they directly depend on. Returns whether chance
 * can explain that number.
 */
export function isTimingByChance(rows: readonly number[], sources: JudgingSources): boolean {
  const { log, writes, assumedLag } = sources
  let [following, expected] = [0, 0]
  for (const row of rows) {
    const request = log.at(row)
    if (followsDecidingWrite(request, sources)) following += 1
    for (const subject of listDeciding(log, request)) expected += writes.shareAfter(subject, assumedLag)
  }
  return following < BY_CHANCE.shareMax * rows.length && following <= BY_CHANCE.factorMax * expected
}
