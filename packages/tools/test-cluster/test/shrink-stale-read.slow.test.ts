/** A stale read shrinks to the smallest lag that causes it, whichever route the first failure had. */

import { anyConditions, simulate } from '@fourtwelve/test-cluster/fixture'
import fc from 'fast-check'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { sampleRows } from '../../../../test/kit/long-tests.ts'
import { listSeeds } from '../../../../test/kit/random-runs.ts'
import { createClient, given } from './simulated-client.ts'

test.each(
  sampleRows(3, [
    { job: 'reads its write back', smallest: '1ms' },
    { job: 'logs in three times first', logins: 3, smallest: '1ms' },
    { job: 'writes three times', writes: 3, smallest: '1ms' },
    { job: 'waits before it reads', waitMs: 100, smallest: '101ms' },
    { job: 'always has some lag', lag: '50ms..5s', smallest: '50ms' },
  ]),
)('a job that $job shrinks to $smallest', async ({ logins = 1, writes = 1, waitMs = 0, lag = '0s..5s', smallest }) => {
  const property = fc.asyncProperty(anyConditions({ lag }), (conditions) =>
    simulate({ ...conditions, given }, async ({ url }) => {
      const client = createClient(url, 6)
      for (let login = 1; login < logins; login++) await client.logIn()
      const token = await client.logIn()
      for (let count = 1; count <= writes; count++) await client.write(token, count)
      if (waitMs > 0) await sleep(waitMs)
      expect(await client.read(token)).toBe(writes)
    }),
  )
  for (const seed of listSeeds(1))
    expect.soft((await fc.check(property, { seed })).counterexample, `seed ${seed}`).toMatchObject([{ lag: smallest }])
})
