/** The legend of the jobs' symbols and the charts' fills, whose colors look alike in deuteranopia. */

import type { JSX } from 'preact'
import { JobShape } from '../frame/jobs-grid.tsx'
import { OutcomeAreas } from '../lag/outcome-areas.tsx'
import { FATES } from '../frame/fates.ts'

const NONE = { failed: 0, oldValue: 0, missedHandOver: 0 }
const ENTRIES = [
  { ...NONE, fate: FATES.failed, words: 'failed', failed: 1 },
  { ...NONE, fate: FATES['old-value'], words: 'read a stale value', oldValue: 1 },
  { ...NONE, fate: FATES['missed-hand-over'], words: 'missed a hand-over', missedHandOver: 1 },
]
const SIZE = 10

export const Legend = ({ hasHandOver }: { readonly hasHandOver: boolean }): JSX.Element => (
  <span class="legend" aria-hidden="true">
    {ENTRIES.filter(({ missedHandOver }) => hasHandOver || missedHandOver === 0).map(({ fate, words, ...shares }) => (
      <span key={fate}>
        <svg class="strip" width={3 * SIZE} height={SIZE}>
          <OutcomeAreas
            id={`legend-${fate}`}
            points={[0, 1.5 * SIZE].map((x) => ({ ...shares, x }))}
            top={0}
            height={SIZE}
          />
          <JobShape fate={fate} x={2.5 * SIZE} y={SIZE / 2} />
        </svg>{' '}
        {words}
      </span>
    ))}
  </span>
)
