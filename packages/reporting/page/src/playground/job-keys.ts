/** The keys `[` and `]` select the previous and the next job that failed or missed a write. */

import { selectJob, type Playground } from './store.ts'

/** Returns the function that selects the next problem in a direction, or null if all jobs succeed. */
export function goToProblem(state: Playground, direction: 'previous' | 'next'): (() => void) | null {
  const problems = Array.from(state.figures.value.fates).flatMap((fate, nth) => (fate === '.' ? [] : [nth + 1]))
  const current = state.job.value
  const next =
    direction === 'next'
      ? (problems.find((one) => one > current) ?? problems[0])
      : (problems.findLast((one) => one < current) ?? problems.at(-1))
  return next === undefined ? null : () => selectJob(state, next)
}

export function listenForJobKeys(state: Playground): void {
  addEventListener('keydown', ({ key, metaKey }) => {
    // With the Command key, `[` and `]` navigate the browser's history.
    if (!metaKey && (key === '[' || key === ']')) goToProblem(state, key === ']' ? 'next' : 'previous')?.()
  })
}
