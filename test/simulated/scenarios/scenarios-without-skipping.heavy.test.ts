/** With `skip_idle_time: false`, the scenarios that wait for more than a minute have the fingerprints of 1.5.0. */

import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { runScenario } from '../../kit/run-scenario.ts'

test.each([
  ['37-terraform-403-in-long-apply.yaml', '4950b1465bf6b280'],
  ['40-token-ends-despite-renewal.yaml', 'd033fd98dbcdebbc'],
])('%s has the fingerprint %s', async (file, fingerprint) => {
  const path = fileURLToPath(new URL(`../../../scenarios/${file}`, import.meta.url))
  expect((await runScenario(path, { set: [['skip_idle_time', 'false']] })).fingerprint).toBe(fingerprint)
})
