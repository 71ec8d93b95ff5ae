/** One thread of the fuzzer: runs seed after seed, and shrinks the scenario that ends its task. */

import {
  explanationOf,
  stepsOf,
  violationsIn,
  writeScenarioFile,
  type FuzzFinding,
  type FuzzTask,
  type Shrunk,
} from '@fourtwelve/fuzzer'
import { runSeed, shrinkOrReplace, startBudget } from './shrink-finding.ts'
import { formatTaskFlags } from './task-flags.ts'
import type { FuzzMessage } from './threads.ts'

export function fuzzSeeds(task: FuzzTask, post: (message: FuzzMessage) => void): void {
  const end = task.milliseconds === null ? Number.POSITIVE_INFINITY : performance.now() + task.milliseconds
  for (let nth = 0; nth < task.count && performance.now() < end; nth += 1) {
    const seed = task.first + nth * task.step
    const draftRun = runSeed(seed, null, task)
    const { events, operations, run } = draftRun.outcome
    const violated = violationsIn(draftRun.outcome)
    post({
      kind: 'ran',
      seed,
      totals: { scenarios: 1, events, operations, unfinished: run === null ? 1 : 0, violated },
    })
    const invariant = lastInvariant(task, violated)
    if (invariant === undefined) continue
    const shrunk = task.shrinks
      ? shrinkOrReplace(draftRun, invariant, task, startBudget(task.milliseconds === null ? null : end))
      : { draftRun, tries: 0 }
    return post(toFinding(seed, invariant, violated, shrunk, task))
  }
}

function lastInvariant({ endsAt }: FuzzTask, violated: readonly string[]): string | undefined {
  if (endsAt === 'none') return undefined
  return endsAt === 'any' ? violated[0] : violated.find((name) => name === endsAt.invariant)
}

function toFinding(
  seed: number,
  invariant: string,
  violated: readonly string[],
  { draftRun, tries }: Shrunk,
  task: FuzzTask,
): FuzzFinding {
  // Random requests get errors from a correct node too, so only the invariants may fail the file.
  const file = { ...draftRun.file, question: `Does this violate ${invariant}?`, expect: { only_invariants: true } }
  const command = `npx fourtwelve fuzz --seed ${seed}${formatTaskFlags(task)}`
  return {
    kind: 'found',
    seed,
    invariant,
    violated,
    stillViolated: violationsIn(draftRun.outcome),
    explanation: explanationOf(draftRun.outcome, invariant),
    scenario: writeScenarioFile(file, [
      `Violates ${invariant}. Found by ${command}${tries > 0 ? ', then shrunk' : ''}.`,
    ]),
    steps: stepsOf(file).length,
    clients: file.clients?.length ?? 0,
    tries,
  }
}
