import { listCutOff, readProbeResult } from '@fourtwelve/probe'
import { expect, test } from 'vitest'

const SAVED = {
  kind: 'fourtwelve-probe',
  format: 1,
  product: 'vault',
  version: '1.18.5+ent',
  standbys: [{ address: 'http://127.0.0.1:8201', samples: 30, lag_ms: { p50: 100, p90: 110, p99: 120, max: 120 } }],
  lag: '100ms',
}
const read = (changes: object) => readProbeResult(JSON.stringify({ ...SAVED, ...changes }))

test.each([
  {},
  { lag: null, standbys: [{ address: 'http://a', samples: 0, lag_ms: null }] },
  { lag: '50ms..100ms', stalls: '5s/1h' },
  { lag: { dist: 'lognormal', median: '20ms', sigma: 0.8 } },
])('reads %j', (changes) => {
  expect(read({ ...changes, later: 'field' })).toEqual({ result: { ...SAVED, ...changes } })
})

test.each([
  [{ kind: 'other' }, 'is not the result of a probe'],
  [{ format: 2, rough_lag: 'soon' }, '`rough_lag`'],
  [{ format: 3 }, 'upgrade fourtwelve'],
  [{ standbys: [{ address: 'a', samples: -1, lag_ms: null }] }, '`standbys.0.samples`'],
  [{ lag: 'soon' }, 'invalid `lag`'],
  [{ lag: { dist: 'trace', file: 'a.csv', column: 'a_ms', changes_every: '1s' } }, 'invalid `lag`'],
  [{ stalls: '1h/5s' }, 'invalid `stalls`'],
])('refuses %j', (changes, error) => {
  expect(read(changes)).toEqual({ error: expect.stringContaining(error) })
})

test('reads a file with the line ends of Windows, and refuses one that is cut', () => {
  const text = JSON.stringify(SAVED)
  expect(readProbeResult(`${text}\r\n`)).toEqual({ result: SAVED })
  expect(readProbeResult(text.slice(0, -9))).toEqual({ error: expect.stringContaining('not complete JSON') })
})

test('finds the standbys that a saved probe calls cut off', () => {
  const addresses = [
    { address: 'http://a', last_error: 'cut off from the active node (474)' },
    { address: 'http://b', last_error: 'connection refused' },
  ]
  expect(listCutOff(read({ addresses }).result)).toEqual(['http://a'])
})
