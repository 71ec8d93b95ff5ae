/** How long a person waits who drags the lag in the page: one run of the playground's jobs. */

import { simulate } from '@fourtwelve/page'
import { median } from './result.ts'
import type { Row, Section } from './row.ts'

/** About 4,000 operations. */
const SETTINGS: readonly (readonly [path: string, value: string])[] = [
  ['duration', '20s'],
  ['clients.job.arrival.rate', '50/s'],
]
const WARM_UP_ROUNDS = 5
const LAG_MS = 1000

export function measurePage(rounds: number): Section {
  const play = (): { readonly ms: number; readonly operations: number } => {
    const began = performance.now()
    const result = simulate({ scenario: null, settings: SETTINGS, lag: LAG_MS, mitigation: 'go' })
    const ms = performance.now() - began
    if ('problems' in result) throw new Error(result.problems.join('\n'))
    return { ms, operations: result.recording.requests.length }
  }
  for (let round = 0; round < WARM_UP_ROUNDS; round++) play()
  const played = Array.from({ length: rounds }, play)
  const row: Row = {
    name: `20 s with ${played[0]?.operations.toLocaleString('en-US')} requests`,
    value: median(played.map(({ ms }) => ms)),
    unit: 'ms',
    target: { atMost: 150 },
    reason: 'A request is about 9 events, the nodes take over half of the time, and no function more than 5%.',
  }
  return { title: 'Page: a drag of the lag, in the same JavaScript engine as Chromium.', rows: [row] }
}
