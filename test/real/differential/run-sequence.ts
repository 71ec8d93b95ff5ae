/** Plays a sequence on both servers, and compares the answers. */

import { setTimeout as sleep } from 'node:timers/promises'
import { compareAnswers, isSuccess, withoutOwnWarnings, type Difference } from './compare-answers.ts'
import { normalize, runName } from './normalize.ts'
import { findRow } from './listed/row.ts'
import type { Referee } from './referees.ts'
import { resetServer } from './resets.ts'
import {
  fillRequest,
  isFirstOfSeveral,
  textAt,
  type Saved,
  type Sequence,
  type Step,
  type StepRequest,
} from './sequence.ts'
import type { Answer, Server } from './server.ts'

export interface Servers {
  readonly referee: Referee
  /** `127.0.0.1:port` of the server that plays Kubernetes and PostgreSQL for the real one. */
  readonly peer: string
  readonly real: Server
  readonly ours: Server
  /** When both had started, in milliseconds. */
  readonly startedAt: number
}

export interface StepOutcome {
  readonly step: Step
  readonly real: Answer
  readonly ours: Answer
  /** Differences that no listed row explains. */
  readonly differences: readonly Difference[]
  /** Names of the rows that explain a difference. */
  readonly rows: readonly string[]
}

interface Side {
  readonly server: Server
  readonly saved: Saved
  readonly startedAt: number
}

/** It counts as a listed difference, while the rest of the answer is still compared. */
const WARNED = 'a warning about a field without effect'

/** The servers get this long to finish a revocation in the background, so that the next step does not race with it. */
const REVOCATION_WAIT_MS = 1_000

let runs = 0

/**
 * Steps that use a value which was never saved are left out. Ends when only one server has succeeded: from there on
 * their states differ.
 */
export async function runSequence(servers: Servers, sequence: Sequence): Promise<readonly StepOutcome[]> {
  const { referee, peer, real, ours, startedAt } = servers
  const run = runName((runs += 1))
  const side = (server: Server): Side => ({
    server,
    startedAt,
    saved: new Map([
      ['run', run],
      ...Object.entries(server.given),
      ['peer', peer],
      ['unknown', 's.0123456789abcdefghijklmn'],
    ]),
  })
  const [left, right] = [side(real), side(ours)]
  const result: StepOutcome[] = []
  for (const step of sequence) {
    const [realRequest, ourRequest] = [fillRequest(step.request, left.saved), fillRequest(step.request, right.saved)]
    if (realRequest === null || ourRequest === null) continue
    const [theirs, own] = await Promise.all([send(step, realRequest, left), send(step, ourRequest, right)])
    const unwarned = withoutOwnWarnings(own)
    const all = compareAnswers(theirs, unwarned)
    const explained = all.map((difference) => findRow(referee.rows, step, difference))
    const differences = all.filter((_, at) => explained[at] === null)
    const rows = [...explained.filter((row) => row !== null), ...(unwarned === own ? [] : [WARNED])]
    result.push({ step, real: theirs, ours: own, differences, rows })
    if (isSuccess(theirs) !== isSuccess(own)) break
    if (theirs.status === 202 && step.request.path.includes('revoke')) await sleep(REVOCATION_WAIT_MS)
  }
  const sent = result.map(({ step }) => step)
  await Promise.all([left, right].map(({ server, saved }) => resetServer(server, sent, saved)))
  return result
}

/** The normalized answer. Saves the values that the step names. */
async function send(step: Step, request: StepRequest, { server, saved, startedAt }: Side): Promise<Answer> {
  const sentAt = Date.now()
  const { status, body } = await server.send(request)
  for (const [name, place] of Object.entries(step.save ?? {})) {
    const value = textAt(body, place)
    if (value !== null && !isFirstOfSeveral(body, place)) saved.set(name, value)
  }
  return { status, body: normalize(body, { request: step.request, saved, sentAt, startedAt }) }
}
