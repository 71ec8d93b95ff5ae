/** What tables of mitigations have in common: a strip over the lag, and four figures at one lag. */

import type { JSX } from 'preact'
import { formatShare, formatTime } from '../frame/format.ts'
import type { LagControl } from './lag-control.ts'
import { Strip, type StripProps } from './strip.tsx'

export const FigureHeads = (): JSX.Element => (
  <>
    <th scope="col">jobs fail</th>
    <th scope="col">read an old value</th>
    <th scope="col">95 of 100 done in</th>
    <th scope="col">active node busy</th>
  </>
)

interface FigureCellsProps {
  /** Numbers of jobs or their shares, as `format` takes them. */
  readonly failed: number
  readonly oldValue: number
  readonly format: (jobs: number) => string
  /** Until 95 of 100 jobs are done, in milliseconds. Null: never. */
  readonly time: number | null
  readonly jobs: number
  /** Null if a saved sweep lacks the figure. */
  readonly busy: number | null
  /** They are those of another lag, until the simulator has run this one. */
  readonly isEstimate: boolean
}

/** The longest time that its bar shows. */
const TIME_MAX = 10_000

export const FigureCells = ({
  failed,
  oldValue,
  format,
  time,
  jobs,
  busy,
  isEstimate,
}: FigureCellsProps): JSX.Element => (
  <>
    <td class={failed === 0 ? 'zero' : 'bad'}>
      <Figure text={failed === 0 ? `none of ${jobs}` : format(failed)} isEstimate={isEstimate} />
      <span class="unit"> fail</span>
    </td>
    <td class={oldValue === 0 ? 'zero' : 'old'}>
      <Figure text={oldValue === 0 ? `none of ${jobs}` : format(oldValue)} isEstimate={isEstimate} />
      <span class="unit"> old value</span>
    </td>
    <td class={time === null ? 'bad never' : ''}>
      <span class="unit">95 of 100 done{time === null ? ': ' : ' in '}</span>
      <Figure text={time === null ? 'never' : formatTime(time)} isEstimate={isEstimate} />
      <ShareBar share={time === null ? 0 : time / TIME_MAX} />
    </td>
    <td>
      <span class="unit">active node </span>
      <Figure text={busy === null ? '–' : formatShare(busy)} isEstimate={isEstimate} />
      <span class="unit"> busy</span>
      <ShareBar share={busy ?? 0} />
    </td>
  </>
)

const Figure = ({ text, isEstimate }: { readonly text: string; readonly isEstimate: boolean }): JSX.Element =>
  isEstimate ? (
    <span class="estimate" title="From the nearest lag that is simulated so far">
      ~{text}
    </span>
  ) : (
    <>{text}</>
  )

const BAR_WIDTH = 84

const ShareBar = ({ share }: { readonly share: number }): JSX.Element => (
  <svg class="share" viewBox={`0 0 ${BAR_WIDTH} 3`} aria-hidden="true">
    <rect class="rail" width={BAR_WIDTH} height="3" />
    <rect width={BAR_WIDTH * Math.min(1, share)} height="3" />
  </svg>
)

interface StripCellProps extends StripProps {
  readonly control: LagControl
}

/** The highest row. Others cut off the line of the lag. */
const ROW_HEIGHT_MAX = 200

/** The line of the lag runs through all rows. */
export function StripCell({ control, width, ...strip }: StripCellProps): JSX.Element {
  const x = (control.lag.value / control.max) * width
  return (
    <td class="axis">
      <Strip {...strip} width={width} />
      <svg class="lag-line" width={width} height={ROW_HEIGHT_MAX} aria-hidden="true">
        <path d={`M${x} 0V${ROW_HEIGHT_MAX}`} />
      </svg>
    </td>
  )
}
