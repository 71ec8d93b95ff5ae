/** Draws the time and the CPU time of a job on a live cluster, for each mitigation and lag. */

import { count } from '@fourtwelve/text'
import { rounded } from '../measuring/row.ts'
import { formatLag, formatShare } from './figures.ts'
import { nameMitigation } from './mitigations.ts'
import type { FirstRead, FirstReadRow } from './result.ts'
import { FORWARDING_WAIT } from './retry-or-forward.ts'
import { drawBar, drawGroup, drawLabeledBar, drawText, MARGIN, measureGroup, placeBar, type ChartPart } from './svg.ts'
import { formatJobTime, formatWholeMicros } from './tables.ts'

const TOP = 140
const LEGEND_STEP = 76
/** The x position of the overload warning in pixels, which is to the right of the title. */
const WARNING_X = 340

interface Panel {
  readonly title: string
  readonly x: number
  /** The length of the panel's longest bar, in pixels. */
  readonly width: number
  readonly valueOf: (row: FirstReadRow) => number | null
  readonly labelOf: (row: FirstReadRow) => string
}

const TIME_PANEL: Panel = {
  title: 'Time for each job (median)',
  x: 224,
  width: 220,
  valueOf: ({ p50Ms }) => p50Ms,
  labelOf: ({ p50Ms, failed }) =>
    (p50Ms === null ? '' : `${formatJobTime(p50Ms)} ms `) +
    (failed > 0 ? `<tspan class="failed">${formatShare(failed)} fail</tspan>` : ''),
}

const CPU_PANEL: Panel = {
  title: "Active node's CPU time for each job",
  x: 520,
  width: 200,
  valueOf: ({ activeCpuMicros }) => activeCpuMicros,
  labelOf: ({ activeCpuMicros }) => formatWholeMicros(activeCpuMicros),
}

export function drawFirstRead({ rate, jobs, standbys, rows }: FirstRead): ChartPart {
  const lags = [...new Set(rows.map(({ lagMs }) => lagMs))]
  const mitigations = [...new Set(rows.map(nameMitigation))]
  const groupHeight = measureGroup(lags.length)
  const topOf = (mitigation: string): number => TOP + mitigations.indexOf(mitigation) * groupHeight
  const height = TOP + mitigations.length * groupHeight + MARGIN / 2
  const hasCpu = rows.some(({ activeCpuMicros }) => activeCpuMicros !== null)
  const title = 'The first read with a new token'
  const setup = `Each bar has ${count(jobs, 'job')}, at ${rounded(rate)} a second, with ${count(standbys, 'standby')}.`
  const drawPanel = ({ title: heading, x, width, valueOf, labelOf }: Panel): readonly string[] => {
    const longest = Math.max(...rows.map((row) => valueOf(row) ?? 0))
    const bars = rows.map((row) => {
      const lag = lags.indexOf(row.lagMs)
      const y = topOf(nameMitigation(row)) + placeBar(lag, lags.length)
      const value = valueOf(row)
      const length = value === null ? 0 : Math.max(1, Math.round((width * value) / longest))
      return drawLabeledBar(x, y, length, `lag${lag}`, labelOf(row))
    })
    return [drawText(x, TOP - 8, 'heading', heading), ...bars]
  }
  const shapes = [
    drawText(MARGIN, 28, 'title', title),
    drawText(MARGIN, 47, 'label', `A job creates a token and reads once with it. ${setup}`),
    drawText(
      MARGIN,
      65,
      'label',
      'Measured on a live cluster of fourtwelve. These are not the figures of a real Vault.',
    ),
    drawText(MARGIN, 83, 'label', FORWARDING_WAIT),
    ...(rows.some(({ isOverloaded }) => isOverloaded)
      ? [drawText(WARNING_X, 28, 'failed', 'The machine was overloaded, so these figures are not valid.')]
      : []),
    drawText(MARGIN, 106, 'label', 'Lag'),
    ...lags.map((lagMs, at) => {
      const x = MARGIN + 36 + at * LEGEND_STEP
      return drawBar(x, 96, 14, `lag${at}`) + drawText(x + 19, 106, 'label', formatLag(lagMs))
    }),
    ...mitigations.map((mitigation) => drawGroup(topOf(mitigation), groupHeight, mitigation)),
    ...(hasCpu ? [TIME_PANEL, CPU_PANEL] : [TIME_PANEL]).flatMap(drawPanel),
  ]
  return { title, height, shades: { name: 'lag', hue: 212, count: lags.length }, shapes }
}
