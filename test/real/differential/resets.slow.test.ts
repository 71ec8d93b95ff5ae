/** A sequence leaves nothing behind that could expire during a later one, and change its answers. */

import { describe, expect, test } from 'vitest'
import { lacks } from '../../kit/skip.ts'
import { step } from './areas/area.ts'
import { database, MOUNT } from './areas/database.ts'
import { findReferee } from './referees.ts'
import { runSequence } from './run-sequence.ts'
import type { Sequence } from './sequence.ts'
import { useServers } from './start-servers.ts'

const referee = findReferee(undefined)

describe.skipIf(lacks(referee.program, 'version'))('on both servers, the end of a sequence', () => {
  const getServers = useServers(referee)

  async function expectLastAnswers(sequence: Sequence, expected: object) {
    expect((await runSequence(getServers(), sequence)).at(-1)).toMatchObject({ real: expected, ours: expected })
  }

  test('unlocks its users', async () => {
    const list = step('GET', 'sys/locked-users')
    const lock = [
      step('POST', 'sys/auth/${run}', { type: 'userpass' }),
      step('POST', 'auth/${run}/users/ann', { password: 'pw' }),
      ...Array.from({ length: 6 }, () => step('POST', 'auth/${run}/login/ann', { password: 'wrong' }, { token: null })),
    ]
    await expectLastAnswers([...lock, list], { body: { data: { total: 1 } } })
    await expectLastAnswers([list], { body: { data: { total: 0 } } })
  })

  test('removes a lease whose database connection was deleted', async () => {
    const list = step('LIST', 'sys/leases/lookup/')
    const orphan = [...database.opening, step('GET', `${MOUNT}/creds/app`), step('DELETE', `${MOUNT}/config/main`)]
    await expectLastAnswers([...orphan, list], { status: 200 })
    await expectLastAnswers([list], { status: 404 })
  })
})
