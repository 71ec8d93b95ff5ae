/** The differential test repeats a sequence only if a listed reason explains each of its differences. */

import { expect, test } from 'vitest'
import type { Difference } from './compare-answers.ts'
import type { StepOutcome } from './run-sequence.ts'
import { REASONS, repeatForReasons } from './repetitions.ts'

const [CLOCK, RACE] = REASONS.map(({ name }) => name)
const OK = { status: 200, body: null }

const stepWith = (differences: readonly Difference[], real: StepOutcome['real'] = OK): StepOutcome => ({
  step: { request: { method: 'GET', path: 'auth/token/lookup-self', token: 'root' } },
  real,
  ours: OK,
  differences,
  rows: [],
})

/** The first `times` sendings return these steps, and later ones agree. Each sending takes `ms`. */
async function send(steps: readonly StepOutcome[], ms: number, times = 1) {
  const repeated: (readonly string[])[] = []
  let now = 0
  const result = await repeatForReasons(
    async () => {
      now += ms
      return repeated.length < times ? steps : [stepWith([])]
    },
    (reasons) => repeated.push(reasons),
    () => now,
  )
  return { repeated, differences: result.flatMap(({ differences }) => differences) }
}

const ROUNDED: Difference = { at: 'answer', real: '400 more than 59m59s', ours: '400 more than 1h0m0s' }
const WRONG_VERSION: Difference = { at: 'data.version', real: 2, ours: 1 }

test.each<Difference>([
  ROUNDED,
  { at: 'data.creation_ttl', real: 3599, ours: 3600 },
  { at: 'data.issue_time', real: '<now-1s>', ours: '<now+1s>' },
])('repeats a sequence in which $at differs by a new second', async (difference) => {
  expect(await send([stepWith([difference])], 1_000)).toEqual({ repeated: [[CLOCK]], differences: [] })
  expect(await send([stepWith([difference])], 999)).toEqual({ repeated: [], differences: [difference] })
})

test.each<Difference>([
  WRONG_VERSION,
  { at: 'answer', real: '200', ours: '403 permission denied' },
  { at: 'answer', real: '400 more than 59m59s', ours: '500 more than 1h' },
  { at: 'data.period', real: '1h', ours: '59m' },
  { at: 'data.creation_ttl', real: 3600, ours: 60 },
  { at: 'data.ttl', real: 3600, ours: undefined },
])('reports an intermittent difference at $at, although the clock reached a new second', async (difference) => {
  expect(await send([stepWith([difference])], 1_000)).toEqual({ repeated: [], differences: [difference] })
})

test("repeats a sequence for Vault's race, unless another step differs without a reason", async () => {
  const real = { status: 500, body: { errors: ['duplicate item'] } }
  const raced = stepWith([{ at: 'answer', real: '500 duplicate item', ours: '200' }], real)
  expect(await send([raced], 0)).toEqual({ repeated: [[RACE]], differences: [] })
  expect((await send([stepWith([WRONG_VERSION]), raced], 0)).repeated).toEqual([])
})

test('reports a difference that is still there after three repetitions', async () => {
  expect(await send([stepWith([ROUNDED])], 1_000, Infinity)).toEqual({
    repeated: [[CLOCK], [CLOCK], [CLOCK]],
    differences: [ROUNDED],
  })
})

test.each([
  [3, '${a_accessor}', 'invalid accessor', 4],
  [0, '${a_accessor}', 'invalid accessor', 1],
  [3, '${b_accessor}', 'invalid accessor', 1],
  [3, '${a_accessor}', 'internal error', 1],
])(
  'after a token with %i uses, a renewal of %s that gets "%s" is sent %i times',
  async (uses, accessor, error, times) => {
    const created = { status: 200, body: { auth: { num_uses: uses } } }
    const sequence = [
      { step: { request: {}, save: { a_accessor: 'auth.accessor' } }, real: created, ours: created, differences: [] },
      {
        step: { request: { body: { accessor } } },
        real: { status: 400, body: { errors: ['invalid request'] } },
        ours: { status: 400, body: { errors: [error] } },
        differences: [{ at: 'answer', real: '400 invalid request', ours: `400 ${error}` }],
      },
    ]
    let sendings = 1
    const last = await repeatForReasons(
      () => Promise.resolve(sequence),
      () => sendings++,
    )
    expect([sendings, last]).toEqual([times, sequence])
  },
)

test.each([
  [['${root}'], 1],
  [[], 0],
  [['${other}'], 0],
])('if Vault lists a limited token and the root token, the list %j has %i reasons', async (ours, reasons) => {
  const created = { ...stepWith([], { status: 200, body: { auth: { num_uses: 1 } } }), step: { save: { a: 'auth' } } }
  const listed = stepWith([{ at: 'data.keys', real: ['${a}', '${root}'], ours }])
  expect((await send([created, listed], 0)).repeated).toHaveLength(reasons)
})

test.each([
  ['token not found', 'No token found with this accessor', 1],
  ['token not found', 'invalid accessor', 1],
  ['bad token', 'invalid accessor', 1],
  ['invalid accessor', 'bad token', 0],
  ['invalid accessor', 'No token found with this accessor', 0],
])('if Vault says "%s" about a limited token, our "%s" has %i reasons', async (real, ours, reasons) => {
  const created = { ...stepWith([], { status: 200, body: { auth: { num_uses: 1 } } }), step: { save: { a: 'auth' } } }
  const asked = {
    ...stepWith([{ at: 'answer', real, ours }], { status: 400, body: real }),
    step: { request: { body: { accessor: '${a}' } } },
    ours: { status: 400, body: ours },
  }
  expect((await send([created, asked], 0)).repeated).toHaveLength(reasons)
})
