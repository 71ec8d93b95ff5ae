/** Tests the limits of jobs whose failure a wait, a step or the route of the search could hide. */

import { applyMitigation, dryRun, findLagLimit, parseMitigation } from '@fourtwelve/comparison'
import { milliseconds, seconds } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { DATABASE_JOBS, jobs, load, LOGIN, READ, run, WRITE } from './run-comparison.ts'

function findLimit(file, mitigation = 'none') {
  const workload = applyMitigation(parseMitigation(mitigation), load(file))
  return findLagLimit(workload, { jobTime: dryRun(workload).time, run })
}

describe('a request that needs an earlier write, and writes itself', () => {
  const OTHER = { ...WRITE, post: 'secret/data/${session}' }
  const ROLE = { post: 'database/roles/${session}', token: 'tok', body: { db_name: 'pg', creation_statements: 'a' } }
  const CREDENTIALS = { get: 'database/creds/${session}', token: 'tok', pause: '500ms' }
  const SECRET_ID = { post: 'auth/approle/role/app/secret-id', token: 'tok', save: { id: 'data.secret_id' } }
  const USE_ID = { post: 'auth/approle/login', token: 'none', body: { role_id: 'app', secret_id: '${id}' } }
  const [mount, config] = DATABASE_JOBS.given.requests
  const requests = [
    mount,
    { ...config, body: { ...config.body, allowed_roles: '*' } },
    { put: 'sys/auth/approle', body: { type: 'approle' } },
    { put: 'auth/approle/role/app', body: { role_id: 'app' } },
  ]
  const reader = { name: 'reader', arrival: { per_hand_over: 1 }, routing: 'random' }
  const handOver = (write, flow) => {
    const file = jobs([{ ...write, hand_over: 'role' }], { requests })
    return { ...file, clients: [...file.clients, { ...reader, flow }] }
  }

  it.each([
    ['database credentials', jobs([ROLE, OTHER, OTHER, CREDENTIALS], { requests })],
    ['a login', jobs([SECRET_ID, OTHER, OTHER, { ...USE_ID, pause: '500ms' }], { requests })],
    [
      'credentials of a role that only the first job creates',
      jobs([{ ...ROLE, post: 'database/roles/new' }, OTHER, { ...CREDENTIALS, get: 'database/creds/new' }], {
        requests,
      }),
    ],
    [
      "another job's login",
      handOver(SECRET_ID, [
        { ...OTHER, token: 'root', after: 'role' },
        { ...USE_ID, pause: '500ms' },
      ]),
    ],
    [
      "another job's credentials",
      handOver({ ...ROLE, post: 'database/roles/new' }, [
        { ...OTHER, token: 'root', after: 'role' },
        { ...CREDENTIALS, get: 'database/creds/new', token: 'root' },
      ]),
    ],
  ])('limits the lag to the pause before %s', async (_, file) => {
    expect(await findLimit(file, 'new-token-forwarding')).toMatchObject({ limit: milliseconds(500) })
  })
})

describe('a request in the steps', () => {
  const withStep = (step) =>
    jobs([READ], { client: { mitigation: 'go-retry-5' }, duration: '25s', steps: [{ wait: '8s' }, step] })

  it.each([
    [{ node: 'n0', put: 'sys/step-down', expect: 204 }, { step_down: 'active' }],
    [{ node: 'n1', put: 'sys/step-down' }, { step_down: 'active' }],
    [{ node: 'n0', put: 'sys/step-down', expect: { within: '5s' } }, { step_down: 'active' }],
    [{ node: 'n0', put: 'sys/seal' }, { kill: 'n0' }],
    [{ node: 'n0', put: 'sys/step-down', token: 'none', expect: 403 }, { wait: '1s' }],
  ])('%j gives the limit of %j', async (request, other) => {
    const found = await findLimit(withStep(request))
    expect(found.limit).toBeLessThanOrEqual(seconds(15))
    expect(found).toEqual(await findLimit(withStep(other)))
  })
})

it('an outage lowers the limit if a job then holds a lock until the next job starts', async () => {
  const take = { post: 'secret/data/lock', body: { options: { cas: 0 }, data: { by: 'job' } } }
  const client = { arrival: { rate: '1/s' }, flow: [take, { delete: 'secret/metadata/lock' }] }
  const findLimitWith = (...faults) => findLimit(jobs([], { client, faults }), 'unconditional-forward')
  const pause = { at: '2s', do: 'pause', target: 'n1' }
  expect(await findLimitWith({ ...pause, for: '2s' })).toEqual({ limit: 0, weakness: 'outage' })
  expect(await findLimitWith({ ...pause, for: '200ms' })).toEqual(await findLimitWith())
})

describe('logins in a secondary', () => {
  const inSecondary = (arrival, { hasLoggedIn = false, cluster = 'west' } = {}) => {
    const file = jobs([READ], {
      topology: { clusters: { east: { standbys: 2 }, west: { standbys: 2 } } },
      client: { cluster, arrival },
    })
    return hasLoggedIn ? file : { ...file, given: { ...file.given, requests: [] } }
  }

  it.each(['sticky+longer-wal-wait', 'active-only'])('with %s are safe up to the time between them', async (name) => {
    const found = await findLimit(inSecondary({ rate: '2/s' }), name)
    expect(found).toEqual({ limit: milliseconds(500), weakness: 'secondary-login' })
  })

  it('can come together if they arrive at random', async () => {
    const { limit, weakness } = await findLimit(inSecondary({ rate: '1/min', executor: 'poisson' }), 'active-only')
    expect([limit < milliseconds(50), weakness]).toEqual([true, 'secondary-login'])
  })

  it.each([{ hasLoggedIn: true }, { cluster: 'east' }])('are safe at any lag with %j', async (options) => {
    expect(await findLimit(inSecondary({ rate: '2/s' }, options), 'active-only')).toEqual({ limit: 'any' })
  })

  it('are not blamed for a secret that the secondary lacks', async () => {
    const file = inSecondary({ rate: '1/min' })
    const flow = [{ ...WRITE, token: 'root', cluster: 'east' }, LOGIN, READ]
    const { weakness } = await findLimit({ ...file, clients: [{ ...file.clients[0], flow }] }, 'active-only')
    expect(weakness).toBe('timing')
  })
})
