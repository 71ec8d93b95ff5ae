/** What a trial is: it decides what each request of the client meets, and judges the client afterwards. */

import type { NodeId } from '@fourtwelve/protocol'
import type { FailureCause, TrialResult } from '@fourtwelve/report'
import type { Difference } from '../effects/difference.ts'
import type { Arrival, Exchange, Position } from '../gateway/exchanges.ts'
import type { Stage } from '../gateway/stage.ts'

/** A sentence instead of a plan says why the trial cannot take place. */
export type Trial = (context: TrialContext) => TrialPlan | string

export interface TrialContext {
  readonly stage: Stage
  /** What the client sent without faults. */
  readonly positions: readonly Position[]
  readonly baselineMs: number
  readonly isStrict: boolean
}

export interface TrialPlan {
  /** The requests that the fault can hit. */
  readonly exposed: readonly Position[]
  /** How many of them meet it: up to the limit, a quarter of that if each takes seconds, or the first. */
  readonly share: 'all' | 'few' | 'first'
  /** Whether each request needs a run of its own. */
  readonly isOnePerRun?: boolean
  /** Whether the client may fail, because no request can get through. */
  readonly isHopeless?: boolean
  /** The reason if no request meets the fault. */
  readonly whyUnmet: string
  /** Sets one run up, on a server that was reset. */
  start(context: RunContext): Promise<TrialRun>
}

export interface RunContext {
  /** The requests that are to meet the fault in this run. */
  readonly targets: ReadonlySet<Position>
  /** Ends the client after this time, because the trial has seen enough then. The earliest time counts. */
  readonly endAfter: (ms: number) => void
}

export interface TrialRun {
  /** Calls `send` once. It gets one request at a time, in the order of their arrival. */
  handle(arrival: Arrival, send: Send): Promise<unknown>
  /** Returns an outcome for each target that has arrived, in the order of their arrival. */
  judge(ending: Ending): readonly Outcome[]
}

interface Destination {
  /** Default: the active node. */
  readonly node?: NodeId
  /** With `lose`, the connection breaks after the node has answered. With the others, no node gets the request. */
  readonly fault?: 'lose' | 'redirect' | 'bad-gateway' | 'unavailable'
  /** Changes the body of the request. */
  readonly rewrite?: (body: Buffer) => Buffer
  /** Tells whether a response that looks like Vault's answer is wrong, so that the client must ask again. */
  readonly isWrong?: (exchange: Exchange) => boolean
}

/** The client gets the response as soon as the node has sent it. */
export type Send = (to?: Destination) => Promise<Exchange>

export interface Ending {
  /** Null: the client was still running, and was ended. */
  readonly code: number | null
  /** After `--until` had succeeded, the daemon exited with an error that it does not have without faults. */
  readonly hasDied: boolean
  /** Why it was ended, as a sentence; null if it has exited, or if the trial has ended it. */
  readonly overrun: string | null
  /** Null without `--until`. `stale`: its command succeeded before the client had an answer. */
  readonly until: 'met' | 'unmet' | 'stale' | null
  /** Null without `--always`. `broken`: it failed after a success. `missed`: it succeeded only without faults. */
  readonly always: 'held' | 'broken' | 'missed' | 'unmet' | null
  readonly durationMs: number
  readonly exchanges: readonly Exchange[]
  /** How the effects differ from those of the baselines. They are compared only if the client has succeeded. */
  readonly differences: readonly Difference[]
}

export interface Verdict {
  readonly result: TrialResult
  /** A sentence about the client. */
  readonly reason: string
  /** The requests that met the fault. */
  readonly met: readonly Exchange[]
  /** The cause of a failure, if it is not the usual one of the trial. */
  readonly cause?: FailureCause
}

/** The verdict on one request. */
export interface Outcome extends Verdict {
  readonly position: Position
  /** The fault turned out not to concern this request, so the trial can be passed without it. */
  readonly isUnaffected?: boolean
  /** No client could have survived the fault at this request, so the run says nothing about the others. */
  readonly isHopeless?: boolean
  /** The failure may come from the faults that the client has met earlier in the same run. */
  readonly isDoubtful?: boolean
}
