/** With `--liveness`, every scenario is valid and loses a minority of each cluster for good. */

import { createHistoryChecker } from '@fourtwelve/checker'
import { clustersOf, generateScenario, readScenarioFile, withFailover, withMinorityDown } from '@fourtwelve/fuzzer'
import { seconds } from '@fourtwelve/protocol'
import { startRun } from '@fourtwelve/scenario/simulated'
import { createRandomStreams } from '@fourtwelve/simulation'
import { expect, it } from 'vitest'
import { runs } from '../../../../test/kit/random-runs.ts'

function draw(seed: number) {
  const streams = (name: string) => createRandomStreams(seed).stream(name)
  const draft = generateScenario(streams, seed, null, seed % 5 === 0 ? 'openbao' : 'vault', seed % 2 === 0)
  return withFailover(withMinorityDown(draft, streams)).file
}

it('kills at least one node of each cluster, and fewer than half', () => {
  for (let seed = 0; seed < 200; seed += 1) {
    const file = draw(seed)
    const rows = [...(file.steps ?? []), ...(file.faults ?? [])].filter((row) => row['for'] === 'forever')
    const killed = new Set(rows.map((row) => (row['kill'] ?? row['target']) as string))
    for (const { name, standbys } of clustersOf(file)) {
      const down = [...killed].filter((node) => node.startsWith(name)).length
      expect(down).toBeGreaterThan(0)
      expect(2 * down).toBeLessThan(standbys + 1)
    }
  }
})

it('exercises majority-progress in most scenarios, and violates no invariant', () => {
  const count = runs(6)
  let held = 0
  for (let seed = 0; seed < count; seed += 1) {
    const checker = createHistoryChecker()
    startRun(readScenarioFile(draw(seed)), { realCrypto: null, observe: checker.observe }).runToEnd(seconds(600))
    const verdicts = checker.verdicts()
    expect(
      verdicts.filter(({ verdict }) => verdict === 'violated'),
      `seed ${seed}`,
    ).toEqual([])
    if (verdicts.some(({ name, verdict }) => name === 'majority-progress' && verdict === 'held')) held += 1
  }
  expect(held).toBeGreaterThan(count / 2)
})
