/** Provides the shapes and sizes that the parts of the chart share. All sizes are in pixels. */

export const CHART_WIDTH = 820
export const MARGIN = 16
/** The vertical distance from one bar to the next. */
export const STEP = 12
export const GROUP_GAP = 10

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

export const drawGroup = (y: number, height: number, name: string): string =>
  `<line x1="${MARGIN}" x2="${CHART_WIDTH - MARGIN}" y1="${y}" y2="${y}"/>${drawText(MARGIN, y + height / 2 + 4, 'label', name)}`
