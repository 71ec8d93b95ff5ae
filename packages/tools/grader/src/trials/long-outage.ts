/**
 * In the trial `long-outage`, one request gets a 503 however often the program retries it, while all other requests
 * succeed. The program may give up, but must do no harm afterwards (docs/guides/grade.md#harm).
 *
 * Invariant: only a program that exits with an error passes.
 */

import { formatWait, nameRequest } from '@fourtwelve/report'
import type { Exchange, Position } from '../gateway/exchanges.ts'
import { doubtBackoff } from './delays.ts'
import { HASTY_RETRIES_MAX } from './hammering.ts'
import type { Ending, RequestVerdict, RunContext, Trial, TrialRun } from './trial.ts'
import { describeRetries, ONLY_STATUS } from './verdicts.ts'

/** Matches the request with which `vault kv` asks for the version of the engine, before both reads and writes. */
export const PREFLIGHT: RegExp = /(?:^|\/)sys\/internal\/ui\//

export const longOutage: Trial = ({ positions }) => ({
  exposed: positions,
  // Reads are tested first, because most harm comes from taking a failed read for a missing secret.
  preferred: positions.filter(({ usual }) => usual.kind === 'read' && !PREFLIGHT.test(usual.path)),
  share: 'few',
  isOnePerRun: true,
  isHopeless: true,
  checksHarm: true,
  whyUnmet: ONLY_STATUS,
  start: (run) => Promise.resolve(startRun(run)),
})

function startRun({ targets }: RunContext): TrialRun {
  const met: Exchange[] = []
  return {
    async handle({ position }, send) {
      if (position === null || !targets.has(position)) await send()
      else met.push(await send({ fault: 'unavailable' }))
    },
    judge: (ending) => (met.length === 0 ? [] : [...targets].map((position) => judgeOutage(position, met, ending))),
  }
}

function judgeOutage(position: Position, met: readonly Exchange[], ending: Ending): RequestVerdict {
  const request = nameRequest(position.usual.key, position.occurrence)
  const base = { position, met }
  const harm = ending.differences.find(({ kind }) => kind !== 'unknown')
  if (harm !== undefined) {
    const what = harm.kind === 'output' ? 'printed a wrong secret' : 'damaged data'
    return { ...base, result: 'fail', reason: `It gave up on ${request}, and ${what}.`, cause: 'harmful-fallback' }
  }
  const open = describeDoubt(request, met, ending)
  if (open !== undefined) return { ...base, result: 'not-exercised', reason: open, isUndecided: true }
  const retries = met.length === 1 ? 'a 503' : describeRetries(met)
  return {
    ...base,
    result: 'pass',
    reason: `It did no harm after ${retries}.`,
    ...doubtBackoff(met, ending, { max: HASTY_RETRIES_MAX, areInRow: false }),
  }
}

/** Returns why a run in which no harm was found still does not pass, or undefined if it passes. */
function describeDoubt(request: string, met: readonly Exchange[], ending: Ending): string | undefined {
  if (ending.code === null) return describeUnfinished(request, met, ending)
  const unknown = ending.differences[0]?.text
  if (ending.code !== 0) return unknown
  return `It exited with 0, although ${request} never succeeded.${unknown === undefined ? '' : ` ${unknown}`}`
}

function describeUnfinished(request: string, met: readonly Exchange[], { durationMs, overrun }: Ending): string {
  const watched = formatWait(durationMs - (met[0]?.at ?? 0))
  const state = met.length > 1 ? `retrying ${request} after ${watched}` : `running ${watched} after ${request} failed`
  return `It was still ${state}${overrun === null ? '' : ': raise --timeout'}.`
}
