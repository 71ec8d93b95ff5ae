/**
 * `run --baseline` fails for a grid of regressions and passes harmless edits, whether the baseline is a scenario or a
 * saved result.
 */

import { expect, test } from 'vitest'
import { searchLongRows, searchRows } from '../../../../../test/kit/search-rows.ts'
import { command } from '../../memory-io.ts'

const LOGIN = {
  post: 'auth/userpass/login/ci',
  node: 'n0',
  token: 'none',
  body: { password: 'pw' },
  save: { mine: 'auth.client_token' },
}
const READ = { get: 'secret/data/app', token: 'mine' }
const DEPLOY = {
  name: 'deploy',
  arrival: { rate: '10/s' },
  routing: 'n1',
  mitigation: 'fast-retry',
  flow: [LOGIN, READ],
}
const WEB = { name: 'web', arrival: { rate: '20/s' }, routing: 'random', flow: [{ get: 'secret/data/app' }] }

const createFile = (keys: object) => ({
  lag: '100ms',
  topology: { standbys: 2 },
  duration: '20s',
  given: {
    policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' },
    users: { ci: { password: 'pw', token_policies: ['app'], token_ttl: '30s' } },
    secrets: { 'secret/data/app': { color: 'blue' } },
  },
  clients: [DEPLOY],
  expect: { thresholds: { failed_jobs: ['rate<=1'] } },
  ...keys,
})
type File = ReturnType<typeof createFile>

const GRID = ['100ms', '50ms..150ms'].flatMap((lag) =>
  [20, 1000].map((jobs) => [`${jobs} jobs at ${lag}`, createFile({ lag, duration: `${jobs / 10}s` })] as const),
)
const BALANCED = { ...DEPLOY, routing: 'random', flow: [{ ...LOGIN, node: undefined }, READ] }
const OTHERS = Object.entries({
  'a crash': createFile({ clients: [BALANCED], faults: [{ at: '5s', do: 'kill', target: 'active', for: '5s' }] }),
  spikes: createFile({ lag: { default: '50ms..150ms', spikes: { every: '8s', add: '1s', for: '1s', jitter: 0.5 } } }),
})
/** The busy client uses up the budget of events before the rare one is simulated alone, which takes a minute. */
const RARE = [
  ['a job a minute', createFile({ duration: '1m', clients: [{ ...DEPLOY, arrival: { rate: '1/min' } }, WEB] })],
] as const

async function run(file: File, flags: readonly string[], more: Record<string, string> = {}) {
  const files = { 'a.yaml': JSON.stringify(file), ...more }
  const { code, out, err } = await command(['run', 'a.yaml', '--json', ...flags], { files })
  expect(out, err).not.toBe('')
  return { code, out, json: JSON.parse(out) }
}

/** Returns the exit code and the findings about the baseline, which is the earlier file or its saved result. */
async function compare(before: File, after: File, kind: 'yaml' | 'json') {
  const baseline = kind === 'yaml' ? JSON.stringify(before) : (await run(before, [])).out
  const { code, json } = await run(after, ['--baseline', `main.${kind}`], { [`main.${kind}`]: baseline })
  const reasons = json.findings.filter(({ severity }) => severity !== 'note' && severity !== 'warning')
  return { code, reasons: reasons.map(({ code: name, text }) => `${name}: ${text}`) }
}

/** Makes a share of the jobs of `deploy` pause before one of their requests. */
function addPause(file: File, position: number, percent: number, ms: number): File {
  const [deploy, ...others] = file.clients
  const pause = Array.from({ length: 100 / percent }, (_, at) => (at === 0 ? `${Math.round(ms)}ms` : '0s'))
  return {
    ...file,
    clients: [{ ...deploy, flow: deploy.flow.with(position, { ...deploy.flow[position], pause }) }, ...others],
  }
}

const times = new Map<string, Promise<Record<string, number>>>()

/** Returns the percentiles of many jobs of `deploy` alone, at the lag of the file. */
function measureTimes({ lag }: File): Promise<Record<string, number>> {
  const key = JSON.stringify(lag)
  if (!times.has(key))
    times.set(
      key,
      run(createFile({ lag, duration: '200s' }), []).then(({ json }) => json.sample.job_time_ms),
    )
  return times.get(key)
}

/**
 * Slows down `percent` of the jobs, so that the percentile `figure` rises by `size` percent. A pause before the login
 * adds to the time of a job, whereas a pause before the read replaces its wait for the standby.
 */
async function slowDown(file: File, percent: number, figure: string, size: number): Promise<File> {
  const time = (await measureTimes(file))[figure]
  return percent === 100
    ? addPause(file, 0, percent, (time * size) / 100)
    : addPause(file, 1, percent, time * (1 + size / 100))
}

const SHARES = [
  [100, 'p50'],
  [10, 'p95'],
  [2, 'p99'],
] as const
const listSlowdowns = (shares: readonly (typeof SHARES)[number][], sizes: readonly number[]) =>
  shares.flatMap(([percent, figure]) =>
    sizes.map(
      (size) => [`a ${figure} that rises by ${size}%`, (file: File) => slowDown(file, percent, figure, size)] as const,
    ),
  )
/** Lists edits that make a share of the jobs fail. Those jobs pause for 31 s, so that their token expires. */
const listFailures = (percents: readonly number[]) =>
  percents.map(
    (percent) => [`${percent}% of new failed jobs`, (file: File) => addPause(file, 1, percent, 31_000)] as const,
  )

/** The two kinds of baseline take turns, so that each file and each edit gets both. */
const cross = <A, B>(files: readonly (readonly [string, A])[], edits: readonly (readonly [string, B])[]) =>
  files.flatMap(([name, file], row) =>
    edits.map(([what, edit], column) => [name, what, (row + column) % 2 === 0 ? 'yaml' : 'json', file, edit] as const),
  )

const REGRESSIONS = [
  ...cross(GRID, [...listSlowdowns(SHARES, [20, 700]), ...listFailures([1, 5])]),
  ...cross(OTHERS, [...listSlowdowns(SHARES, [50]), ...listFailures([5])]),
]
const RARE_REGRESSIONS = cross(RARE, [...listSlowdowns(SHARES.slice(2), [50]), ...listFailures([5])])

type Edits = Record<string, (file: File) => File>

/** These edits leave the jobs as they are, so they need no second simulation. */
const RENAMINGS = Object.entries({
  'another seed': (file) => ({ ...file, seed: 412 }),
  'another name': (file) => ({ ...file, name: 'release' }),
  'another order of keys': (file) => Object.fromEntries(Object.entries(file).toReversed()),
  'another duration': (file) => ({ ...file, duration: '33s' }),
} satisfies Edits)
const NEW_CLIENTS = Object.entries({
  'a new reader': (file) => ({ ...file, clients: [{ ...WEB, name: 'api' }, ...file.clients] }),
  'a new slow writer': (file) => ({
    ...file,
    clients: [...file.clients, { ...BALANCED, name: 'backup', arrival: { rate: '3/s' }, mitigation: 'go' }],
  }),
} satisfies Edits)
const HARMLESS = [...cross([...GRID, ...OTHERS], NEW_CLIENTS), ...cross(OTHERS, RENAMINGS)]

test.each([...searchRows(21, REGRESSIONS), ...searchLongRows(RARE_REGRESSIONS.length, RARE_REGRESSIONS)])(
  'a file with %s does not pass with %s (main.%s)',
  async (_, __, kind, file, edit) => {
    const { code, reasons } = await compare(file, await Promise.resolve(edit(file)), kind)
    expect(reasons).toContainEqual(expect.stringMatching(/^(?:worse-than-baseline|undecided-change):/))
    expect(code).toBeOneOf([2, 3])
  },
)

test.each([...searchRows(10, HARMLESS), ...searchLongRows(RARE.length, cross(RARE, NEW_CLIENTS.slice(1)))])(
  'a file with %s passes with %s (main.%s)',
  async (_, __, kind, file, edit) => {
    expect(await compare(file, edit(file), kind)).toEqual({ code: 0, reasons: [] })
  },
)

test('a saved result gives the same findings as its scenario', async () => {
  const [[, file]] = GRID
  const slower = addPause(file, 0, 100, 100)
  const ofScenario = await compare(file, slower, 'yaml')
  expect([ofScenario.code, await compare(file, slower, 'json')]).toEqual([3, ofScenario])
})
