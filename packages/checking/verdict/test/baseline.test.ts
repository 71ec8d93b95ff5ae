/** Chance and noise leave a change undecided. */

import { decideResult } from '@fourtwelve/checker'
import { compareMeasured, compareWithBaseline, SAMPLED_PERCENTS } from '@fourtwelve/verdict'
import { expect, test } from 'vitest'

const writeTimes = (findTime: (percent: number) => number | null) => ({
  job_time_ms: Object.fromEntries(SAMPLED_PERCENTS.map((percent) => [`p${percent}`, findTime(percent)])),
})
const COUNTS = { failed_jobs: 0, stale_jobs: 0, forwarded_jobs: 0, active_requests: 0, active_squares: 0 }
const SAMPLE = {
  valid: true,
  jobs: 100,
  draws: null,
  seed: 1,
  invalid_percentiles: [],
  noise_ms: 0,
  noise_share: 0,
  ...COUNTS,
  ...writeTimes(() => 60),
}
const origin = { version: '1', seed: 1 }
const SLOWER = writeTimes(() => 100)
const writeFailing = (failed: number, time: number) => ({
  failed_jobs: failed,
  ...writeTimes((percent) => (percent > 100 - failed ? null : time)),
  succeeded: { jobs: 100 - failed, ...writeTimes(() => time) },
})
const SLOW_TAIL = writeTimes((percent) => (percent >= 97 ? 900 : 60))

function compare(before: object, after: object, simulated?: object) {
  const writeSide = (changes: object, inSimulation: object) => ({
    origin,
    definition: null,
    samples: new Map([['app', { ...SAMPLE, ...changes }]]),
    simulated: simulated && new Map([['app', { ...SAMPLE, ...inSimulation }]]),
  })
  const tolerances = { common: 0.1, byFigure: {} }
  const { comparison, findings } = compareWithBaseline(writeSide(before, {}), writeSide(after, simulated), {
    tolerances,
  })
  const outcomes = comparison.changes.map(({ outcome }) => ({ ok: '.', undecided: '?', worse: 'W' })[outcome]).join('')
  return { outcomes, verdict: decideResult(findings).verdict }
}

test.each([
  ['slower jobs', {}, SLOWER, 'WWW....'],
  ['jobs within the tolerance', {}, writeTimes(() => 66), '.......'],
  ['a slow tail of a few jobs', {}, SLOW_TAIL, '..?....'],
  ['a slow tail of many jobs', { jobs: 1000 }, { jobs: 1000, ...SLOW_TAIL }, '..W....'],
  ['little new harm', {}, { failed_jobs: 3 }, '...?...'],
  ['much new harm', {}, { failed_jobs: 12, stale_jobs: 12 }, '...WW..'],
  ['new harm beside much harm', { jobs: 1e5, failed_jobs: 5e4 }, { jobs: 1e5, failed_jobs: 52_500 }, '...W...'],
  ['slower jobs behind failed ones', writeFailing(20, 60), writeFailing(20, 100), 'WWW....'],
  ['slow jobs that no longer fail', writeFailing(20, 60), writeFailing(10, 100), 'W......'],
  ['three lags with the same seed', { draws: 3 }, { draws: 3, ...SLOWER }, 'WWW....'],
  ['three lags with another seed', { draws: 3 }, { draws: 3, seed: 2, ...SLOWER }, '???....'],
  ['further lags of the same seed', { draws: 3 }, { draws: 4, ...SLOWER }, '???....'],
  ['many lags with another seed', { draws: 40 }, { draws: 40, seed: 2, ...SLOWER }, 'WWW....'],
  ['a live election', { draws: 1, seed: null }, { draws: 1, seed: null, failed_jobs: 30 }, '...?...'],
  ['a distorted p99', {}, { invalid_percentiles: [99], ...SLOWER }, 'WW?....'],
  ['a distorted p99 in the baseline', { invalid_percentiles: [99] }, {}, '..?....'],
  ['a change below the noise', {}, { noise_ms: 40, ...SLOWER }, '???....'],
  ['a change above the noise', {}, { noise_ms: 15, noise_share: 0.2, ...SLOWER }, 'WWW....'],
  ['harm in as many jobs as were disturbed', {}, { noise_share: 0.3, failed_jobs: 30 }, '...?...'],
  [
    'one more request in every job',
    { active_requests: 100, active_squares: 100 },
    { active_requests: 200, active_squares: 400 },
    '......W',
  ],
  [
    'one job with 100 more requests',
    { active_requests: 100, active_squares: 100 },
    { active_requests: 200, active_squares: 10_300 },
    '......?',
  ],
])('%s', (_, before, after, outcomes) => {
  const verdict = outcomes.includes('W') ? 'threshold-missed' : outcomes.includes('?') ? 'inconclusive' : 'pass'
  expect(compare(before, after)).toEqual({ outcomes, verdict })
})

test.each([
  [['app', 'new'], 0.6, {}, 'pass'],
  [['app', 'new'], 1.1, {}, 'threshold-missed'],
  [['app', 'new'], 0.6, { job_time_p50_ms: 0.1 }, 'threshold-missed'],
  [['app'], 0.6, {}, 'threshold-missed'],
])('only a new client may delay the others, and only by 1 ms (%#)', (clients, time, byFigure, verdict) => {
  const writeSide = (names: readonly string[], ms: number) => ({
    origin,
    definition: null,
    samples: new Map(names.map((name) => [name, { ...SAMPLE, ...writeTimes(() => ms) }])),
  })
  const options = { tolerances: { common: 0.1, byFigure } }
  const { findings } = compareWithBaseline(writeSide(['app'], 0), writeSide(clients, time), options)
  expect(decideResult(findings).verdict).toBe(verdict)
})

test.each([
  [SLOWER, SLOWER, 'WWW....', 'threshold-missed'],
  [SLOWER, {}, '???....', 'pass'],
  [SLOWER, SLOW_TAIL, '???....', 'inconclusive'],
  [{}, SLOWER, '.......', 'threshold-missed'],
])('on a noisy machine, the simulations decide (%#)', (live, simulated, outcomes, verdict) => {
  expect(compare({}, { noise_share: 0.9, ...live }, simulated)).toEqual({ outcomes, verdict })
})

test.each([
  [{}, 'pass'],
  [SLOWER, 'threshold-missed'],
])('the simulations decide a live run that is not valid (%#)', (simulated, verdict) => {
  expect(compare({}, { valid: false }, simulated).verdict).toBe(verdict)
})

test.each([
  [['command'], 'Both results need 500 jobs for the p99.'],
  [['a', 'b'], 'For a, both results need 500 jobs for the p99. For b, both results need 500 jobs for the p99.'],
])('a percentile that lacks jobs names its client only if there are several: %j', (clients, text) => {
  const side = { origin, samples: new Map(clients.map((client) => [client, SAMPLE])) }
  const { findings } = compareMeasured(side, side, { tolerances: { common: 0.1, byFigure: {} }, edits: [], advice: '' })
  expect(findings.map((one) => one.text)).toEqual([`Not all was compared. ${text}`])
})

test.each([
  ['a quiet machine', 2, 30, 'threshold-missed'],
  ['a busy machine', 6, 30, 'inconclusive'],
  ['a busy machine that cannot explain it', 6, 100, 'threshold-missed'],
])('a slower tail of real jobs is judged by the noise of %s', (_, noise_ms, tail, verdict) => {
  const writeSide = (changes: object) => ({ origin, samples: new Map([['app', { ...SAMPLE, ...changes }]]) })
  const [before, after] = [writeTimes(() => 3), { noise_ms, ...writeTimes((percent) => (percent > 50 ? tail : 3)) }]
  const options = { tolerances: { common: 0.1, byFigure: {} }, edits: [], advice: '' }
  expect(decideResult(compareMeasured(writeSide(before), writeSide(after), options).findings).verdict).toBe(verdict)
})
