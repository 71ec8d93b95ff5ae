import { decide, type ClientPolicy } from '@fourtwelve/client'
import { DIALECTS, micros, milliseconds, seconds } from '@fourtwelve/protocol'
import { interpretScenario, MITIGATIONS, resolvePolicy } from '@fourtwelve/scenario'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { goodScenario, problemLines } from './read-valid-file.ts'

/** Returns the waits of a client that gets only 412s. `unit` is the random number of each wait. */
function listWaits(policy: ClientPolicy, unit: number): number[] {
  const waits: number[] = []
  for (let number = 1; ; number += 1) {
    const decision = decide(policy, { number, elapsed: micros(0), status: 412 }, unit)
    if (decision.kind !== 'retry') return waits
    waits.push(decision.after)
  }
}

function readPolicy(keys: string): ClientPolicy {
  const [client] = goodScenario(`duration: 1s\nclients: [{ name: c, arrival: once, flow: [get: a], ${keys} }]`).clients
  return resolvePolicy(client, DIALECTS.vault)
}

test('no preset waits longer than `max_wait`, whatever `max` and `min` say', () => {
  const time = fc.integer({ min: 0, max: 5000 }).map(milliseconds)
  const shape = fc.oneof(
    fc.record({ min: fc.option(time), factor: fc.integer({ min: 1, max: 100 }) }, { requiredKeys: ['min'] }),
    fc.record({ min: fc.constant(null), waits: fc.array(time, { minLength: 1 }) }),
  )
  const retry = fc.tuple(shape, fc.option(fc.nat(12)), time).map(([keys, max, maxWait]) => ({ ...keys, max, maxWait }))
  fc.assert(
    fc.property(retry, fc.constantFrom(0, 0.5, 0.999), (override, unit) => {
      const waits = MITIGATIONS.flatMap((preset) =>
        listWaits(resolvePolicy({ mitigation: preset, retry: override }, DIALECTS.vault), unit),
      )
      expect(Math.max(...waits)).toBeLessThanOrEqual(override.maxWait)
    }),
  )
})

test('no preset waits less than `min`', () => {
  const retry = fc.record({ max: fc.option(fc.nat(100)), min: fc.nat(5000).map(milliseconds) })
  fc.assert(
    fc.property(retry, ({ max, min }) => {
      const waits = MITIGATIONS.flatMap((preset) =>
        listWaits(resolvePolicy({ mitigation: preset, retry: { max, min, maxWait: null } }, DIALECTS.vault), 0),
      )
      expect(Math.min(...waits)).toBeGreaterThanOrEqual(min)
    }),
  )
})

test.each([
  ['retry: { max: 3, min: 100ms, max_wait: 100ms }', [100, 100, 100]],
  ['retry: { max: 4, min: 100ms, max_wait: 250ms }', [100, 100, 100, 100]],
  ['retry: { max: 3 }', [1000, 2000, 3000]],
  ['retry: { max: 3, max_wait: 1500ms }', [1000, 1500, 1500]],
  ['retry: { min: 50ms }', []],
  ['retry: { waits: [50ms, 200ms, 100ms] }', [50, 200, 100]],
  ['retry: { waits: [50ms, 200ms, 100ms], max: 2 }', [50, 200]],
  ['retry: { waits: [50ms, 200ms], max: 4 }', [50, 200, 200, 200]],
  ['retry: { waits: [50ms, 200ms], max_wait: 80ms }', [50, 80]],
  ['retry: { max: 4, min: 10ms, factor: 3 }', [10, 30, 90, 270]],
  ['retry: { max: 4, min: 10ms, factor: 3, max_wait: 100ms }', [10, 30, 90, 100]],
  ['retry: { max: 3, factor: 1.5 }', [1000, 1500, 2250]],
  ['client: hvac, retry: { max: 4, min: 50ms }', [50, 100, 200, 400]],
  ['client: hvac, retry: { max: 3 }', [0, 200, 400]],
  ['client: hvac, retry: { max: 3, factor: 3 }', [100, 300, 900]],
  ['client: ansible, retry: { max: 3 }', [0, 600, 1200]],
  ['client: ruby, retry: { max: 4 }', [50, 50, 100, 200]],
  ['client: java, retry: { max: 2 }', [1000, 1000]],
  ['client: cli, retry: { max: 2, min: 100ms }', [100, 200]],
  ['client: curl, retry: { max: 2, min: 100ms }', [100, 100]],
  ['client: hvac, mitigation: java-retry, retry: { max: 2 }', [1000, 1000]],
  ['mitigation: go, retry: { waits: [5ms, 6ms, 7ms] }', [5, 6, 7]],
  ['mitigation: fast-retry, retry: { max: 4, factor: 4 }', [50, 200, 800, 3200]],
  ['mitigation: go, retry: { max_wait: 300ms }', [300, 300]],
  ['mitigation: java-retry, retry: { max: 2, min: 2s, max_wait: 300ms }', [300, 300]],
  ['mitigation: go, retry: { max: 3 }', [1000, 2000, 3000]],
  ['mitigation: go, retry: { min: 2s }', [2000, 4000]],
  ['mitigation: fast-retry, retry: { max: 5, min: 10ms }', [10, 20, 40, 80, 160]],
  ['mitigation: fast-retry, retry: { max: 4, min: 400ms }', [400, 800, 1000, 1000]],
  ['mitigation: fast-retry, retry: { max: 4, min: 400ms, max_wait: 3s }', [400, 800, 1600, 3000]],
  ['mitigation: fast-retry, retry: { max: 2, min: 2s }', [2000, 2000]],
  ['mitigation: hvac-retry, retry: { max: 5 }', [0, 200, 400, 800, 1600]],
  ['mitigation: hvac-retry, retry: { min: 300ms }', [300, 600, 1200]],
  ['mitigation: vault-ruby-retry, retry: { max: 5 }', [50, 50, 100, 200, 400]],
  ['mitigation: java-retry, retry: { max: 3, min: 100ms }', [100, 100, 100]],
])('the shortest waits with %s are %j ms', (keys, waits) => {
  expect(listWaits(readPolicy(keys), 0)).toEqual(waits.map(milliseconds))
})

test('`max_wait` also caps a wait that the server asks for', () => {
  const attempt = { number: 1, elapsed: micros(0), status: 429, retryAfter: '2' }
  const decideWith = (cap: string) => decide(readPolicy(`mitigation: go, retry: { max_wait: ${cap} }`), attempt, 0)
  expect(decideWith('100ms')).toEqual({ kind: 'retry', after: milliseconds(100) })
  expect(decideWith('5s')).toEqual({ kind: 'retry', after: seconds(2) })
})

test.each([
  ['retry: { max: 1 }', [412]],
  ['client: hvac, retry: { max: 1 }', [412]],
  ['mitigation: go, retry: { waits: [1ms] }', [412, 429, 503, 'lost']],
  ['mitigation: go, retry: { on: [404, 0] }', [404, 'lost']],
  ['mitigation: hvac-retry, retry: { on: [503] }', [503]],
])('with %s, a client retries %j', (keys, statuses) => {
  const isRetried = (status: number | 'lost'): boolean =>
    decide(readPolicy(keys), { number: 1, elapsed: micros(0), status, retryAfter: '1' }, 0).kind === 'retry'
  expect(([404, 412, 429, 503, 'lost'] as const).filter(isRetried)).toEqual(statuses)
})

test.each(['waits: [5ms]', 'min: 5ms, factor: 2'])('`%s` wins over a Retry-After', (keys) => {
  const attempt = { number: 1, elapsed: micros(0), status: 429, retryAfter: '2' }
  expect(decide(readPolicy(`mitigation: go, retry: { ${keys} }`), attempt, 0)).toEqual({ kind: 'retry', after: 5000 })
})

test('a program that is guessed from the name of a client does not change its waits', () => {
  const text = 'duration: 1s\nclients: [{ name: hvac, arrival: once, flow: [get: a], retry: { max: 2, min: 5ms } }]'
  const [client] = interpretScenario(goodScenario(text), { guessesPrograms: true }).clients
  expect([client.program, listWaits(resolvePolicy(client, DIALECTS.vault), 0)]).toEqual(['hvac', [5000, 5000]])
})

test.each([
  ['waits: [1s], min: 1s, factor: 2', '`waits` already states every wait: remove `min` and `factor`'],
  ['max: 1, on: [200]', 'must be a status from 400 to 599, or 0 for no response, not 200'],
  ['max: 1, factor: 0.5', 'must be at least 1, not 0.5'],
])('`%s` is refused', (keys, message) => {
  const text = `duration: 1s\nclients: [{ name: c, arrival: once, flow: [get: a], retry: { ${keys} } }]`
  expect(problemLines(text)).toEqual([expect.stringContaining(message)])
})
