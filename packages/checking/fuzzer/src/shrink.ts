/**
 * Shrinks a draft that violates an invariant, by trying reductions and keeping only those after which it still does.
 * Invariant: no draft is tried twice, and at most `triesMax` are tried.
 */

import type { Draft } from './generate-scenario.ts'
import { violationsIn, tryDraft, type DraftRun, type RunOutcome, type RunScenario } from './run-draft.ts'
import { reductions } from './reductions.ts'
import { stepsOf } from './scenario-file.ts'

export interface Shrunk {
  readonly draftRun: DraftRun
  /** The number of smaller drafts that were tried. */
  readonly tries: number
}

export interface ShrinkOptions {
  readonly invariant: string
  readonly run: RunScenario
  readonly triesMax: number
  /** Called before each reduction is tried. If it returns false, shrinking stops with the smallest draft so far. */
  readonly shouldContinue?: () => boolean
}

/** Shrinks the draft of `first`, which must violate the invariant. */
export function shrink(
  first: DraftRun,
  { invariant, run, triesMax, shouldContinue = () => true }: ShrinkOptions,
): Shrunk {
  let best = first
  let tries = 0
  const tried = new Set<string>([JSON.stringify(first.draft)])
  const attempt = (draft: Draft): boolean => {
    const text = JSON.stringify(draft)
    if (tried.has(text)) return false
    tried.add(text)
    tries += 1
    const result = tryDraft(draft, run)
    if (result === null || !shows(result.outcome, invariant)) return false
    if (failures(result.outcome) > failures(best.outcome)) return false
    if (result.outcome.run === null && first.outcome.run !== null) return false
    // Reject a draft without requests, because its must-happen condition could never pass.
    if (result.outcome.operations === 0 && first.outcome.operations > 0) return false
    best = result
    return true
  }
  attempt(withoutFailures(first))
  // Resume at the position of the last successful reduction, because earlier ones would most likely be rejected again.
  // Stop when all are rejected.
  let from = 0
  for (let isSmaller = true; isSmaller;) {
    isSmaller = false
    const all = [...reductions(best.draft)]
    for (let nth = 0; nth < all.length && !isSmaller; nth += 1) {
      if (tries >= triesMax || !shouldContinue()) return { draftRun: best, tries }
      const at = (from + nth) % all.length
      const draft = all[at]
      if (draft === undefined || !attempt(draft)) continue
      isSmaller = true
      from = at
    }
  }
  return { draftRun: best, tries }
}

const shows = (outcome: RunOutcome, invariant: string): boolean => violationsIn(outcome).includes(invariant)

/** Counts the failed steps, which make a scenario fail even if no invariant is violated. */
const failures = ({ run }: RunOutcome): number => run?.steps.filter(({ verdict }) => verdict === 'fail').length ?? 0

function withoutFailures({ draft, outcome }: DraftRun): Draft {
  const results = outcome.run?.steps ?? []
  const steps = stepsOf(draft.file).filter((_, at) => results[at]?.verdict !== 'fail')
  return { ...draft, file: { ...draft.file, ...(steps.length === 0 ? {} : { steps }) } }
}
