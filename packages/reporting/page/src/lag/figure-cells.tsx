/** The cells that all tables of mitigations share: a chart over the lag, and four figures at one lag. */

import type { JSX } from 'preact'
import { formatJobTime, formatSpacedShare } from '../frame/format.ts'
import type { LagControl } from './lag-control.ts'
import { countOutdated, type WrongJobs } from '../frame/fates.ts'
import { Strip, type StripProps } from './strip.tsx'
import { nameOverloadedNode, type NodeLoads } from './sweep-data.ts'

export const FigureHeads = ({ hasHandOver }: { readonly hasHandOver: boolean }): JSX.Element => (
  <>
    <th scope="col">jobs fail</th>
    <th scope="col">{hasHandOver ? 'miss a write' : 'read a stale value'}</th>
    <th scope="col">95 of 100 done in</th>
    <th scope="col">active node busy</th>
  </>
)

/** The fields of WrongJobs are either counts or shares of jobs, whichever `format` expects. */
interface FigureCellsProps extends WrongJobs, NodeLoads {
  readonly hasHandOver: boolean
  readonly format: (jobs: number) => string
  /** The time within which 95% of the jobs finish, in milliseconds, or null if more than 5% fail. */
  readonly time: number | null
  readonly jobs: number
  /** The share of its time that the active node is busy, or null if a saved sweep lacks this figure. */
  readonly busy: number | null
  /** Whether the figures come from another lag, because the current lag has not been simulated yet. */
  readonly isEstimate: boolean
}

/** The job time, in milliseconds, that fills the whole bar. */
const TIME_MAX = 10_000

export const FigureCells = ({ time, busy, ...props }: FigureCellsProps): JSX.Element => (
  <>
    <td class={props.failed === 0 ? 'zero' : 'bad'}>
      <Figure
        text={props.failed === 0 ? `none of ${props.jobs}` : props.format(props.failed)}
        isEstimate={props.isEstimate}
      />
      <span class="unit"> {props.failed === 0 ? 'jobs failed' : 'failed'}</span>
    </td>
    <OutdatedCell {...props} />
    <td class={time === null ? 'bad never' : ''}>
      <span class="unit">95 of 100 done{time === null ? ': ' : ' in '}</span>
      <Figure text={time === null ? 'never' : formatJobTime(time)} isEstimate={props.isEstimate} />
      <ShareBar share={time === null ? 0 : time / TIME_MAX} />
    </td>
    <BusyCell {...props} busy={busy} />
  </>
)

function BusyCell(props: Omit<FigureCellsProps, 'time'>): JSX.Element {
  const { busy, isEstimate } = props
  const overloaded = nameOverloadedNode(props)
  return (
    <td class={overloaded === null ? undefined : 'old'}>
      <span class="unit">active node </span>
      <Figure text={busy === null ? '–' : formatSpacedShare(busy)} isEstimate={isEstimate} />
      <span class="unit"> busy</span>
      {overloaded === null ? <ShareBar share={busy ?? 0} /> : <span class="missed"> ({overloaded} is full)</span>}
    </td>
  )
}

/** Shows the jobs that missed a write. With hand-overs, the cell says whose write, since the column's title cannot. */
function OutdatedCell(props: Omit<FigureCellsProps, 'time' | 'busy'>): JSX.Element {
  const { oldValue, missedHandOver, hasHandOver, format, jobs, isEstimate } = props
  const outdated = countOutdated(props)
  const text = outdated === 0 ? `none of ${jobs}` : format(outdated)
  const isOne = outdated === 0 || text === '1'
  const missed = [
    ...(missedHandOver > 0 ? ['a hand-over'] : []),
    ...(oldValue > 0 ? [isOne ? 'its own write' : 'their own write'] : []),
  ].join(' or ')
  return (
    <td class={outdated === 0 ? 'zero' : 'old'}>
      <Figure text={text} isEstimate={isEstimate} />
      <span class="unit">
        {hasHandOver
          ? ` ${isOne ? 'misses' : 'miss'} ${outdated === 0 ? 'a write' : ''}`
          : ` ${isOne ? 'reads' : 'read'} a stale value`}
      </span>
      {hasHandOver && outdated > 0 ? <span class="missed">{missed}</span> : null}
    </td>
  )
}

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

interface StripCellProps extends Omit<StripProps, 'scale'> {
  readonly control: LagControl
}

/** The height of the line that marks the current lag. It fits the tallest row, and shorter rows clip it. */
const ROW_HEIGHT_MAX = 200

/** A cell with a mitigation's chart, and with its part of the vertical line that marks the current lag in all rows. */
export function StripCell({ control, width, ...strip }: StripCellProps): JSX.Element {
  const scale = control.scale.value
  const x = scale.place(control.lag.value) * width
  return (
    <td class="axis">
      <Strip {...strip} scale={scale} width={width} />
      <svg class="lag-line" width={width} height={ROW_HEIGHT_MAX} aria-hidden="true">
        <path d={`M${x} 0V${ROW_HEIGHT_MAX}`} />
      </svg>
    </td>
  )
}
