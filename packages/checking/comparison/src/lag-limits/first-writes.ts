/**
 * Tests a lag limit with a first job that creates something under a fixed name, such as a role, and then uses it. The
 * worst-case jobs miss that, because an ordinary job has created the same thing before their lag begins.
 */

import { micros, type Micros } from '@fourtwelve/protocol'
import { listChain, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { leaveOut } from './access-changes.ts'
import { listLinkedClients } from './dependencies.ts'
import { planJobs, timeFirstJobs } from './jobs-together.ts'
import type { LimitTest } from './limit-test.ts'
import { dryRun } from '../measuring/dry-run.ts'
import type { JobStep } from '../measuring/job-steps.ts'
import { listRoutesToStandby, ON_ACTIVE, type Route } from './routes.ts'
import type { Workload } from '../workloads/workload.ts'
import { listEarliestWrites, startLagAt } from './worst-case-jobs.ts'

export function listFirstWrites(scenario: Workload, reader: ClientLoad): readonly LimitTest[] {
  const writers = [reader, ...listChain(reader, scenario.clients)]
  // The built-in jobs need no such test. They depend only on secrets, and the worst-case jobs find every stale secret.
  if (scenario.isBuiltIn === true || !needsFixedWrite(scenario, writers)) return []
  const linked = listLinkedClients(scenario, [reader])
  const plan = (route: Route, lag: Micros): Scenario =>
    planJobs(scenario, linked, (one) => (one === reader ? route : ON_ACTIVE), 1, lag)
  return listRoutesToStandby(scenario, reader).flatMap((route) => {
    const times = timeFirstJobs(plan(route, micros(0)))
    const starts = writers.flatMap((writer) =>
      listEarliestWrites(listSteps(scenario, writer)).flatMap((at) => times.get(writer.name)?.[at] ?? []),
    )
    return [...new Set(starts)].map((sent): LimitTest => ({
      weakness: 'timing',
      // The lag begins just after the write is sent, so that the standby has everything that was committed before.
      plan: (lag) => ({ ...plan(route, lag), lag: startLagAt(scenario, micros(sent + 1), lag).lag }),
      control: () => plan(ON_ACTIVE, micros(0)),
    }))
  })
}

const listSteps = (scenario: Scenario, client: ClientLoad): readonly JobStep[] =>
  dryRun(scenario).jobs[scenario.clients.indexOf(client)] ?? []

/** Returns whether a job fails without the writes that every job of `writers` sends to the same path. */
function needsFixedWrite(scenario: Scenario, writers: readonly ClientLoad[]): boolean {
  const isFixed = (client: ClientLoad, at: number): boolean => {
    const isOfSession = client.flow[at]?.path.includes('${session}') === true
    return listSteps(scenario, client)[at]?.kind === 'write' && !isOfSession
  }
  if (!writers.some((writer) => writer.flow.some((_, at) => isFixed(writer, at)))) return false
  const clients = listLinkedClients(scenario, writers).map((client) => ({
    ...client,
    flow: client.flow.map((request, at) =>
      writers.includes(client) && isFixed(client, at) ? leaveOut(request) : request,
    ),
  }))
  return dryRun({ ...scenario, clients }).error !== null
}
