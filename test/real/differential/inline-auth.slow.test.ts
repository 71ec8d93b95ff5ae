/** Requests with inline authentication get the same answers from a real OpenBao and from OpenBao's dialect. */

import { describe, expect, test } from 'vitest'
import { FIRST_SEED, runs } from '../../kit/random-runs.ts'
import { lacks } from '../../kit/skip.ts'
import { inlineAuth } from './areas/inline-auth.ts'
import { findReferee } from './referees.ts'
import { comparisonText } from './report.ts'
import { search } from './search.ts'
import { useServers } from './start-servers.ts'

const referee = findReferee('openbao-dialect')
const requests = runs(150)
const REPEAT = `DIFFERENTIAL_SERVER=openbao-dialect DIFFERENTIAL_AREA=inline-auth FOURTWELVE_SEED=${FIRST_SEED} DIFFERENTIAL_REQUESTS=${requests} npx vitest run test/real/differential/differential`

describe.skipIf(lacks(referee.program, 'version'))('compared with OpenBao', () => {
  const getServers = useServers(referee)

  test('random requests with inline logins get the same answers', async () => {
    const found = await search(getServers(), { areas: [inlineAuth], seed: FIRST_SEED, requests })
    expect([...found.kinds.keys()], comparisonText(found, referee, REPEAT)).toEqual([])
    expect(found.total.requests).toBeGreaterThanOrEqual(requests)
  })
})
