/**
 * Draws the results of the first-read benchmark as an SVG chart. The chart paints its own background, so it is readable
 * on both light and dark pages.
 */

import { count } from '@fourtwelve/text'
import { rounded } from '../measuring/row.ts'
import type { FirstRead, FirstReadRow } from './result.ts'
import { formatJobTime, formatLag, formatShare, formatWholeMicros } from './tables.ts'

const WIDTH = 820
const MARGIN = 16
const TOP = 122
/** The vertical distance from one bar to the next, in pixels. */
const STEP = 12
const GROUP_GAP = 10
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
  x: 208,
  width: 250,
  valueOf: ({ p50Ms }) => p50Ms,
  labelOf: ({ p50Ms, failed }) =>
    (p50Ms === null ? '' : `${formatJobTime(p50Ms)} ms `) +
    (failed > 0 ? `<tspan class="failed">${formatShare(failed)} fail</tspan>` : ''),
}

const CPU_PANEL: Panel = {
  title: "Active node's CPU time for each job",
  x: 540,
  width: 200,
  valueOf: ({ activeCpuMicros }) => activeCpuMicros,
  labelOf: ({ activeCpuMicros }) => formatWholeMicros(activeCpuMicros),
}

interface Theme {
  readonly background: string
  readonly text: string
  readonly rule: string
  readonly failed: string
  /** The HSL lightness of the bars for the shortest and the longest lag, in percent. */
  readonly lightness: readonly [number, number]
}

const LIGHT: Theme = { background: '#fff', text: '#1f2328', rule: '#d1d9e0', failed: '#c0202c', lightness: [74, 26] }
const DARK: Theme = { background: '#0d1117', text: '#e6edf3', rule: '#3d444d', failed: '#ff8a82', lightness: [38, 86] }

function writeColors({ background, text, rule, failed, lightness: [first, last] }: Theme, lags: number): string {
  const bars = Array.from({ length: lags }, (_, at) => {
    const lightness = Math.round(first + ((last - first) * at) / Math.max(1, lags - 1))
    return `.lag${at}{fill:hsl(212,75%,${lightness}%)}`
  })
  return `.page{fill:${background}}text{fill:${text}}line{stroke:${rule}}.failed{fill:${failed}}${bars.join('')}`
}

const drawText = (x: number, y: number, kind: string, text: string): string =>
  `<text x="${x}" y="${y}" class="${kind}">${text}</text>`

const drawBar = (x: number, y: number, width: number, lag: number): string =>
  `<rect x="${x}" y="${y}" width="${width}" height="${STEP - 2}" class="lag${lag}"/>`

export function drawChart({ rate, jobs, standbys, rows }: FirstRead): string {
  const lags = [...new Set(rows.map(({ lagMs }) => lagMs))]
  const mitigations = [...new Set(rows.map(({ mitigation }) => mitigation))]
  const groupHeight = lags.length * STEP + GROUP_GAP
  const topOf = (mitigation: string): number => TOP + mitigations.indexOf(mitigation) * groupHeight
  const height = TOP + mitigations.length * groupHeight + MARGIN / 2
  const hasCpu = rows.some(({ activeCpuMicros }) => activeCpuMicros !== null)
  const title = 'The first read with a new token'
  const setup = `Each bar has ${count(jobs, 'job')}, at ${rounded(rate)} a second, with ${count(standbys, 'standby')}.`
  const drawPanel = ({ title: heading, x, width, valueOf, labelOf }: Panel): readonly string[] => {
    const longest = Math.max(...rows.map((row) => valueOf(row) ?? 0))
    const bars = rows.map((row) => {
      const lag = lags.indexOf(row.lagMs)
      const y = topOf(row.mitigation) + GROUP_GAP / 2 + lag * STEP + 1
      const value = valueOf(row)
      const length = value === null ? 0 : Math.max(1, Math.round((width * value) / longest))
      return drawBar(x, y, length, lag) + drawText(x + length + 5, y + STEP - 3, 'value', labelOf(row))
    })
    return [drawText(x, TOP - 8, 'heading', heading), ...bars]
  }
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" role="img">`,
    `<title>${title}: the time${hasCpu ? " and the active node's CPU time" : ''} for each job in fourtwelve, by mitigation and lag</title>`,
    '<style>text{font:13px system-ui,sans-serif}.value{font-size:11px}.title{font-size:16px}',
    `.title,.heading,.failed{font-weight:600}${writeColors(LIGHT, lags.length)}`,
    `@media (prefers-color-scheme:dark){${writeColors(DARK, lags.length)}}</style>`,
    `<rect width="${WIDTH}" height="${height}" rx="6" class="page"/>`,
    drawText(MARGIN, 28, 'title', title),
    drawText(MARGIN, 47, 'label', `A job creates a token and reads with it. ${setup}`),
    drawText(
      MARGIN,
      65,
      'label',
      'Measured on a live cluster of fourtwelve. These are not the figures of a real Vault.',
    ),
    ...(rows.some(({ isOverloaded }) => isOverloaded)
      ? [drawText(WARNING_X, 28, 'failed', 'The machine was overloaded, so these figures are not valid.')]
      : []),
    drawText(MARGIN, 88, 'label', 'Lag'),
    ...lags.map((lagMs, at) => {
      const x = MARGIN + 36 + at * LEGEND_STEP
      return drawBar(x, 78, 14, at) + drawText(x + 19, 88, 'label', formatLag(lagMs))
    }),
    ...mitigations.map((mitigation) => {
      const y = topOf(mitigation)
      const rule = `<line x1="${MARGIN}" x2="${WIDTH - MARGIN}" y1="${y}" y2="${y}"/>`
      return rule + drawText(MARGIN, y + groupHeight / 2 + 4, 'label', mitigation)
    }),
    ...(hasCpu ? [TIME_PANEL, CPU_PANEL] : [TIME_PANEL]).flatMap(drawPanel),
    '</svg>\n',
  ].join('\n')
}
