/** A grid with a symbol for each job, in the order of their start. A click or an arrow key selects the job to draw. */

import { joinWords } from '@fourtwelve/text'
import type { JSX } from 'preact'
import { countFates } from './fates.ts'
import { Jump } from './jump.tsx'
import { listOutdated } from './wrong-words.ts'

const COLUMNS = 25
const CELL = 13.5
/** The grid shows a block of at most this many jobs, because more would not fit the page. */
const JOBS_MAX = 200
const KEY_STEPS: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowRight: 1,
  ArrowUp: -COLUMNS,
  ArrowDown: COLUMNS,
}

const FATES: Readonly<Record<string, { readonly kind: string; readonly words: string; readonly path: string }>> = {
  x: { kind: 'bad', words: 'failed', path: 'M-3 -3L3 3M3 -3L-3 3' },
  o: { kind: 'old', words: 'missed its own write', path: 'M0 -4.5L4.5 0L0 4.5L-4.5 0z' },
  h: { kind: 'old', words: 'missed a hand-over', path: 'M0 -4.2L4.6 3.8H-4.6z' },
  s: { kind: 'old', words: 'had a stale read', path: 'M0 -4.5L4.5 0L0 4.5L-4.5 0z' },
  '.': { kind: 'dot', words: 'succeeded', path: 'M-2.8 0a2.8 2.8 0 1 0 5.6 0a2.8 2.8 0 1 0 -5.6 0' },
}

/** Draws the symbol of one job outcome, for a legend. */
export const JobShape = ({
  fate,
  x,
  y,
}: {
  readonly fate: string
  readonly x: number
  readonly y: number
}): JSX.Element => (
  <g class={`job ${FATES[fate]?.kind}`} transform={`translate(${x} ${y})`}>
    <path d={FATES[fate]?.path} />
  </g>
)

export interface JobsGridProps {
  readonly fates: string
  /** `summary` replaces the sentence for screen readers, which knows only the fates. */
  readonly summary?: string
  readonly unit?: string
  /** The number of the selected job, or 0 if none is selected. The grid then shows the block with the first problem. */
  readonly selected: number
  readonly onSelect: (job: number) => void
  /** `children` are the buttons that select other jobs. */
  readonly children: JSX.Element
}

export function JobsGrid({
  fates: all,
  summary,
  unit = 'job',
  selected,
  onSelect,
  children,
}: JobsGridProps): JSX.Element {
  const around = selected === 0 ? all.search(/[^.]/) : Math.min(selected, all.length) - 1
  const first = Math.floor(Math.max(0, around) / JOBS_MAX) * JOBS_MAX + 1
  const fates = all.slice(first - 1, first - 1 + JOBS_MAX)
  const last = first + fates.length - 1
  const rows = Math.ceil(fates.length / COLUMNS)
  const place = (at: number): readonly [number, number] => [
    (at % COLUMNS) * CELL + CELL / 2,
    Math.floor(at / COLUMNS) * CELL + CELL / 2,
  ]
  const [x, y] = place(selected - first)
  const wrong = countFates(all)
  const label =
    summary ?? `${all.length} jobs: ${joinWords([`${wrong.failed} failed`, ...listOutdated(wrong, 'past')])}.`
  return (
    <figure class="jobs">
      <svg
        role="slider"
        // SVG attribute names are case-sensitive, so `tabIndex` would not work.
        tabindex={0}
        aria-label={label}
        aria-valuemin={0}
        aria-valuemax={all.length}
        aria-valuenow={selected}
        aria-valuetext={
          selected === 0 ? 'No job is drawn' : `Job ${selected} ${FATES[all.charAt(selected - 1)]?.words ?? ''}`
        }
        onKeyDown={(event) => {
          const step = KEY_STEPS[event.key]
          if (step === undefined || event.altKey || event.metaKey) return
          event.preventDefault()
          onSelect(selected === 0 ? first : Math.min(all.length, Math.max(1, selected + step)))
        }}
        viewBox={`0 0 ${COLUMNS * CELL} ${rows * CELL}`}
        onClick={({ target }) => {
          const job = target instanceof Element ? target.closest('[data-job]')?.getAttribute('data-job') : null
          if (job !== null && job !== undefined) onSelect(Number(job))
        }}
      >
        {Array.from(fates, (fate, at) => {
          const { kind, words, path } = FATES[fate] ?? { kind: 'dot', words: '', path: '' }
          const [cx, cy] = place(at)
          return (
            <g key={at} class={`job ${kind}`} data-job={first + at} transform={`translate(${cx} ${cy})`}>
              <title>{`Job ${first + at} ${words}`}</title>
              <rect class="target" x={-CELL / 2} y={-CELL / 2} width={CELL} height={CELL} />
              <path d={path} />
            </g>
          )
        })}
        {selected === 0 ? null : <rect class="frame" x={x - 6.5} y={y - 6.5} width="13" height="13" rx="3" />}
      </svg>
      <figcaption>
        {fates.length < all.length ? `${first} to ${last} of ${all.length} ${unit}s. ` : `The ${all.length} ${unit}s. `}
        <span class="jumps">
          {children}
          <Jump text={`Earlier ${unit}s`} onClick={first > 1 ? () => onSelect(first - 1) : null} />
          <Jump text={`Later ${unit}s`} onClick={last < all.length ? () => onSelect(last + 1) : null} />
        </span>
      </figcaption>
    </figure>
  )
}
