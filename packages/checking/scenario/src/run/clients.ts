/**
 * Runs the clients of a scenario. Each client runs its flow of requests once, at a rate, in a closed loop, or whenever
 * a writer that it waits for starts a job. No new job arrives after the scenario's duration, but a reader's `ahead` can
 * delay the start of a job beyond it.
 */

import { sampler, type Cluster } from '@fourtwelve/runtime-contract'
import { dialectOf, micros, type Micros } from '@fourtwelve/protocol'
import type { FinishedJob } from '../evaluate/jobs.ts'
import { findAwaited, findFirstWriter, listReaders, listWriters, measureLead } from '../model/hand-overs.ts'
import type { ClientLoad, Scenario, Share } from '../model/scenario.ts'
import type { ScheduledJob } from '../model/scheduled-job.ts'
import { getWrittenName } from '../model/situation.ts'
import { createMemory } from '../requests/operation.ts'
import { initialValues, type SavedValues } from '../requests/request.ts'
import { HandOver, type Reader } from './hand-overs.ts'
import { pickTime, runJob, type JobDeps } from './job.ts'
import { createLoadBalancer } from './load-balancer.ts'
import { createSessions, usesProxy, type Sessions } from './sessions.ts'
import { waitUntil } from './wait-until.ts'

/**
 * The minimum pause between two jobs of a closed loop. With no `think` time and no network delay, the loop would
 * otherwise never let simulated time advance.
 */
export const THINK_MIN: Micros = micros(1)

/** A client that is not split among programs runs all of its jobs. */
const WHOLE: Share = { at: 0, of: 1 }
/**
 * A client's rate is rounded to this many digits, to remove the floating-point error of its division among programs.
 */
const RATE_DIGITS = 12

interface ClientDeps extends JobDeps {
  readonly shared: SavedValues
  readonly onJob: (job: FinishedJob, waited: number) => void
}

/** Starts all clients of a scenario. `done` is called once for each client, after its last job has ended. */
export function runClients(cluster: Cluster, scenario: Scenario, deps: ClientDeps, done: () => void): void {
  const { clients } = scenario
  const readers = new Map<ClientLoad, Reader>()
  const proxies = new Map(clients.map((load) => [load, createMemory()]))
  const balancer = createLoadBalancer(cluster, scenario)
  const runners = clients.map((load) => {
    // Clients that use a Vault Proxy and are linked by hand-overs share one Proxy, because a Proxy only helps if the
    // reader uses the writer's.
    const memory = usesProxy(load) ? proxies.get(findFirstWriter(load, clients)) : undefined
    const sessions = createSessions(cluster, balancer, load, dialectOf(scenario.server), memory)
    const runner = createRunner(cluster, scenario, load, { ...deps, sessions, readers }, done)
    readers.set(load, runner)
    return runner
  })
  for (const { start } of runners) start()
}

interface RunnerDeps extends ClientDeps {
  readonly sessions: Sessions
  readonly readers: ReadonlyMap<ClientLoad, Reader>
}

interface FlowOptions {
  readonly due?: Micros
  readonly ended?: () => void
  readonly paired?: { readonly takes: HandOver; readonly writerBeginsIn: number }
}

function createRunner(
  cluster: Cluster,
  scenario: Scenario,
  load: ClientLoad,
  deps: RunnerDeps,
  done: () => void,
): Reader & { readonly start: () => void } {
  const { clients } = scenario
  const { sessions, readers, measurements, onJob } = deps
  const { arrival, flow } = load
  const { schedule } = cluster
  const duration = scenario.duration ?? micros(0)
  const flowsMax = load.flowsMax ?? Infinity
  const { at: first, of: copies } = arrival.share ?? WHOLE
  /** Returns the number that a job of this copy has among the jobs of all copies of the client. */
  const numberInWhole = (nth: number): number => nth * copies + first
  const countInWhole = (count: number): number =>
    copies === 1 ? count : Number((count * copies).toPrecision(RATE_DIGITS))
  const ownReaders = listReaders(load, clients)
  const lead = measureLead(load, clients)
  const hasLists = 'ahead' in arrival || flow.some(({ longerPauses }) => longerPauses !== undefined)
  const draws = hasLists ? cluster.random(`pauses ${load.name}`) : null
  let writers = listWriters(load, clients).length
  let handOvers = 0
  let started = 0
  let running = 0
  let isStopped = false

  const after = (delay: number, act: () => void): void => (delay > 0 ? cluster.after(micros(delay), act) : act())
  const finishIfIdle = (): void => {
    if (!isStopped || running > 0) return
    for (const reader of ownReaders) readers.get(reader)?.loseWriter()
    done()
  }
  const stop = (time: number = cluster.now()): void => {
    isStopped = true
    if (arrival.kind !== 'once') measurements.arrivals.set(load.name, { jobs: started, time })
    finishIfIdle()
  }

  const runFlow = (position: number, { due, ended, paired }: FlowOptions = {}): void => {
    const scheduled = load.scheduled?.[position]
    const nth = scheduled?.nth ?? position
    // New sessions are numbered within the copy, so that the sessions of each program start on all nodes in turn.
    const routed = sessions.forFlow(load.sessions === null ? nth : numberInWhole(nth))
    const suffix = load.sessions === null ? `-${numberInWhole(nth) + 1}` : routed.session.name.slice(load.name.length)
    const name = paired?.takes.session ?? getWrittenName(load) + suffix
    const drawn = load.drawn?.[started % load.drawn.length]
    const draw = drawn?.pauses ?? draws?.unit() ?? 0
    const ahead = 'ahead' in arrival ? pickTime(arrival.ahead, draw) : 0
    const beginsIn = paired === undefined ? lead : paired.writerBeginsIn - ahead
    const gives = new Map(
      flow.flatMap(({ handOver }) => (handOver === undefined ? [] : [[handOver, new HandOver(name)]])),
    )
    const plan = {
      // The fields are copied one by one for speed: after a spread, V8 adds each further field on a slow path.
      session: routed.session,
      route: routed.route,
      adapt: routed.adapt,
      load,
      nth: position,
      scheduled,
      drawn,
      due: due === undefined ? undefined : micros(due + Math.max(0, beginsIn)),
      draw,
      gives,
      takes: paired?.takes ?? null,
      saved: initialValues(deps.shared, name),
    }
    started += 1
    running += 1
    for (const reader of ownReaders) {
      const handOver = gives.get(findAwaited(reader) ?? '')
      if (handOver !== undefined) readers.get(reader)?.pair(handOver, beginsIn)
    }
    after(beginsIn, () =>
      runJob(cluster, plan, deps, (job) => {
        if (job !== null) {
          const finished = job.end(cluster.now())
          measurements.job(finished, job)
          onJob(finished, job.waited)
        }
        ended?.()
        running -= 1
        finishIfIdle()
      }),
    )
  }

  /**
   * Schedules a job now and at each time that `nextTime` returns, whether or not earlier jobs have ended. It stops at
   * the scenario's duration or the client's `flows_max`. Of the copies of a split client, only the first starts now.
   * `nextTime` gets the time at which the last job was due.
   */
  const arrive = (jobsPerMicro: number, nextTime: (last: Micros) => Micros, startsNow = first === 0): void => {
    const planAfter = (last: Micros): void => {
      const at = nextTime(last)
      if (at < duration && started < flowsMax) waitUntil(cluster, at, () => begin(at))
      else stop(Math.max(cluster.now(), Math.min(Math.max(at, started / jobsPerMicro), duration)))
    }
    const begin = (at: Micros): void => {
      const now = cluster.now()
      const due = schedule === undefined ? now : at
      const overdue = Math.min(flowsMax - started, (Math.min(now, duration) - due) * jobsPerMicro)
      if (schedule?.admit(due, overdue) === false) return stop()
      runFlow(started, { due })
      planAfter(due)
    }
    if (startsNow) begin(micros(0))
    else planAfter(micros(0))
  }

  const startScheduled = (jobs: readonly ScheduledJob[]): void => {
    const begin = (position: number): void => {
      const next = jobs.findIndex(({ nth }, at) => at > position && nth === jobs[position]?.nth)
      const ended = (): void => {
        if (arrival.kind === 'closed' && jobs[next]?.startsAt === null) cluster.after(arrival.think, () => begin(next))
      }
      runFlow(position, { ended })
      if (started === jobs.length) stop()
    }
    for (const [at, { startsAt }] of jobs.entries()) if (startsAt !== null) cluster.after(startsAt, () => begin(at))
  }

  const start = (): void => {
    if (load.scheduled !== undefined && arrival.kind !== 'per-hand-over') return startScheduled(load.scheduled)
    switch (arrival.kind) {
      case 'per-hand-over':
        return
      case 'once':
        for (let nth = 0; numberInWhole(nth) < sessions.count && nth < flowsMax; nth += 1) runFlow(nth)
        return stop()
      case 'closed': {
        const loop = (nth: number): void => {
          if (isStopped || cluster.now() >= duration || started >= flowsMax) return
          const ended = (): void => {
            if (cluster.now() < duration) cluster.after(micros(Math.max(arrival.think, THINK_MIN)), () => loop(nth))
          }
          runFlow(nth, { ended })
        }
        after(arrival.startsAt ?? 0, () => {
          for (let nth = 0; numberInWhole(nth) < sessions.count; nth += 1) loop(nth)
        })
        return waitUntil(cluster, duration, () => stop())
      }
      case 'constant-rate': {
        const { count, per, burst = 1, dueTimes } = arrival
        if (dueTimes !== undefined) return arrive(count / per, () => dueTimes[started] ?? duration, false)
        const whole = countInWhole(count)
        const findTime = (nth: number): Micros => micros(Math.round(((nth - (nth % burst)) * per) / whole))
        return arrive(count / per, () => findTime(numberInWhole(started)))
      }
      case 'poisson': {
        const { count, per, burst = 1 } = arrival
        const gap = sampler(
          { dist: 'exponential', mean: micros(Math.round((burst * per) / count)), min: micros(0) },
          cluster.random(`arrivals ${load.name}`),
        )
        return arrive(count / per, (last) => micros(last + (started % burst === 0 ? gap() : 0)))
      }
    }
  }

  return {
    start,
    pair(takes, writerBeginsIn) {
      handOvers += 1
      const owed = arrival.kind === 'per-hand-over' ? handOvers * countInWhole(arrival.count) : 0
      for (let nth = started; numberInWhole(nth) < owed && nth < flowsMax; nth += 1)
        runFlow(nth, { paired: { takes, writerBeginsIn } })
    },
    loseWriter() {
      writers -= 1
      // A reader adds no time to the arrivals, because its jobs start with those of its writers.
      if (writers === 0) stop(0)
    },
  }
}
