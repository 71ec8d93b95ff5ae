/**
 * Tests a lag limit with a client that only reads, but remembers an index. OpenBao also returns an index with a read,
 * so such a client learns of other jobs' writes on the active node, and then requires them of a standby.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { micros, type Micros } from '@fourtwelve/protocol'
import { hasHandOver, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { keepsIndex } from './jobs-together.ts'
import { withConstantLag, type LimitTest } from './limit-test.ts'
import { dryRun, removeFaults } from '../measuring/dry-run.ts'
import { followRoute, ON_ACTIVE, restrictRoutes, type Route } from './routes.ts'
import { APART, putOff } from './worst-case-jobs.ts'

const AFTER_FIRST: Route = { from: 1, until: Infinity }

export function listLearnedIndexes(scenario: Scenario, reader: ClientLoad): readonly LimitTest[] {
  const { jobs, time } = dryRun(scenario)
  const onlyReads = jobs[scenario.clients.indexOf(reader)]?.every(({ kind }) => kind === 'read') === true
  const remembers = CLIENT_PRESETS[reader.mitigation].index.kind === 'remember'
  const canSwitch = restrictRoutes(reader, [AFTER_FIRST]).includes(AFTER_FIRST)
  if (!onlyReads || !remembers || !canSwitch || hasHandOver([reader])) return []
  // A job of one request can only get the index from the job before it.
  const flow = reader.flow.length === 1 && keepsIndex(reader) ? [...reader.flow, ...reader.flow] : reader.flow
  const plan = (route: Route, lag: Micros): Scenario => {
    const late = putOff(followRoute(scenario, { ...reader, flow }, route), 0, time + APART)
    const clients = scenario.clients.map((one) => (one === reader ? late : followRoute(scenario, one, ON_ACTIVE)))
    return withConstantLag({ ...removeFaults(scenario), clients, duration: APART }, lag)
  }
  return [
    {
      weakness: 'shared-data',
      plan: (lag) => plan(AFTER_FIRST, lag),
      control: () => plan(ON_ACTIVE, micros(0)),
      countsOnlyFailures: true,
      isHypothetical: true,
    },
  ]
}
