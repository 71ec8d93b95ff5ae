/** Runs one job by sending the requests of a client's flow one after another. */

import type { Cluster } from '@fourtwelve/runtime-contract'
import { isSuccessStatus, micros, NO_MARKS, type Micros } from '@fourtwelve/protocol'
import { checkReply, findMissedLimit } from '../evaluate/check-reply.ts'
import { findFailureCause } from '../evaluate/failure-causes.ts'
import { JobRecord } from '../evaluate/jobs.ts'
import type { Measurements } from '../evaluate/measurements.ts'
import { acceptsErrors } from '../model/request-template.ts'
import type { FlowRequest, ClientLoad, WaitStep } from '../model/scenario.ts'
import type { OtherWrite, ScheduledJob } from '../model/scheduled-job.ts'
import type { DrawnJob } from '../model/unlucky-run.ts'
import { nodeOfRoute, runOperation, type Route, type RunCounters, type Session } from '../requests/operation.ts'
import { expectationOf, requestOf, saveFrom, type SavedValues } from '../requests/request.ts'
import { placeholdersIn, unsavedNames } from '../schema/placeholders.ts'
import type { FaultRunner } from './faults.ts'
import type { Handed, HandOver } from './hand-overs.ts'
import { nodeOfRole } from './resolve-target.ts'
import { withDrawnJitter } from './drawn-waits.ts'
import { withScheduledJitters, sendOtherWrite } from './scheduled-requests.ts'
import type { RoutedSession } from './sessions.ts'
import { runWait } from './wait-steps.ts'

export interface JobPlan extends RoutedSession {
  readonly load: ClientLoad
  readonly nth: number
  /** The job's time counts from `due`, even if the job starts later. The default is its start. */
  readonly due: Micros | undefined
  readonly saved: SavedValues
  /**
   * A random number from 0 to 1 that selects the job's pauses. It picks the same relative position in every list of
   * pauses in the flow.
   */
  readonly draw: number
  /** This job's writes that other jobs wait for, keyed by the name in `hand_over`. */
  readonly gives: ReadonlyMap<string, HandOver>
  readonly takes: HandOver | null
  readonly scheduled: ScheduledJob | undefined
  readonly drawn: DrawnJob | undefined
}

export interface JobDeps {
  readonly counters: RunCounters
  readonly measurements: Measurements
  readonly faults: FaultRunner
}

export const pickTime = (times: readonly Micros[] | undefined, draw: number): number =>
  times?.[Math.floor(draw * times.length)] ?? 0

/**
 * Runs a job, and calls `done` with its record. `done` gets null instead if the job was abandoned because the write
 * that it waited for failed or was never sent.
 */
export function runJob(
  cluster: Cluster,
  { load, nth, due, saved, draw, gives, takes, scheduled, drawn, session, route, adapt }: JobPlan,
  { counters, measurements, faults }: JobDeps,
  done: (job: JobRecord | null) => void,
): void {
  const job = new JobRecord(load.name, nth, due ?? cluster.now(), scheduled !== undefined)
  let handedNames: readonly string[] = []
  const submitsHanded = ({ body }: FlowRequest): boolean =>
    handedNames.length > 0 && placeholdersIn(body).some((name) => handedNames.includes(name))
  const end = (result: JobRecord | null): void => {
    for (const handOver of gives.values()) handOver.settle(null)
    done(result)
  }
  const next = (at: number): void => {
    const template = load.flow[at]
    if (template === undefined) return end(job)
    const { waits } = template
    if (waits !== undefined && waits.length > 0) return wait(waits, () => pauseAndSend(at, template))
    if (template.after === undefined || takes === null) return pauseAndSend(at, template)
    const since = cluster.now()
    takes.wait((handed) => {
      if (handed === null) return end(null)
      for (const [name, value] of handed.values) saved.set(name, value)
      handedNames = handed.values.map(([name]) => name)
      job.receive(handed.writes, micros(cluster.now() - since))
      pauseAndSend(at, template)
    })
  }
  const wait = (waits: readonly WaitStep[], then: () => void, nth = 0): void => {
    const step = waits[nth]
    if (step === undefined) return then()
    runWait(cluster, step, faults, ({ failure }) => {
      // A wait that is over at once continues in a new event, so that a long list of waits cannot fill the stack.
      if (failure === null) return cluster.after(micros(0), () => wait(waits, then, nth + 1))
      job.explainFailure(failure)
      job.failed()
      end(job)
    })
  }
  const pauseAndSend = (at: number, template: FlowRequest): void => {
    if (unsavedNames(template, saved).length > 0) {
      job.failed()
      return end(job)
    }
    if (scheduled !== undefined) return sendAsScheduled(at, template)
    const pause = micros(template.pause + pickTime(template.longerPauses, draw))
    const sender = drawn === undefined ? adapt(template) : withDrawnJitter(adapt(template), drawn, cluster)
    if (pause > 0) cluster.after(pause, () => send(at, template, sender))
    else send(at, template, sender)
  }
  const sendAsScheduled = (at: number, template: FlowRequest): void => {
    const { node = null, skipsUnhealthyNode, notBefore = 0, jitters, otherWrite } = scheduled?.requests[at] ?? {}
    const write = (place: OtherWrite['place'], then: () => void): void => {
      if (otherWrite?.place !== place) return then()
      const beside = { session, node: node ?? nodeOfRoute(route(template.cluster ?? load.cluster)) }
      sendOtherWrite(cluster, counters, { ...otherWrite, ...beside }, then)
    }
    const routed = skipsUnhealthyNode === true ? template : { ...template, node: node ?? template.node }
    cluster.after(micros(Math.max(template.pause, notBefore - cluster.now())), () =>
      write('before', () =>
        send(at, routed, withScheduledJitters(adapt(template), jitters), () => write('after', () => next(at + 1))),
      ),
    )
  }
  const handOver = ({ handOver: name = '', save }: FlowRequest, isSuccess: boolean): void => {
    const values = (): Handed['values'] => save.map((one) => [one.name, saved.get(one.name) ?? null])
    gives.get(name)?.settle(isSuccess ? { writes: job.listWrites(), values: values() } : null)
  }
  const send = (at: number, template: FlowRequest, sender: Session, then: typeof next = next): void => {
    const request = requestOf(template, saved, cluster.rootToken)
    const expect = expectationOf(template, saved)
    const name = template.cluster ?? load.cluster
    const wanted = scheduled?.requests[at]?.node
    let preferred: Route | undefined = drawn?.nodes[at]
    const balance = (): Route => {
      const chosen = route(name, wanted ?? preferred)
      preferred = load.retriesOnSameNode === true ? chosen : undefined
      return chosen
    }
    const role = template.node === null ? undefined : template.role
    let marks = NO_MARKS
    runOperation(
      cluster,
      counters,
      sender,
      () => (role === undefined ? null : nodeOfRole(role, cluster.state())) ?? template.node ?? balance(),
      request,
      (attempt) => (marks = measurements.attempt(load.name, attempt, { position: at, request, job })),
      (result) => {
        const missing = result.last?.kind === 'reply' ? saveFrom(template, result.last.value.reply, saved) : []
        const failures = expect === null ? [] : checkReply(expect, result, cluster)
        const status = result.last?.kind === 'reply' ? result.last.value.reply.status : 0
        const isAsExpected = failures.length === 0 && (isSuccessStatus(status) || acceptsErrors(expect))
        const isSuccess = isAsExpected && missing.length === 0
        if (!isAsExpected && expect !== null) job.explainFailure(failures.join('; '))
        if (isAsExpected && !isSuccess) job.explainFailure(`the response has no ${missing.join(', ')} to save`)
        if (!isAsExpected)
          job.noteCause(
            findFailureCause(sender, request, result, {
              writes: job.listWrites(),
              hasFaults: measurements.counts().faults > 0,
              marks,
            }),
          )
        measurements.operation(load.name, result, isSuccess)
        const missed = findMissedLimit(expect, result, cluster)
        if (missed !== null) measurements.flowSteps.recordMissedLimit(load.name, at, missed)
        if (result.last !== null) job.mark(result.operation, marks)
        job.operation(request, result, isSuccess, submitsHanded(template))
        handOver(template, isSuccess)
        then(at + 1)
      },
    )
  }
  next(0)
}
