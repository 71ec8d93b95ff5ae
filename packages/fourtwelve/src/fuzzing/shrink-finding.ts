/** Shrinks a scenario that violates an invariant, or replaces it by a smaller one. */

import {
  generateScenario,
  runDraft,
  shrink,
  stepsOf,
  violationsIn,
  withFailover,
  withMinorityDown,
  type Draft,
  type DraftKind,
  type DraftRun,
  type FuzzTask,
  type RunScenario,
  type Shrunk,
  type Streams,
} from '@fourtwelve/fuzzer'
import type { Switches } from '@fourtwelve/protocol'
import { createRandomStreams } from '@fourtwelve/simulation'
import { runAndCheck } from '../runners/simulate-scenario.ts'

/** The most runs that are spent on shrinking one scenario. */
const SHRINK_TRIES = 500
/** Once `sizeOf` a counterexample is at most this, no other seeds are searched for a smaller one. */
const STEPS_WANTED = 10
/**
 * Up to this many following seeds are tried as scripts (scenarios with only steps), to replace a large counterexample.
 */
const SCRIPTS_TRIED = 120
/** The share of the budget for shrinking a scenario with clients. The rest is left for trying scripts. */
const LOAD_SHARE = 0.4
/** A time budget for shrinking is at least this long, even if the search has used up its time. */
const SHRINK_MS = 8_000
/** The budget in simulated events, which take about as long as SHRINK_MS. */
const SHRINK_EVENTS = 300_000

/** What shrinking may cost: time, or simulated events if the result has to be the same on every machine. */
interface Budget {
  readonly run: RunScenario
  readonly max: number
  spent(): number
}

/** `end` is a deadline on the clock of `performance.now()`. With null, the budget counts events instead of time. */
export function startBudget(end: number | null): Budget {
  if (end === null) {
    let events = 0
    const run: RunScenario = (scenario) => {
      const outcome = runAndCheck(scenario)
      events += outcome.events
      return outcome
    }
    return { run, max: SHRINK_EVENTS, spent: () => events }
  }
  const start = performance.now()
  return { run: runAndCheck, max: Math.max(end - start, SHRINK_MS), spent: () => performance.now() - start }
}

export type Failover = Switches['failover']

/** The options that, together with a seed, determine the generated scenario. */
export type Variant = Pick<FuzzTask, 'failover' | 'dialect' | 'wide' | 'liveness' | 'skipIdleTime'>

export function generateDraft(seed: number, kind: DraftKind | null, variant: Variant): Draft {
  const { dialect, wide, liveness, skipIdleTime } = variant
  const streams: Streams = (name) => createRandomStreams(seed).stream(`explore ${name}`)
  const drawn = generateScenario(streams, seed, kind, dialect, wide)
  const draft = skipIdleTime === false ? { ...drawn, file: { ...drawn.file, skip_idle_time: false } } : drawn
  return liveness === true ? withMinorityDown(draft, streams) : draft
}

export const runSeed = (
  seed: number,
  kind: DraftKind | null,
  variant: Variant,
  run: RunScenario = runAndCheck,
): DraftRun => runDraft(withFailover(generateDraft(seed, kind, variant), variant.failover), run)

/** Shrinks a counterexample. If it stays large, the next seeds are searched for a smaller one that has only steps. */
export function shrinkOrReplace(
  first: DraftRun,
  invariant: string,
  variant: Variant,
  { run, max, spent }: Budget,
): Shrunk {
  const shrinkUntil = (draftRun: DraftRun, end: number): Shrunk =>
    shrink(draftRun, { invariant, run, triesMax: SHRINK_TRIES, shouldContinue: () => spent() < end })
  const isLoad = first.draft.file.clients !== undefined
  let best = shrinkUntil(first, isLoad ? LOAD_SHARE * max : max)
  const { seed } = first.draft.file
  for (
    let other = seed + 1;
    other <= seed + SCRIPTS_TRIED && spent() < max && sizeOf(best) > STEPS_WANTED;
    other += 1
  ) {
    const script = runSeed(other, 'script', variant, run)
    if (!violationsIn(script.outcome).includes(invariant)) continue
    const shrunk = shrinkUntil(script, max)
    if (sizeOf(shrunk) < sizeOf(best)) best = shrunk
  }
  return best
}

/** Measures a counterexample. A client counts as 1,000 steps, so that scenarios with only steps are preferred. */
const sizeOf = ({ draftRun: { file } }: Shrunk): number =>
  stepsOf(file).length + 1000 * (file.clients?.length ?? 0) + (file.faults?.length ?? 0)
