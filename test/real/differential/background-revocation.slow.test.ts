/** A revocation with `sync: false` responds before it is done, and has the same result on both servers. */

import { describe, expect, test } from 'vitest'
import { lacks } from '../../kit/skip.ts'
import { step } from './areas/area.ts'
import { findReferee } from './referees.ts'
import { runSequence } from './run-sequence.ts'
import { useServers } from './start-servers.ts'

const referee = findReferee(undefined)

/** With this many leases, Vault is usually still revoking them when a request directly follows its response. */
const LEASES = 100
const PREFIX = 'auth/token/create/${run}'

describe.skipIf(lacks(referee.program, 'version'))('compared with Vault', () => {
  const getServers = useServers(referee)

  test('a revocation in the background removes all leases of a prefix', async () => {
    const result = await runSequence(getServers(), [
      step('POST', 'auth/token/roles/${run}', { allowed_policies: 'default' }),
      ...Array.from({ length: LEASES }, () => step('POST', PREFIX, { ttl: '1h' })),
      step('POST', `sys/leases/revoke-prefix/${PREFIX}`, { sync: false }),
      step('LIST', `sys/leases/lookup/${PREFIX}`),
    ])
    expect(result.slice(-3).map(({ real, ours }) => [real.status, ours.status])).toEqual([
      [200, 200],
      [202, 202],
      [404, 404],
    ])
  })
})
