/**
 * Invariants catch every mutant, and hold for the baseline. `mutant-seeds.json` has a seed that caught each mutant, so
 * a search is needed only if that one misses. `UPDATE=1` stores the seeds that were found.
 */

import { INVARIANTS } from '@fourtwelve/checker'
import type { FuzzTask, SeedRun } from '@fourtwelve/fuzzer'
import { ALL_MUTANTS } from '@fourtwelve/mutants'
import { readFileSync, writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { leaveToLong, sampleRows } from '../../../../test/kit/long-tests.ts'
import { FIRST_SEED, runs } from '../../../../test/kit/random-runs.ts'
import { extendTimeout } from '../../../../test/kit/timeouts.ts'
import { runFuzzThread } from '../../../fourtwelve/dist/fuzzing/threads.js'

const BASELINE_SEEDS = runs(8)
/** Several times as many as any mutant needs. */
const SEEDS = 400
const SEED_MS_MAX = 60_000
const FILE = new URL('./mutant-seeds.json', import.meta.url)
const stored: Record<string, number> = JSON.parse(readFileSync(FILE, 'utf8'))

const UNBUNDLED = new URL('../../../fourtwelve/dist/fuzzing/fuzz-worker.js', import.meta.url)

const fuzz = (
  task: Pick<FuzzTask, 'mutant' | 'dialect' | 'liveness' | 'first' | 'count' | 'endsAt'>,
  onRun = () => {},
) => runFuzzThread({ ...task, step: 1, milliseconds: null, shrinks: false }, onRun)

it.each(ALL_MUTANTS)(
  '$caughtBy catches $name',
  { timeout: extendTimeout(SEEDS * SEED_MS_MAX) },
  async ({ name, caughtBy, dialect, liveness }) => {
    const task = { mutant: name, dialect, liveness, endsAt: { invariant: caughtBy } }
    const finding =
      (await fuzz({ ...task, first: stored[name] ?? 1, count: 1 })) ?? (await fuzz({ ...task, first: 1, count: SEEDS }))
    expect(finding, `npx fourtwelve mutants --only ${name} --seeds ${SEEDS}`).not.toBeNull()
    if (finding === null || finding.seed === stored[name]) return
    stored[name] = finding.seed
    if (process.env['UPDATE'] === '1') writeFileSync(FILE, `${JSON.stringify(stored, null, 2)}\n`)
    else console.info(`${name} needed a search. To store its seed: UPDATE=1 npx vitest run mutants.busy`)
  },
)

const ONE_OF_EACH_PACKAGE = [...new Map(ALL_MUTANTS.map((mutant) => [mutant.package, mutant])).values()]

it.each(sampleRows(ONE_OF_EACH_PACKAGE.length, ONE_OF_EACH_PACKAGE))(
  'a mutant in $package is also loaded without the bundle, as in a clone after an edit',
  async ({ name, dialect, liveness }) => {
    const task = { mutant: name, dialect, liveness, endsAt: 'any', first: stored[name], count: SEEDS } as const
    expect(
      await runFuzzThread({ ...task, step: 1, milliseconds: null, shrinks: false }, () => {}, UNBUNDLED),
    ).not.toBeNull()
  },
)

leaveToLong(() =>
  it(
    'no other invariant catches the mutant of majority-progress',
    { timeout: extendTimeout(SEEDS * SEED_MS_MAX) },
    async () => {
      const mutant = 'election-needs-all-nodes'
      const violated = new Set<string>()
      const task = { mutant, liveness: true, endsAt: 'none', first: 1, step: 1, count: 10 } as const
      const onRun = ({ totals }: SeedRun): void => totals.violated.forEach((name) => violated.add(name))
      await runFuzzThread({ ...task, milliseconds: null, shrinks: false }, onRun)
      expect([...violated]).toEqual(['majority-progress'])
    },
  ),
)

it('every invariant catches a mutant', () => {
  const catching = new Set<string>(ALL_MUTANTS.map(({ caughtBy }) => caughtBy))
  expect(INVARIANTS.map(({ name }) => name).filter((name) => !catching.has(name))).toEqual([])
})

it.each([
  ['vault', BASELINE_SEEDS, undefined],
  ['openbao', runs(4), undefined],
  ['vault', runs(6), true],
] as const)(
  'the baseline of %s has no violations in %d seeds, with liveness: %s',
  { timeout: extendTimeout(BASELINE_SEEDS * SEED_MS_MAX) },
  async (dialect, count, liveness) => {
    let runCount = 0
    expect(
      await fuzz({ mutant: null, dialect, liveness, first: FIRST_SEED, count, endsAt: 'any' }, () => {
        runCount++
      }),
    ).toBeNull()
    expect(runCount).toBe(count)
  },
)
