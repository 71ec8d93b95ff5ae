/** Compiles the clients beside other work, so that the tests that run one at a time find them built. */

import { expect, test } from 'vitest'
import { leaveRowsToLong } from '../../kit/long-tests.ts'
import { shouldSkip } from '../../kit/skip.ts'
import { build, CLIENTS, SLOW_TO_BUILD, whyNot } from './clients.ts'

// `CLIENTS` has these only in `test:long`.
leaveRowsToLong(SLOW_TO_BUILD)

test.concurrent.for(CLIENTS.filter((client) => client.build.length > 0))(
  '$name builds in its pinned version',
  async (client, { skip }) => {
    skip(shouldSkip(await whyNot(client)))
    await expect(build(client)).resolves.toBeUndefined()
  },
)
