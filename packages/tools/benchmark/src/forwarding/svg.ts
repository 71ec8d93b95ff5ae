/** Provides the shapes and sizes that the parts of the chart share. All sizes are in pixels. */

import { escapeXml } from '@fourtwelve/report'
import { truncate, wrapText } from '@fourtwelve/text'
import { listCaptions } from './row-names.ts'

export const CHART_WIDTH = 820
export const MARGIN = 16
/** The vertical distance from one bar to the next. */
const STEP = 12
const GROUP_GAP = 10
const LINE_HEIGHT = 14
/**
 * This many characters of a row's name fit to the left of the bars. A longer name continues where a caption would be.
 */
const NAME_WIDTH = 30

export interface ChartPart {
  readonly title: string
  readonly height: number
  /** The bars have the classes `<name>0`, `<name>1` and so on, which get `count` shades of one hue. */
  readonly shades: { readonly name: string; readonly hue: number; readonly count: number }
  readonly shapes: readonly string[]
}

export const drawText = (x: number, y: number, kind: string, text: string): string =>
  `<text x="${x}" y="${y}" class="${kind}">${text}</text>`

export const drawBar = (x: number, y: number, width: number, kind: string): string =>
  `<rect x="${x}" y="${y}" width="${width}" height="${STEP - 2}" class="${kind}"/>`

export const drawLabeledBar = (x: number, y: number, width: number, kind: string, label: string): string =>
  drawBar(x, y, width, kind) + drawText(x + width + 5, y + STEP - 3, 'value', label)

/** Returns the height of a group of bars, which always has room for a name and its caption. */
export const measureGroup = (bars: number): number => Math.max(bars * STEP, 2 * LINE_HEIGHT) + GROUP_GAP

/** Returns the distance of a bar from the top of its group. */
export const placeBar = (at: number, bars: number): number => (measureGroup(bars) - bars * STEP) / 2 + at * STEP + 1

export function drawGroup(y: number, height: number, name: string): string {
  const [first = '', ...rest] = wrapText(name, NAME_WIDTH)
  const captions = rest.length === 0 ? listCaptions(name) : [{ text: truncate(rest.join(' '), NAME_WIDTH) }]
  const baseline = y + (height - captions.length * LINE_HEIGHT) / 2 + 4
  return [
    `<line x1="${MARGIN}" x2="${CHART_WIDTH - MARGIN}" y1="${y}" y2="${y}"/>`,
    drawText(MARGIN, baseline, 'label', escapeXml(truncate(first, NAME_WIDTH))),
    ...captions.map(({ text }, at) => drawText(MARGIN, baseline + (at + 1) * LINE_HEIGHT, 'value', escapeXml(text))),
  ].join('')
}
