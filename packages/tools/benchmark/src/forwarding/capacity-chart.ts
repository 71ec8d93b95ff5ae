/** Draws the time of a job next to the highest rate of jobs, for each mitigation and number of standbys. */

import { count } from '@fourtwelve/text'
import { describeJob, formatRate, formatTime, groupRows, listStandbys, MODEL_NOTE } from './capacity-text.ts'
import type { CapacityRow, CapacityTable } from './result.ts'
import { drawBar, drawGroup, drawLabeledBar, drawText, MARGIN, measureGroup, placeBar, type ChartPart } from './svg.ts'
import { stateTradeOff } from './trade-off.ts'

const TOP = 140
const LEGEND_STEP = 104

const PANELS = [
  { title: 'Time of a job (p95): shorter is better', x: 224, width: 220, field: 'p95Ms', format: formatTime },
  { title: 'Highest rate of jobs: longer is better', x: 520, width: 220, field: 'jobsPerSecond', format: formatRate },
] as const

export function drawCapacity(table: CapacityTable): ChartPart {
  const [groups, sizes] = [groupRows(table), listStandbys(table)]
  const groupHeight = measureGroup(sizes.length)
  const drawBars = (row: CapacityRow, top: number, at: number): readonly string[] =>
    PANELS.map(({ x, width, field, format }) => {
      const [value, longest] = [row[field], Math.max(...table.rows.map((one) => one[field] ?? 0))]
      const length = value === null ? 0 : Math.max(1, Math.round((width * value) / longest))
      return drawLabeledBar(x, top + placeBar(at, sizes.length), length, `size${at}`, format(row))
    })
  const { title, subtitle } = stateTradeOff(table)
  const shapes = [
    drawText(MARGIN, 28, 'title', title),
    drawText(MARGIN, 47, 'label', subtitle),
    drawText(MARGIN, 65, 'label', describeJob(table)),
    drawText(MARGIN, 83, 'label', MODEL_NOTE),
    ...sizes.map((standbys, at) => {
      const x = MARGIN + at * LEGEND_STEP
      return drawBar(x, 96, 14, `size${at}`) + drawText(x + 19, 106, 'label', count(standbys, 'standby'))
    }),
    ...PANELS.map((panel) => drawText(panel.x, TOP - 8, 'heading', panel.title)),
    ...groups.flatMap(({ name, rows }, nth) => {
      const top = TOP + nth * groupHeight
      return [drawGroup(top, groupHeight, name), ...rows.flatMap((row, at) => drawBars(row, top, at))]
    }),
  ]
  const height = TOP + groups.length * groupHeight + MARGIN
  return { title, height, shades: { name: 'size', hue: 160, count: sizes.length }, shapes }
}
