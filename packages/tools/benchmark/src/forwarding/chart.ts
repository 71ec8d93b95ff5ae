/**
 * Draws the result of the benchmark as an SVG chart. The chart paints its own background, so it is readable on both
 * light and dark pages.
 */

import { sumBy } from '@fourtwelve/protocol'
import { drawCapacity } from './capacity-chart.ts'
import { drawFirstRead } from './jobs-chart.ts'
import type { Forwarding } from './result.ts'
import { CHART_WIDTH, type ChartPart } from './svg.ts'

interface Theme {
  readonly background: string
  readonly text: string
  readonly rule: string
  readonly failed: string
  /** The HSL lightness of the first and the last bar of a group, in percent. */
  readonly lightness: readonly [number, number]
}

const LIGHT: Theme = { background: '#fff', text: '#1f2328', rule: '#d1d9e0', failed: '#c0202c', lightness: [74, 26] }
const DARK: Theme = { background: '#0d1117', text: '#e6edf3', rule: '#3d444d', failed: '#ff8a82', lightness: [38, 86] }

function writeColors(theme: Theme, parts: readonly ChartPart[]): string {
  const { background, text, rule, failed } = theme
  const [first, last] = theme.lightness
  const bars = parts.flatMap(({ shades: { name, hue, count } }) =>
    Array.from({ length: count }, (_, at) => {
      const lightness = Math.round(first + ((last - first) * at) / Math.max(1, count - 1))
      return `.${name}${at}{fill:hsl(${hue},60%,${lightness}%)}`
    }),
  )
  return `.page{fill:${background}}text{fill:${text}}line{stroke:${rule}}.failed{fill:${failed}}${bars.join('')}`
}

const addHeights = (parts: readonly ChartPart[]): number => sumBy(parts, ({ height }) => height)

/** Returns null if the result has no table that the chart shows. */
export function drawChart({ capacity, firstRead }: Forwarding): string | null {
  const parts = [...(firstRead ? [drawFirstRead(firstRead)] : []), ...(capacity ? [drawCapacity(capacity)] : [])]
  return parts.length === 0 ? null : joinParts(parts)
}

export function joinParts(parts: readonly ChartPart[]): string {
  const height = addHeights(parts)
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${CHART_WIDTH}" height="${height}" viewBox="0 0 ${CHART_WIDTH} ${height}" role="img">`,
    `<title>${parts.map(({ title }) => title).join('. ')}</title>`,
    '<style>text{font:13px system-ui,sans-serif}.value{font-size:11px}.title{font-size:16px}',
    `.title,.heading,.failed{font-weight:600}${writeColors(LIGHT, parts)}`,
    `@media (prefers-color-scheme:dark){${writeColors(DARK, parts)}}</style>`,
    `<rect width="${CHART_WIDTH}" height="${height}" rx="6" class="page"/>`,
    ...parts.flatMap(({ shapes }, at) => [
      `<g transform="translate(0 ${addHeights(parts.slice(0, at))})">`,
      ...shapes,
      '</g>',
    ]),
    '</svg>\n',
  ].join('\n')
}
