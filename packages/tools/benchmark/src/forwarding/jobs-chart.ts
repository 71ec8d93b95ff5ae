/** Draws the time and the CPU time of a job on a live cluster, for each mitigation and lag. */

import { count, formatShare } from '@fourtwelve/text'
import { rounded } from '../measuring/row.ts'
import { formatLag } from './figures.ts'
import { nameMitigation } from './row-names.ts'
import type { FirstRead, JobsRow } from './result.ts'
import { formatPercentile, FORWARDING_WAIT } from './retry-or-forward.ts'
import { drawBar, drawGroup, drawLabeledBar, drawText, MARGIN, measureGroup, placeBar, type ChartPart } from './svg.ts'
import { formatJobTime, formatWholeMicros } from './tables.ts'
import { formatP99, warnOfInvalid } from './validity.ts'

const TOP = 140
const LEGEND_STEP = 76

interface Panel {
  readonly title: string
  readonly x: number
  /** The length of the panel's longest bar, in pixels. */
  readonly width: number
  readonly valueOf: (row: JobsRow) => number | null
  readonly labelOf: (row: JobsRow) => string
}

const TIME_PANEL: Panel = {
  title: 'Time for each job (median)',
  x: 224,
  width: 220,
  valueOf: ({ p50Ms }) => p50Ms,
  labelOf: ({ p50Ms, failed, stale = 0 }) =>
    (p50Ms === null ? '' : `${formatJobTime(p50Ms)} ms `) +
    (failed > 0 ? `<tspan class="failed">${formatShare(failed)} fail</tspan>` : '') +
    (stale > 0 ? ` <tspan class="failed">${formatShare(stale)} stale</tspan>` : ''),
}

const CPU_PANEL: Panel = {
  title: "Active node's CPU time for each job",
  x: 520,
  width: 200,
  valueOf: ({ activeCpuMicros }) => activeCpuMicros,
  labelOf: ({ activeCpuMicros }) => formatWholeMicros(activeCpuMicros),
}

/** The bars of the medians are shorter here, because their labels can have two shares. */
export const FILE_PANELS: readonly Panel[] = [
  { ...TIME_PANEL, width: 130 },
  {
    title: 'Time for each job (p99)',
    x: 570,
    width: 170,
    valueOf: ({ p99Ms, isP99Disturbed }) => (isP99Disturbed ? null : p99Ms),
    labelOf: (row) => formatP99(row, formatPercentile),
  },
]

/**
 * The chart for a program shows the requests on the active node instead of a p99, for which it rarely has enough runs.
 */
export const PROGRAM_PANELS: readonly Panel[] = [
  ...FILE_PANELS.slice(0, 1),
  {
    title: 'Requests on the active node',
    x: 570,
    width: 170,
    valueOf: ({ activeRequests = 0 }) => activeRequests,
    labelOf: ({ activeRequests = 0 }) => `${activeRequests.toFixed(2)} a job`,
  },
]

export const drawFirstRead = ({ rate, jobs, standbys, rows }: FirstRead): ChartPart =>
  drawJobs({
    title: 'The first read with a new token',
    setup: `A job creates a token and reads once with it. Each bar has ${count(jobs, 'job')}, at ${rounded(rate)} a second, with ${count(standbys, 'standby')}.`,
    note: FORWARDING_WAIT,
    whyInvalid: warnOfInvalid(rows)[0],
    panels: rows.some(({ activeCpuMicros }) => activeCpuMicros !== null) ? [TIME_PANEL, CPU_PANEL] : [TIME_PANEL],
    rows: rows.map((row) => ({ ...row, name: nameMitigation(row), lag: formatLag(row.lagMs) })),
  })

/** Describes a chart of jobs. Its texts must already be escaped as XML, except for the names of its rows. */
interface JobsChart {
  readonly title: string
  readonly setup: string
  readonly note: string
  /** If the figures are not valid, the reason's first sentence replaces the note. */
  readonly whyInvalid: string | undefined
  readonly panels: readonly Panel[]
  readonly rows: readonly (JobsRow & { readonly lag: string })[]
}

export function drawJobs({ title, setup, note, whyInvalid, panels, rows }: JobsChart): ChartPart {
  const lags = [...new Set(rows.map(({ lag }) => lag))]
  const mitigations = [...new Set(rows.map(({ name }) => name))]
  const groupHeight = measureGroup(lags.length)
  const topOf = (mitigation: string): number => TOP + mitigations.indexOf(mitigation) * groupHeight
  const height = TOP + mitigations.length * groupHeight + MARGIN / 2
  const drawPanel = ({ title: heading, x, width, valueOf, labelOf }: Panel): readonly string[] => {
    const longest = Math.max(...rows.map((row) => valueOf(row) ?? 0))
    const bars = rows.map((row) => {
      const lag = lags.indexOf(row.lag)
      const y = topOf(row.name) + placeBar(lag, lags.length)
      const value = valueOf(row)
      const length = value === null ? 0 : Math.max(1, Math.round((width * value) / longest))
      return drawLabeledBar(x, y, length, `lag${lag}`, labelOf(row))
    })
    return [drawText(x, TOP - 8, 'heading', heading), ...bars]
  }
  const shapes = [
    drawText(MARGIN, 28, 'title', title),
    drawText(MARGIN, 47, 'label', setup),
    drawText(
      MARGIN,
      65,
      'label',
      'Measured on a live cluster of fourtwelve. These are not the figures of a real Vault.',
    ),
    drawText(MARGIN, 83, whyInvalid === undefined ? 'label' : 'failed', whyInvalid?.split(/(?<=\.) /)[0] ?? note),
    drawText(MARGIN, 106, 'label', 'Lag'),
    ...lags.map((lag, at) => {
      const x = MARGIN + 36 + at * LEGEND_STEP
      return drawBar(x, 96, 14, `lag${at}`) + drawText(x + 19, 106, 'label', lag)
    }),
    ...mitigations.map((mitigation) => drawGroup(topOf(mitigation), groupHeight, mitigation)),
    ...panels.flatMap(drawPanel),
  ]
  return { title, height, shades: { name: 'lag', hue: 212, count: lags.length }, shapes }
}
