/** A batch token has no index, so without X-Vault-Index no node returns 412 for it. */

import { fileURLToPath } from 'node:url'
import type { ReplyRecord } from '@fourtwelve/protocol'
import { reproCommand } from '@fourtwelve/report'
import type { Setting } from '@fourtwelve/scenario'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runScenario } from '../../kit/run-scenario.ts'

const FILE = 'test/simulated/statistics/batch-token.yaml'
const PATH = fileURLToPath(new URL('batch-token.yaml', import.meta.url))

const lagMs = fc.integer({ min: 0, max: 20_000 })
/** Often close to the lag. */
const lagAndWaitMs = fc.oneof(
  fc.tuple(lagMs, lagMs),
  fc.tuple(lagMs, fc.integer({ min: -2, max: 2 })).map(([lag, more]) => [lag, Math.max(0, lag + more)] as const),
)

test('a batch token gets 403 while its parent has not arrived, and never 412', async () => {
  const node = fc.constantFrom('n0', 'n1', 'n2', 'n3')
  const token = fc.constantFrom('orphan', 'child')
  await fc.assert(
    fc.asyncProperty(lagAndWaitMs, node, token, async ([lag, wait], reader, used) => {
      const set: readonly Setting[] = [
        ['lag', `${lag}ms`],
        // Half a millisecond more than the lag is enough for the network.
        ['steps.3.wait', `${wait}.5ms`],
        ['steps.4.node', reader],
        ['steps.4.token', used],
      ]
      const replies: ReplyRecord[] = []
      const { seed } = await runScenario(PATH, {
        set,
        observe: (record) => {
          if (record.kind === 'reply') replies.push(record)
        },
      })
      const isUsable = used === 'orphan' || reader === 'n0' || wait >= lag
      const statuses = [200, 200, 200, isUsable ? 200 : 403]
      expect(
        replies.map(({ status }) => status),
        reproCommand({ file: FILE, seed, set }),
      ).toEqual(statuses)
    }),
  )
})
