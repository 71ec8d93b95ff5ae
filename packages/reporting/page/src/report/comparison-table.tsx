/** The table of mitigations in the report of a comparison or a sweep. */

import { signal } from '@preact/signals'
import type { RefCallback, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { keepUnits } from '../frame/keep-units.tsx'
import { Badge, Cost, Snippets } from '../playground/advice.tsx'
import { formatRoundTime, formatSpacedShare } from '../frame/format.ts'
import { endsTooEarly } from '../timeline/fit-window.ts'
import { SMALL } from '../timeline/geometry.ts'
import { Timeline } from '../timeline/timeline.tsx'
import { FigureCells, FigureHeads, StripCell } from '../lag/figure-cells.tsx'
import { LagAxis } from '../lag/lag-axis.tsx'
import { chooseClaim, describeLimit } from '../lag/strip.tsx'
import { useWidth } from '../frame/use-width.ts'
import type { ComparedRow, Group } from './comparison-data.ts'
import type { ComparisonState } from './comparison-store.ts'
import { Curve, RangeAxis, Verdicts } from './sweep-curve.tsx'
import { RunOpener } from './opened-run-view.tsx'
import { openRun } from './opened-run.ts'

const GROUPS: readonly { readonly group: Group; readonly title: string; readonly kind: string }[] = [
  { group: 'right', title: 'No job failed or read a stale value', kind: 'ok' },
  { group: 'full', title: 'A node is full', kind: 'old' },
  { group: 'old', title: 'Jobs read a stale value', kind: 'old' },
  { group: 'failed', title: 'Jobs fail', kind: 'bad' },
]

/** The width of a chart when the page is prerendered, where no browser can measure it. */
const STRIP_WIDTH = 330

interface ComparisonTableProps {
  readonly state: ComparisonState
  /** The main rows are in the same order as in the text report. The rest are grouped by their outcome. */
  readonly part: 'main' | 'rest'
}

export function ComparisonTable({ state, part }: ComparisonTableProps): JSX.Element {
  const [axis, width] = useWidth(STRIP_WIDTH)
  const { rows, range, again, hasHandOver, result } = state.data
  const hasPictures = rows.some(({ picture }) => picture !== null)
  const hasStrips = range !== null || again !== null
  const columns = 5 + Number(hasPictures) + Number(hasStrips)
  return (
    <table class="figures group">
      <thead>
        <tr>
          <th scope="col">mitigation</th>
          {hasPictures ? (
            <th scope="col" class="small-picture">
              the same job
            </th>
          ) : null}
          {hasStrips ? (
            <th scope="col" class="axis">
              <StripHead state={state} width={width} measure={axis} />
            </th>
          ) : null}
          <FigureHeads hasHandOver={hasHandOver} />
        </tr>
      </thead>
      {part === 'main' ? (
        <tbody>
          {state.main.map((row) => (
            <Row key={row.mitigation} row={row} state={state} width={width} />
          ))}
        </tbody>
      ) : (
        GROUPS.map(({ group, title, kind }) => {
          const inGroup = state.groups.value[group]
          return inGroup.length === 0 ? null : (
            <tbody key={group}>
              <tr class="heading">
                <th scope="rowgroup" colSpan={columns} class={result.verdict === 'pass' ? kind : ''}>
                  {group === 'old' && hasHandOver ? 'Jobs miss a hand-over or their own write' : title}
                </th>
              </tr>
              {inGroup.map((row) => (
                <Row key={row.mitigation} row={row} state={state} width={width} />
              ))}
            </tbody>
          )
        })
      )}
    </table>
  )
}

interface StripHeadProps {
  readonly state: ComparisonState
  readonly width: number
  readonly measure: RefCallback<HTMLElement>
}

function StripHead({ state, width, measure }: StripHeadProps): JSX.Element {
  const { range } = state.data
  const rows = state.shown.value
  const failing = rows.filter((row) => state.figuresOf(row).failed > 0).length
  return (
    <div ref={measure}>
      {range === null ? (
        <LagAxis control={state} width={width} result={`jobs fail in ${failing} of ${rows.length} rows`} />
      ) : (
        <RangeAxis range={range} width={width} />
      )}
    </div>
  )
}

interface RowProps {
  readonly row: ComparedRow
  readonly state: ComparisonState
  readonly width: number
}

function Row({ row, state, width }: RowProps): JSX.Element {
  const { range, again, advice, scenarios } = state.data
  const { mitigation, phrase, change, curve } = row
  const [showsSnippets, setShowsSnippets] = useState(false)
  const claim = chooseClaim([row], 'right')
  /** The badge appears only at the compared lag, because another lag may have another recommendation. */
  const isRecommended = mitigation === advice?.mitigation && state.isAsCompared.value
  return (
    <>
      <tr class={isRecommended ? 'chosen' : ''}>
        <th scope="row">
          <span class="title">{row.title ?? mitigation}</span>
          {isRecommended ? <Badge advice={advice} /> : null}
          {mitigation === 'none' ? <span class="badge zero">today</span> : null}
          {row.missesThreshold === true && state.isAsCompared.value ? (
            <span class="subtitle">
              <b class="old">! misses a threshold</b>
            </span>
          ) : null}
          <span class="subtitle">{phrase}</span>
          {row.code.length === 0 ? (
            <code>{mitigation === 'none' ? '' : change}</code>
          ) : (
            <button
              type="button"
              class="jump lines"
              aria-expanded={showsSnippets}
              onClick={() => setShowsSnippets(!showsSnippets)}
            >
              How to apply it, and its cost
            </button>
          )}
          {again === null ? <span class="subtitle">{keepUnits(describeLimit(row.limit, claim))}</span> : null}
          <RunOpener row={row} state={state} />
        </th>
        {range !== null ? null : (
          <td class="small-picture">
            <SmallPicture row={row} state={state} />
          </td>
        )}
        {range === null ? null : (
          <td class="axis">
            <Verdicts points={curve} range={range} width={width} />
            <Curve
              data={state.data}
              points={curve}
              fullSpans={row.fullSpans}
              unknownSpans={row.unknownSpans}
              range={range}
              name={mitigation}
              width={width}
              onOpen={scenarios.length === 0 ? null : (at) => openRun(state, { row, at })}
            />
          </td>
        )}
        {again === null ? null : (
          <StripCell
            sweep={state.sweep.value}
            answer={mitigation}
            limit={row.limit}
            claim={claim}
            control={state}
            width={width}
          />
        )}
        <FigureCells
          {...state.figuresOf(row)}
          hasHandOver={state.data.hasHandOver}
          format={formatSpacedShare}
          isEstimate={state.isEstimate(row)}
        />
      </tr>
      {showsSnippets ? (
        <tr class="pasted">
          <td colSpan={again === null ? 6 : 7}>
            <Snippets code={row.code} />
            <Cost text={row.cost} />
          </td>
        </tr>
      ) : null}
    </>
  )
}

const PICTURE_WIDTH = 400
const NO_TIME = signal(0)
/** The margin before the job, as a share of the timeline's length. */
const BEFORE = 1 / 24

/** Draws a row's timeline. While a new lag is being simulated, the lines of log entries already show that lag. */
function SmallPicture({ row, state }: Omit<RowProps, 'width'>): JSX.Element | null {
  const lag = state.lag.value
  const later = state.pictures.value.get(row.mitigation)
  const isAsCompared = state.isAsCompared.value
  const isFromCommand = isAsCompared && row.picture !== null
  const { picture } = isFromCommand ? row : (later ?? row)
  if (picture === null) return null
  const { recording, zones } = picture
  const { begin, length } = picture.window
  const job = recording.jobs[0]
  const isStale = !isFromCommand && later?.lag !== lag
  return (
    <div class={isStale ? 'stale' : ''}>
      <Timeline
        id={`small-${row.mitigation}`}
        recording={recording}
        job={job}
        window={{ from: begin - BEFORE * length, to: begin + length }}
        size={{ ...SMALL, width: PICTURE_WIDTH }}
        cursor={NO_TIME}
        kinds={zones}
        lag={isStale || endsTooEarly(recording, job, lag) ? lag : null}
        heads="none"
        hasWords={false}
        label={`The job with ${row.mitigation}`}
      />
      <div class="length">over {formatRoundTime(length)}</div>
    </div>
  )
}
