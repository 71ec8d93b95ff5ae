import { anyConditions, simulate, type Bounds, type Conditions } from '@fourtwelve/test-cluster/fixture'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { given, readAsNewUser } from './simulated-client.ts'

const ALL: Bounds = { faults: ['step-down', 'crash', 'pause', 'partition'] }

/** The smallest conditions that `isFailing` is true for. */
const shrinkTo = (bounds: Bounds, seed: number, isFailing: (conditions: Conditions) => boolean) =>
  fc.check(
    fc.property(anyConditions(bounds), (conditions) => !isFailing(conditions)),
    { seed },
  ).counterexample?.[0]

const listLags = ({ lag }: Conditions): number[] =>
  (typeof lag === 'string' ? [lag] : Object.values(lag.links)).map((text) => Number.parseInt(text))

test('yields plain JSON within its bounds, and no fault by default', () => {
  const samples = fc.sample(anyConditions({ lag: '100ms..2s' }), { seed: 1, numRuns: 200 })
  const lags = samples.flatMap(listLags)
  expect([Math.min(...lags), Math.max(...lags)]).toEqual([100, 2_000])
  expect(samples.flatMap(({ faults }) => faults)).toEqual([])
  expect(fc.sample(anyConditions({ faults: null } as never), 1)).toMatchObject([{ faults: [] }])
  expect(JSON.parse(JSON.stringify(samples))).toEqual(samples)
})

test('shrinks to the same conditions from every seed', () => {
  for (let seed = 1; seed <= 10; seed++) {
    expect(shrinkTo(ALL, seed, (drawn) => listLags(drawn).some((lag) => lag > 1_750))).toEqual({
      lag: '1751ms',
      route: [],
      faults: [],
    })
    const hasLongCrash = ({ faults }: Conditions): boolean =>
      faults.some(({ fault, for: lasts = '' }) => fault === 'crash' && Number.parseInt(lasts) > 99)
    expect(shrinkTo(ALL, seed, hasLongCrash)).toEqual({
      lag: '0ms',
      route: [],
      faults: [{ fault: 'crash', request: 1, node: 'active', for: '100ms' }],
    })
  }
})

test('shrinks a client with three retries to the sum of its waits, and skips what fc.pre rejects', async () => {
  const property = fc.asyncProperty(anyConditions(), (conditions) =>
    simulate({ ...conditions, given }, async ({ url }) => {
      fc.pre(conditions.lag !== '0ms')
      await readAsNewUser(url, 3)
    }),
  )
  expect((await fc.check(property, { seed: 1 })).counterexample).toEqual([{ lag: '1751ms', route: [], faults: [] }])
})

test.each<[unknown, string]>([
  [{ lag: '5s' }, "lag: must be a range: write '0s..5s' for up to 5s"],
  [{ lag: '5s..1s' }, 'the shorter time comes first'],
  [{ outage: '0s..1500us' }, 'outage: both ends must be whole milliseconds'],
  [{ faults: ['stepdown'] }, 'did you mean "step-down"?'],
  [{ faults: 'crash' }, 'faults: must be a list'],
  [{ standbys: 0 }, 'standbys: must be an integer from 1 to 15'],
  [{ dialect: 'openbao' }, 'Options of the cluster go to simulate'],
  ['0s..5s', 'the bounds must be an object'],
])('rejects the bounds %j', (bounds, message) => {
  expect(() => anyConditions(bounds as Bounds)).toThrow(message)
})

test('accepts kill, and generates the same conditions as for crash', () => {
  const draw = (faults: Bounds['faults']) => fc.sample(anyConditions({ faults }), { seed: 1, numRuns: 20 })
  expect(draw(['kill', 'pause'])).toEqual(draw(['crash', 'pause']))
})
