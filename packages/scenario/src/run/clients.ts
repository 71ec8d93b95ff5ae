/**
 * Runs the clients of a scenario: sessions that repeat flows of requests, at a rate or in closed loops.
 * No flow starts after the duration.
 */

import { sampler, type Cluster } from '@fourtwelve/cluster'
import { dialectOf, micros, type Micros } from '@fourtwelve/protocol'
import { expectationFor, checkReply } from '../evaluate/check-reply.ts'
import type { Measurements } from '../evaluate/measurements.ts'
import type { FlowRequest, ReplyExpectation } from '../model/request-template.ts'
import { JobRecord, type FinishedJob } from '../evaluate/jobs.ts'
import { runOperation, type RunCounters } from '../requests/operation.ts'
import { expectationOf, requestOf, initialValues, saveFrom } from '../requests/request.ts'
import { unsavedNames } from '../schema/placeholders.ts'
import { createSessions } from './sessions.ts'
import type { ClientLoad, Scenario } from '../model/scenario.ts'

/** Without it, a closed loop without `think` over a network without delay would never let simulated time pass. */
const THINK_MIN: Micros = micros(1)

interface ClientDeps {
  readonly counters: RunCounters
  readonly measurements: Measurements
  readonly onJob: (job: FinishedJob) => void
}

/** `done` is called once, after the last flow has ended. */
export function runClients(
  cluster: Cluster,
  scenario: Pick<Scenario, 'duration' | 'values' | 'server'>,
  load: ClientLoad,
  { counters, measurements, onJob }: ClientDeps,
  done: () => void,
): void {
  const duration = scenario.duration ?? micros(0)
  const sessions = createSessions(cluster, load, dialectOf(scenario.server))
  const flowsMax = load.flowsMax ?? Infinity
  let started = 0
  let running = 0
  let isStopped = false

  const stop = (): void => {
    isStopped = true
    if (running === 0) done()
  }

  const runFlow = (nth: number, ended: () => void): void => {
    const { session, route } = sessions.forFlow(nth)
    const saved = initialValues(scenario, (load.sessionName ?? load.name) + session.name.slice(load.name.length))
    const job = new JobRecord(load.name, nth, cluster.now(), (write, read) => measurements.readBack(write, read))
    started += 1
    running += 1
    const end = (): void => {
      const finished = job.end(cluster.now())
      measurements.job(finished)
      onJob(finished)
      ended()
      running -= 1
      if (isStopped && running === 0) done()
    }
    const next = (at: number): void => {
      const template = load.flow[at]
      if (template === undefined) return end()
      if (unsavedNames(template, saved).length > 0) {
        job.failed()
        return end()
      }
      if (template.pause > 0) cluster.after(template.pause, () => send(at, template))
      else send(at, template)
    }
    const send = (at: number, template: FlowRequest): void => {
      const request = requestOf(template, saved, cluster.rootToken)
      const expect = expectationOf(template, saved)
      const { node, cluster: name } = template
      runOperation(
        cluster,
        counters,
        session,
        () => node ?? route(name ?? load.cluster),
        request,
        (result, cause) => {
          measurements.attempt(load.name, result, cause)
          if (result.kind === 'reply') measurements.flowAttempt(load.name, at, request, result.value)
        },
        (result) => {
          const missing = result.last?.kind === 'reply' ? saveFrom(template, result.last.value.reply, saved) : []
          const expected = expect === null ? null : expectationFor(cluster.runtime, expect)
          const isSuccess = isExpected(expected, result) && missing.length === 0
          measurements.operation(load.name, result, isSuccess)
          job.operation(request, result, isSuccess)
          next(at + 1)
        },
      )
    }
    next(0)
  }

  /** Flows start at these times, whether or not earlier ones have ended. */
  const arrive = (nextTime: () => Micros): void => {
    const next = (nth: number): void => {
      runFlow(nth, () => undefined)
      const at = nextTime()
      if (at < duration && started < flowsMax) cluster.after(micros(at - cluster.now()), () => next(nth + 1))
      else stop()
    }
    next(0)
  }

  switch (load.arrival.kind) {
    case 'once':
      isStopped = true
      for (let nth = 0; nth < Math.min(sessions.count, flowsMax); nth += 1) runFlow(nth, () => undefined)
      return
    case 'closed': {
      const { think } = load.arrival
      const loop = (nth: number): void => {
        if (cluster.now() >= duration || started >= flowsMax) return
        runFlow(nth, () => {
          if (cluster.now() < duration) cluster.after(micros(Math.max(think, THINK_MIN)), () => loop(nth))
        })
      }
      for (let nth = 0; nth < sessions.count; nth += 1) loop(nth)
      return cluster.after(duration, stop)
    }
    case 'constant-rate': {
      const { count, per, burst = 1 } = load.arrival
      return arrive(() => micros(Math.round(((started - (started % burst)) * per) / count)))
    }
    case 'poisson': {
      const { count, per, burst = 1 } = load.arrival
      const gap = sampler(
        { dist: 'exponential', mean: micros(Math.round((burst * per) / count)), min: micros(0) },
        cluster.random(`arrivals ${load.name}`),
      )
      return arrive(() => micros(cluster.now() + (started % burst === 0 ? gap() : 0)))
    }
  }
}

/** Without `expect`, an operation must succeed. */
function isExpected(expect: ReplyExpectation | null, end: Parameters<typeof checkReply>[1]): boolean {
  if (expect !== null) return checkReply(expect, end).length === 0
  const status = end.last?.kind === 'reply' ? end.last.value.reply.status : 0
  return status >= 200 && status < 300
}
