/** A request that followed a change in a log stays a gap, unless its pause or a simulation closes it. */

import { checkLagErrors, findGaps, NO_JOBS, showsHarm } from '@fourtwelve/comparison'
import { parseScenario } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'

const WRITE = { post: 'secret/data/a/${session}', body: { data: { a: 'b' } } }
const LIST = { list: 'secret/metadata/a', pause: '20ms' }
const DELETE = { delete: 'secret/data/a/${session}', pause: '20ms' }
const NEW_TOKEN = { post: 'auth/token/create', save: { child: 'auth.client_token' } }
const OTHER_READ = { get: 'secret/data/a/old', token: 'child' }

function judge(flow: readonly object[], rest: object) {
  const file = {
    dialect: 'openbao',
    lag: '300ms',
    duration: '10s',
    given: { secrets: { 'secret/data/a/old': { a: 'b' } } },
    clients: [{ name: 'app', arrival: { rate: '1/s' }, flow }],
    ...rest,
  }
  const parsed = parseScenario(JSON.stringify(file), { file: 'mine.yaml' })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  const { scenario } = parsed
  const gaps = findGaps(scenario, { logChecks: [], lagErrorChecks: checkLagErrors(scenario, NO_JOBS) })
  return { gaps, hasHarm: showsHarm(scenario) }
}

const AFTER = 'POST secret/data/a/*'
const pointTo = (request: string) => ({ simulated_as: [{ client: 'app', request, after: AFTER }] })
const READ = { client: 'app', request: 'LIST secret/metadata/a', after: AFTER, pause: '20ms' }
const POINTED = { ...READ, ...pointTo(READ.request) }

test.each([
  ['a flow that misses the change', [WRITE, LIST], POINTED, true],
  ['such a flow with a new token', [WRITE, NEW_TOKEN, { ...LIST, token: 'child' }], POINTED, true],
  ['a row of an earlier import', [WRITE, LIST], READ, false],
  ['a flow that reads before it writes', [LIST, WRITE], POINTED, false],
  ['a flow that goes wrong only at a higher lag', [WRITE, { ...LIST, pause: '1s' }], POINTED, false],
  [
    'a flow that fails for its new token',
    [WRITE, NEW_TOKEN, OTHER_READ],
    { ...READ, ...pointTo('GET secret/data/a/old') },
    false,
  ],
  [
    'a flow that fails without lag',
    [WRITE, { get: 'secret/data/b' }],
    { ...READ, ...pointTo('GET secret/data/b') },
    false,
  ],
  [
    'a flow that misses only an earlier write',
    [{ ...WRITE, post: 'secret/data/c' }, WRITE, { get: 'secret/data/c' }],
    { ...READ, ...pointTo('GET secret/data/c') },
    false,
  ],
  ['a pause beyond the worst lag', [LIST], { ...READ, pause: '301ms' }, true],
])('with %s, a read is closed or not', (_, flow, row, isClosed) =>
  expect(judge(flow, { unsimulated_reads: [row] }).gaps).toEqual(isClosed ? [] : ['unsimulated-reads']),
)

const LOST = { client: 'app', request: 'DELETE secret/data/a/*', errors: 4, requests: 6, silent: true }

test.each([
  ['a simulated loss', { ...pointTo(LOST.request), pause: '20ms' }, { gaps: [], hasHarm: true }],
  ['a row of an earlier import', {}, { gaps: ['lag-errors'], hasHarm: true }],
  ['a row without a pause', pointTo(LOST.request), { gaps: ['lag-errors'], hasHarm: true }],
  ['a pause of the worst lag', { pause: '300ms' }, { gaps: ['lag-errors'], hasHarm: true }],
  ['a pause beyond the worst lag', { pause: '301ms' }, { gaps: [], hasHarm: false }],
])('with %s, a lost deletion is closed or not', (_, row, expected) =>
  expect(judge([WRITE, DELETE], { lag_errors: [{ ...LOST, ...row }] })).toEqual(expected),
)

test('only a silent request has a pause', () =>
  expect(() => judge([LIST], { lag_errors: [{ ...LOST, silent: false, pause: '1s' }] })).toThrow('pause needs silent'))
