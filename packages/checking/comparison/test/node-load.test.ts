import { CHANGES, estimateCapacity, judge, NO_JOBS, parseMitigation, recommend } from '@fourtwelve/comparison'
import { expect, it } from 'vitest'
import { acrossClusters, jobs, load, LOGIN, READ, run, WRITE } from './run-comparison.ts'

const FEW = { duration: '1s' }
/** The end of a service token costs the active node and each standby so many microseconds. */
const [END, APPLY_END] = [3996, 2016]
const asRoot = ({ token: _token, ...request }) => request

/** Returns the CPU time in microseconds that one job costs the active node and the busiest standby. */
async function measure(workload) {
  const { activeLoad, standbyLoad, jobRate } = await run(workload)
  return [activeLoad, standbyLoad].map((share) => Math.round((share * 2e6) / jobRate))
}

it.each([
  ['a read on the active node', asRoot(READ), 'n0', {}, [1400, 0]],
  ['a read on a standby', asRoot(READ), 'n1', {}, [0, 1400]],
  ['a forwarded read', asRoot(READ), 'n1', { disable_performance_standby: true }, [1400 + 518, 868]],
  ['a write, which each standby applies', asRoot(WRITE), 'n0', {}, [3600, 972]],
  ['a login whose password a standby checks', LOGIN, 'n1', {}, [3600 + 518 + END, 85_000 + 868 + 1980 + APPLY_END]],
])('charges each node for %s', async (_, request, routing, server, micros) => {
  expect(await measure(load(jobs([], { client: { flow: [request], routing }, server }), FEW))).toEqual(micros)
})

const CREATE = {
  post: 'auth/token/create',
  body: { policies: ['default'], ttl: '1h' },
  save: { child: 'auth.client_token', accessor: 'auth.accessor' },
}
const REVOKE_SELF = { post: 'auth/token/revoke-self', token: 'child' }
const createWith = (body) => ({ ...CREATE, body: { ...CREATE.body, ...body } })

it.each([
  ['outlives the run', [CREATE], 0],
  ['expires during the run', [createWith({ ttl: '1s' }), { ...READ, token: 'root', pause: '2s' }], 1],
  ['revokes itself', [CREATE, REVOKE_SELF], 1],
  [
    'is revoked by its accessor',
    [CREATE, { post: 'auth/token/revoke-accessor', token: 'root', body: { accessor: '${accessor}' } }],
    1,
  ],
  ['is revoked twice', [CREATE, REVOKE_SELF, { post: 'auth/token/revoke', body: { token: '${child}' } }], 2],
])('charges the end of a token once if the token %s', async (_, flow, laterRequests) => {
  const micros = await measure(load(jobs([], { client: { flow, routing: 'n0' } }), FEW))
  expect(micros).toEqual([3600 + END + laterRequests * 1400, 1980 + APPLY_END])
})

it('charges nothing for the end of a batch token', async () => {
  const client = { flow: [createWith({ type: 'batch' })], routing: 'n0' }
  expect(await measure(load(jobs([], { client }), FEW))).toEqual([3600, 0])
})

it("scales the end of a token with the user's time of a write", async () => {
  const file = jobs([], { client: { flow: [CREATE], routing: 'n0' }, server: { service_time: { write: '3600us' } } })
  expect(await measure(load(file, FEW))).toEqual([2 * (3600 + END), 2 * (1980 + APPLY_END)])
})

it('charges a batch login of a built-in workload its own time', async () => {
  const [active] = await measure(CHANGES.batch.apply(load('jwt', { ...FEW, standbys: '0' })))
  expect(active).toBe(710 + 2 * 1400)
})

it("charges a secondary for the primary's writes", async () => {
  const file = acrossClusters(WRITE, READ)
  file.topology.clusters.east.standbys = 0
  file.clients[0].flow = [asRoot(WRITE)]
  expect(await measure(load(file, FEW))).toEqual([3600, 972])
})

it('scales the highest rate with the cores and the room that other traffic leaves', async () => {
  const findRate = async (flags) => {
    const workload = CHANGES['active-only'].apply(load('job', { ...FEW, ...flags }))
    return estimateCapacity({ totals: await run(workload) }, workload)?.jobsPerSecond
  }
  const flags = [{}, { cores: '7' }, { active_busy: '60%' }, { rate: '20/s' }]
  expect(await Promise.all(flags.map(findRate))).toEqual([143, 500, 57.2, 143])
  expect(load('job', { cores: '7' }).serviceTime.read).toBe(200)
})

it.each([
  [1, 0.5],
  [4, 2],
])('lets %i sessions that wait for each response use at most one core each', async (sessions, loadMax) => {
  const client = { flow: [asRoot(READ)], routing: 'n0', arrival: { closed: true }, sessions }
  const { activeLoad } = await run(load(jobs([], { client, network: { client: '200us' } }), { duration: '20ms' }))
  expect(activeLoad).toBeLessThan(loadMax)
  expect(activeLoad).toBeGreaterThan(loadMax / 2)
})

it("refuses cores that are no count, or that contradict the user's service times", () => {
  for (const cores of ['0', '1.5', 'many', '257']) expect(() => load('job', { cores })).toThrow('cores: must be')
  expect(() => load('job', { cores: '4', 'server.service_time.read': '1ms' })).toThrow('remove one')
})

const WORKLOAD = load('job', { lag: '1s' })
const row = (name, limit, loads) => ({
  mitigation: parseMitigation(name),
  limit,
  totals: { ...NO_JOBS, jobs: 1, times: [1], operations: 1, onActive: 1, ...loads },
})

it('recommends the least overloaded row if every row overloads the active node', () => {
  const rows = [row('active-only', 'any', { activeLoad: 2 }), row('read-your-writes', 1_500_000, { activeLoad: 1.1 })]
  expect(recommend(rows, WORKLOAD)?.best).toBe(rows[1])
})

it.each(['activeLoad', 'standbyLoad'])(
  'ranks a row with %s above 1 below those that work, and above the rest',
  (node) => {
    const rows = [
      row('fast-retry', 'any', { [node]: 1 }),
      row('read-your-writes', 1_500_000, { [node]: 0.9 }),
      row('disable-performance-standby', 'any', { [node]: 2 }),
      row('sticky', 1_500_000, { [node]: 2 }),
      row('go', 500_000, {}),
    ]
    expect(rows.map((one) => judge(one, WORKLOAD))).toEqual(['safe', 'no-margin', 'no-margin', 'no-margin', 'by-luck'])
    expect(recommend(rows.toReversed(), WORKLOAD)?.order).toEqual(rows)
    expect(recommend(rows.slice(1), WORKLOAD)?.outOfReach).toBeNull()
  },
)
