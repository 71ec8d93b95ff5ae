/** Repeats a limit test for each place that can lag, unless all standbys are alike to the file's requests. */

import type { Scenario } from '@fourtwelve/scenario'
import { lagEverywhere, listLoneLags } from './hostile-lags.ts'
import type { ScheduleTest } from './limit-test.ts'
import { listDistinctStandbys, listNamedStandbys } from './routes.ts'

export function listPlacements(scenario: Scenario, test: ScheduleTest): readonly ScheduleTest[] {
  const hasNames = listNamedStandbys(scenario).length > 0
  if (!hasNames && scenario.topology.length === 1) return [test]
  return [lagEverywhere, ...listLoneLags(scenario)].flatMap((planLag) =>
    (hasNames ? listDistinctStandbys(scenario) : [1]).map((standby): ScheduleTest => ({
      ...test,
      schedule: (lag) => ({ planLag, standby, ...test.schedule(lag) }),
    })),
  )
}
