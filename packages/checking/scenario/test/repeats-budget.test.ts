/** The repeats of all conditions of a file end within one budget, which also counts the loading of each repeat. */

import { listUnmetConditions, parseScenario } from '@fourtwelve/scenario'
import { runWorkload, tryConditions } from '@fourtwelve/scenario/simulated'
import { expect, test } from 'vitest'

test('conditions whose repeats the budget cannot load are unknown', () => {
  const row = { every: '1h', for: '1s', do: 'hold', target: 'n0->n1' }
  const written = { steps: [{ get: 'sys/mounts', node: 'n1' }], faults: Array.from({ length: 200 }, () => row) }
  const { scenario } = parseScenario(JSON.stringify(written), { file: 'a.yaml' })
  const conditions = listUnmetConditions(scenario, runWorkload(scenario))
  let loads = 0
  const tried = tryConditions(conditions, {
    firstEvents: 0,
    scenario: { ...scenario, question: 'x'.repeat(4_000_000) },
    written,
    load: () => ((loads += 1), scenario),
    findHarm: () => null,
  })
  expect(loads).toBeLessThanOrEqual(4)
  expect(tried.filter(({ why }) => why?.startsWith('Its repeats would take too long')).length).toBeGreaterThan(195)
})
