/** The keys `[` and `]` select the previous and the next job that failed or missed a write. */

import type { Playground } from './store.ts'

export function listenForJobKeys({ figures, job, at }: Playground): void {
  addEventListener('keydown', ({ key, metaKey }) => {
    // With the Command key, `[` and `]` navigate the browser's history.
    if (metaKey || (key !== '[' && key !== ']')) return
    const problems = Array.from(figures.peek().fates).flatMap((fate, nth) => (fate === '.' ? [] : [nth + 1]))
    const current = job.peek()
    const next =
      key === ']'
        ? (problems.find((one) => one > current) ?? problems[0])
        : (problems.findLast((one) => one < current) ?? problems.at(-1))
    if (next === undefined) return
    job.value = next
    at.value = null
  })
}
