/**
 * `run --baseline` fails for a grid of regressions and passes harmless edits, whether the baseline is a scenario or a
 * saved result.
 */

import { expect, test } from 'vitest'
import { sampleRows } from '../../../../../test/kit/long-tests.ts'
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
  [20, 50, 200, 1000].map(
    (jobs) => [`${jobs} jobs at ${lag}`, createFile({ lag, duration: `${jobs / 10}s` })] as const,
  ),
)
const BALANCED = { ...DEPLOY, routing: 'random', flow: [{ ...LOGIN, node: undefined }, READ] }
const OTHERS = Object.entries({
  'a crash': createFile({ clients: [BALANCED], faults: [{ at: '5s', do: 'kill', target: 'active', for: '5s' }] }),
  spikes: createFile({ lag: { default: '50ms..150ms', spikes: { every: '8s', add: '1s', for: '1s', jitter: 0.5 } } }),
  'a job a minute': createFile({ duration: '1m', clients: [{ ...DEPLOY, arrival: { rate: '1/min' } }, WEB] }),
})

async function run(file: File, flags: readonly string[], more: Record<string, string> = {}) {
  const files = { 'a.yaml': JSON.stringify(file), ...more }
  const { code, out, err } = await command(['run', 'a.yaml', '--json', ...flags], { files })
  expect(out, err).not.toBe('')
  return { code, out, json: JSON.parse(out) }
}

const saved = new Map<File, Promise<string>>()

/** Returns the exit code and the findings about the baseline, which must be the same for both kinds of baseline. */
async function compare(before: File, after: File) {
  if (!saved.has(before))
    saved.set(
      before,
      run(before, []).then(({ out }) => out),
    )
  const baselines = { 'main.yaml': JSON.stringify(before), 'main.json': await saved.get(before) }
  const results = []
  for (const path of Object.keys(baselines)) {
    const { code, json } = await run(after, ['--baseline', path], baselines)
    const reasons = json.findings.filter(({ severity }) => severity !== 'note' && severity !== 'warning')
    results.push({ code, reasons: reasons.map(({ code: kind, text }) => `${kind}: ${text}`) })
  }
  expect(results[1]).toEqual(results[0])
  return results[0]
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

const cross = <A, B>(files: readonly (readonly [string, A])[], edits: readonly (readonly [string, B])[]) =>
  files.flatMap(([name, file]) => edits.map(([what, edit]) => [name, what, file, edit] as const))

const REGRESSIONS = [
  ...cross(GRID, [...listSlowdowns(SHARES, [20, 50, 100, 700]), ...listFailures([1, 5])]),
  ...cross(OTHERS, [...listSlowdowns(SHARES.slice(0, 1), [50]), ...listFailures([5])]),
  ...cross(OTHERS, listSlowdowns(SHARES.slice(1), [50])),
]

const HARMLESS = cross(
  [...GRID, ...OTHERS],
  Object.entries<(file: File) => File>({
    'another seed': (file) => ({ ...file, seed: 412 }),
    'another name': (file) => ({ ...file, name: 'release' }),
    'another order of keys': (file) => Object.fromEntries(Object.entries(file).toReversed()),
    'another duration': (file) => ({ ...file, duration: '33s' }),
    'a new reader': (file) => ({ ...file, clients: [{ ...WEB, name: 'api' }, ...file.clients] }),
    'a new slow writer': (file) => ({
      ...file,
      clients: [...file.clients, { ...BALANCED, name: 'backup', arrival: { rate: '3/s' }, mitigation: 'go' }],
    }),
  }),
)

test.each(sampleRows(61, REGRESSIONS))('a file with %s does not pass with %s', async (_, __, file, edit) => {
  const { code, reasons } = await compare(file, await edit(file))
  expect(reasons).toContainEqual(expect.stringMatching(/^(?:worse-than-baseline|undecided-change):/))
  expect(code).toBeOneOf([2, 3])
})

test.each(sampleRows(33, HARMLESS))('a file with %s passes with %s', async (_, __, file, edit) => {
  expect(await compare(file, edit(file))).toEqual({ code: 0, reasons: [] })
})
