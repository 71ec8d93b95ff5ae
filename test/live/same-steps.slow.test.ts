/**
 * Steps and clients mean the same in a simulation and on a live cluster, and both runtimes count them alike.
 *
 * The comparison leaves out what depends on timing or on the winner of an election. After an election, no node's name
 * is compared. A standby's response is compared only if the standby is held, or has just caught up.
 */

import * as fc from 'fast-check'
import { parseScenario } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { runLive } from '../../packages/fourtwelve/dist/runners/live-run.js'
import { simulateScenario } from '../../packages/fourtwelve/dist/runners/simulate-scenario.js'
import { runJson } from '../../packages/fourtwelve/test/commands/run/files.ts'
import { runs } from '../kit/random-runs.ts'

const write = (value, node = 'active') => ({ put: 'secret/data/a', node, body: { data: { value } } })
const read = (node, more = {}) => ({ get: 'secret/data/a', node, ...more })
const ELECTED = { wait_until: 'active' }
const CAUGHT_UP = { wait_until: 'applied', node: 'standby' }
const ODD_PATHS = ['secret/data//a', 'secret/data/./a', 'secret/data/b/..', 'sys', 'secret/data/.a', 'secret/data/a\tb']

/** An active node also writes by itself as time passes, and a failover can take more than one election. */
function countEvents({ measurements }) {
  const counts = measurements.counts()
  return { ...counts, wal_entries: null, storage_writes: null, elections: counts.elections > 0 }
}

/** A fault keeps a standby behind, although a new log begins. */
const keepBehind = (fault, replacing, ending) => (n) => [
  ...replacing.slice(0, -1),
  fault,
  replacing.at(-1),
  { ...write(n), save: { written: 'index' } },
  { wait: '50ms' },
  read('n1', { index: 'written' }),
  ending,
]
const RESTORE = [{ backup: true }, { restore: true }]
const PROMOTE = [{ promote: true }]
const lagBy = (lag) => ({ link: 'n0->n1', lag })

/** Each move gets a number, and returns its steps. `kills` counts toward the minority that may be down. */
const MOVES = {
  write: { steps: (n) => [write(n), read('active')] },
  catchUp: { steps: (n) => [write(n), CAUGHT_UP, read('standby')] },
  hold: {
    steps: (n) => [
      write(-1),
      CAUGHT_UP,
      { hold: 'active->standby' },
      { ...write(n), save: { written: 'index' } },
      read('standby'),
      read('standby', { index: 'written' }),
      { release: 'active->standby' },
    ],
  },
  oddPath: { steps: (n) => [{ put: ODD_PATHS[n % ODD_PATHS.length], node: 'active', body: { data: { n } } }] },
  overload: {
    steps: (n) => [
      { condition: { node: 'active', condition: 'overloaded' } },
      write(n),
      { condition: { node: 'active', condition: 'normal' } },
    ],
  },
  pauseStandby: { interrupts: true, steps: () => [{ pause: 'standby' }, { resume: 'standby' }] },
  restartStandby: { interrupts: true, steps: () => [CAUGHT_UP, { restart: 'standby' }, CAUGHT_UP, read('standby')] },
  killStandby: { kills: true, steps: () => [{ kill: 'standby' }, { get: 'sys/init', node: 'standby' }] },
  killActive: { kills: true, elects: true, steps: (n) => [{ kill: 'active' }, ELECTED, write(n)] },
  restartActive: { elects: true, steps: (n) => [{ restart: 'active' }, ELECTED, write(n)] },
  stepDown: { elects: true, steps: (n) => [{ step_down: 'active' }, ELECTED, write(n)] },
  restoreHeld: { steps: keepBehind({ hold: 'n0->n1' }, RESTORE, { release: 'n0->n1' }) },
  promoteLagging: { steps: keepBehind(lagBy('1h'), PROMOTE, lagBy('0s')) },
  askToStepDown: { elects: true, steps: (n) => [{ put: 'sys/step-down', node: 'active' }, ELECTED, write(n)] },
}

const anyList = fc
  .record({
    standbys: fc.constantFrom(2, 4),
    moves: fc.array(fc.tuple(fc.constantFrom(...Object.keys(MOVES)), fc.nat(99)), { minLength: 2, maxLength: 4 }),
  })
  .filter(({ standbys, moves }) => {
    // Without a majority, the speed of the machine decides whether the active node outlasts a standby's interruption.
    const interrupted = Number(moves.some(([name]) => MOVES[name].interrupts))
    return 2 * (moves.filter(([name]) => MOVES[name].kills).length + interrupted) <= standbys
  })

async function runBoth(file) {
  const text = JSON.stringify({ server: { election_timeout: '500ms' }, ...file })
  const { scenario, problems } = parseScenario(text, { file: 'a.yaml' })
  expect(problems).toBeUndefined()
  const reports = [simulateScenario(scenario, { realCrypto: null }), await runLive(scenario)]
  for (const { evaluation } of reports)
    expect(evaluation.invariants.filter(({ verdict }) => verdict === 'violated')).toEqual([])
  return reports.map(({ run }) => run)
}

/** `named` is the number of steps whose nodes are the same in every run. */
const summarize = ({ steps }, named = Infinity) =>
  steps.map(({ action, verdict, reply }, at) => ({
    action: at < named ? action : action.replaceAll(/\bn\d\b/g, 'a node'),
    verdict,
    node: at < named ? reply?.node : undefined,
    status: reply?.status,
    data: reply?.body?.data?.data,
  }))

test('generated steps get the same results in both runtimes', async () => {
  const property = fc.asyncProperty(anyList, async ({ standbys, moves }) => {
    const parts = moves.map(([name, n]) => MOVES[name].steps(n))
    const election = moves.findIndex(([name]) => MOVES[name].elects)
    const named = election < 0 ? Infinity : parts.slice(0, election).flat().length + 1
    const [simulated, live] = await runBoth({ topology: { standbys }, steps: parts.flat() })
    expect(summarize(live, named)).toEqual(summarize(simulated, named))
    expect(countEvents(live)).toEqual(countEvents(simulated))
  })
  const moves = ['stepDown', 'write', 'restoreHeld', 'promoteLagging'].map((name, n) => [name, n])
  await fc.assert(property, { numRuns: runs(6), examples: [[{ standbys: 2, moves }]], endOnFailure: true })
})

const put = (name, node, more) => ({ ...write('new', node), put: `secret/data/${name}`, ...more })
const get = (name, node, more) => read(node, { get: `secret/data/${name}`, ...more })
const CREATE = { post: 'auth/token/create', body: { policies: ['default'] }, save: { mine: 'auth.client_token' } }
const LOOK_UP = { get: 'auth/token/lookup-self', token: 'mine', node: 'n1' }
/** Each client has its own secret, and n1 stays behind, so no response depends on the order of the jobs. */
const FLOWS = {
  stale: [put('stale', 'n0'), get('stale', 'n1')],
  missing: [put('missing', 'n0'), get('missing', 'n1')],
  index: [put('index', 'n0', { save: { written: 'index' } }), get('index', 'n1', { index: 'written' })],
  forwarded: [put('forwarded', 'n1'), get('forwarded', 'n0')],
  denied: [get('denied', 'n0', { token: 'none' })],
  token: [{ ...CREATE, node: 'n0' }, LOOK_UP],
  batch: [{ ...CREATE, body: { ...CREATE.body, type: 'batch' }, node: 'n0' }, LOOK_UP],
}

const anyClients = fc.record({
  flows: fc.subarray(Object.keys(FLOWS), { minLength: 1 }),
  mitigation: fc.constantFrom('fast-retry', 'conditional-forward'),
  retries: fc.nat(2),
  forwards: fc.boolean(),
})

test('generated clients are counted alike in both runtimes', async () => {
  const property = fc.asyncProperty(anyClients, async ({ flows, mitigation, retries, forwards }) => {
    const forwarding = forwards ? { allow_forwarding_via_token: 'new_token', allow_forwarding_via_header: true } : {}
    const retry = { max: retries, min: '1ms' }
    const [simulated, live] = await runBoth({
      topology: { standbys: 2 },
      lag: { links: { 'n0->n1': '1h' } },
      duration: '1ms',
      server: { replication: { ...forwarding, best_effort_wal_wait_duration: '20ms' } },
      given: { secrets: { 'secret/data/stale': { value: 'old' } } },
      clients: flows.map((name) => ({ name, arrival: 'once', mitigation, retry, flow: FLOWS[name] })),
    })
    expect(countEvents(simulated).jobs).toBe(flows.length)
    expect(countEvents(live)).toEqual(countEvents(simulated))
  })
  const all = { flows: Object.keys(FLOWS), mitigation: 'fast-retry', retries: 1, forwards: false }
  await fc.assert(property, { numRuns: runs(2), examples: [[all]], endOnFailure: true })
})

test('a restore heals a cut, and no read in the new log is stale for a write to the old one', async () => {
  const server = { switches: { epoch_on_restore: 'unchanged' } }
  const lost = [1, 2, 3, 4, 5, 6, 7, 8].map((n) => write(n))
  const steps = [RESTORE[0], ...lost, { cut: 'n0->n1' }, RESTORE[1], put('b', 'n0'), CAUGHT_UP, read('n1')]
  const both = await runBoth({ topology: { standbys: 2 }, server, steps })
  for (const run of both) expect(countEvents(run)).toMatchObject({ http_404: 1, stale_reads: 0 })
})

test.each([
  ['steps', { steps: [{ kill: 'standby' }, { kill: 'standby' }, read('standby')] }],
  [
    'faults at one time',
    { faults: [1, 2].map(() => ({ at: '0s', do: 'kill', target: 'standby' })), steps: [write(1), read('standby')] },
  ],
])('two kills of `standby` in %s hit two nodes', async (_, file) => {
  const both = await runBoth({ topology: { standbys: 4 }, ...file })
  expect(both.map(({ steps }) => steps.at(-1).reply.node)).toEqual(['n3', 'n3'])
})

test.each([
  ['vault', 301],
  ['openbao', 307],
])('%s redirects or refuses the same paths in both runtimes', async (dialect, status) => {
  const both = await runBoth({ dialect, steps: ODD_PATHS.flatMap((_, at) => MOVES.oddPath.steps(at)) })
  for (const { steps } of both)
    expect(steps.map(({ reply }) => reply.status)).toEqual([status, status, status, status, 200, 400])
})

test('a restore without a backup changes nothing in either runtime', async () => {
  const both = await runBoth({ steps: [write(1), { restore: true }, read('active')] })
  expect(both.map((run) => summarize(run).at(-1).data)).toEqual([{ value: 1 }, { value: 1 }])
})

test('a simulation tests a spike that a live run has not met', async () => {
  const lag = { spikes: { every: '1h', add: '20s', for: '1s' } }
  const steps = [write(1), { ...read('active'), expect: 200 }]
  const { code, findings } = await runJson(JSON.stringify({ lag, steps }), '--live', '--strict')
  expect([code, findings]).toMatchObject([
    0,
    [{ code: 'simulated-instead', text: expect.stringContaining('spikes of 20s') }],
  ])
})

test('a repeated fault ends before the next one begins, so that none is skipped for the quorum', async () => {
  const faults = [{ every: '10ms', for: '50ms', do: 'pause', target: 'n2' }]
  const both = await runBoth({ topology: { standbys: 2 }, faults, steps: [{ wait: '500ms' }] })
  expect(both.map(({ measurements }) => measurements.counts().faults_skipped)).toEqual([0, 0])
})

test('a restarted standby serves reads once a step has waited for it', async () => {
  const both = await runBoth({ topology: { standbys: 2 }, steps: [write(1), ...MOVES.restartStandby.steps()] })
  expect(both.map((run) => summarize(run).at(-1).data)).toEqual([{ value: 1 }, { value: 1 }])
})
