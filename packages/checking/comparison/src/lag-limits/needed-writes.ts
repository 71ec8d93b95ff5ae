/**
 * Tests a lag limit with a job that needs the write of a step or of another client, although it does not wait for it.
 * The standby has the job's token, but not that write. A standby that lags from the start has neither, and may forward
 * the request.
 */

import { micros, type Micros } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { listLinkedClients } from './dependencies.ts'
import { planJobs, timeFirstJobs } from './jobs-together.ts'
import type { LimitTest } from './limit-test.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { listRoutesToStandby, ON_ACTIVE, type Route } from './routes.ts'
import { turnStepsIntoClient } from './single-writes.ts'
import { startLagAt } from './worst-case-jobs.ts'

export function listNeededWrites(workload: Scenario, reader: ClientLoad): readonly LimitTest[] {
  const scenario = turnStepsIntoClient(workload)
  const linked = listLinkedClients(scenario, [reader])
  const others = scenario.clients.filter((client) => !linked.includes(client))
  if (others.length === 0 || dryRun({ ...scenario, clients: linked }).error === null) return []
  const plan = (route: Route, lag: Micros): Scenario =>
    planJobs(scenario, scenario.clients, (one) => (one === reader ? route : ON_ACTIVE), 1, lag)
  const times = timeFirstJobs(plan(ON_ACTIVE, micros(0)))
  const timeWrites = (clients: readonly ClientLoad[]): readonly Micros[] =>
    clients.flatMap((client) => {
      const steps = dryRun(scenario).jobs[scenario.clients.indexOf(client)] ?? []
      return (times.get(client.name) ?? []).filter((_, at) => steps[at]?.kind !== 'read')
    })
  const otherWrites = timeWrites(others).toSorted((a, b) => a - b)
  const starts = new Set(timeWrites(linked).flatMap((own) => otherWrites.find((time) => time > own) ?? []))
  const routes = listRoutesToStandby(scenario, reader)
  return [...starts].flatMap((begins) =>
    routes.map((route): LimitTest => ({
      weakness: 'shared-data',
      plan: (lag) => ({ ...plan(route, lag), lag: startLagAt(scenario, begins, lag).lag }),
      control: () => plan(ON_ACTIVE, micros(0)),
    })),
  )
}
