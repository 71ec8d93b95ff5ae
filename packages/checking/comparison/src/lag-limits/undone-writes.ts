/**
 * Tests a lag limit on a standby that has a write, but not the later write that undoes it. For example, the standby has
 * the lock of an earlier job, but not the lock's deletion. A standby that lags from the start has neither, and so gives
 * the right answer by accident.
 */

import { micros, type Micros } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { findSharedReads, listLinkedClients } from './dependencies.ts'
import { JOBS_TOGETHER, planJobs, timeFirstJobs } from './jobs-together.ts'
import type { LimitTest } from './limit-test.ts'
import { ON_ACTIVE, ON_STANDBY, restrictRoutes, type Route } from './routes.ts'
import { startLagAt } from './worst-case-jobs.ts'

export function listUndoneWrites(scenario: Scenario, reader: ClientLoad): readonly LimitTest[] {
  const shared = findSharedReads(scenario, reader)
  return reader.flow.flatMap((_, read) => {
    const writes = shared.filter((one) => one.read === read)
    if (writes.length < 2 || !writes.some(({ canFailJob }) => canFailJob)) return []
    const clients = listLinkedClients(scenario, [reader, ...writes.map(({ writer }) => writer)])
    const plan = (route: Route, lag: Micros): Scenario =>
      planJobs(scenario, clients, (one) => (one === reader ? route : ON_ACTIVE), JOBS_TOGETHER, lag)
    return restrictRoutes(reader, [{ from: read, until: read + 1 }, ON_STANDBY]).flatMap((route) => {
      if (route === ON_ACTIVE) return []
      const times = timeFirstJobs(plan(route, micros(0)))
      const starts = new Set(writes.flatMap(({ writer, write }) => times.get(writer.name)?.[write] ?? []))
      // `listTestsTogether` already tests a standby that lags from the start.
      starts.delete(micros(0))
      return Array.from(starts, (begins): LimitTest => ({
        weakness: 'shared-data',
        plan: (lag) => ({ ...plan(route, lag), lag: startLagAt(scenario, begins, lag).lag }),
        control: () => plan(ON_ACTIVE, micros(0)),
      }))
    })
  })
}
