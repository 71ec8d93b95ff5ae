/** Shows how the figures of a row differ from those of the baseline. */

import { textWidth, wrapText, type Section, type TextStyle } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import { FIGURES, formatFigure, formatPercent, type BaselineComparison, type FigureChange } from '@fourtwelve/verdict'
import { describeOrigin, type FigureTable } from './sheet.ts'

function formatChange({ before, after }: FigureChange): string {
  if (before === after) return '0%'
  if (before === null || after === null) return '-'
  if (before === 0) return 'new'
  return `${after > before ? '+' : ''}${formatPercent(Number((after / before - 1).toFixed(3)))}`
}

/** Returns no table for a row that was not compared. */
export function tabulateChanges(comparison: BaselineComparison | undefined, label?: string): readonly FigureTable[] {
  if (comparison === undefined || 'why_not' in comparison) return []
  const { changes, origin } = comparison
  const rows = changes.map((change) => {
    const { figure, before, after, outcome } = change
    return [FIGURES[figure], formatFigure(figure, before), formatFigure(figure, after), formatChange(change), outcome]
  })
  const heading = `${label === undefined ? 'Compared' : `${label}, compared`} with the baseline`
  const titles = ['figure', 'baseline', 'now', 'change', 'result']
  return [{ heading, titles, rows, names: 1, notes: [`The baseline is from ${describeOrigin(origin)}.`] }]
}

export const hasChanges = (comparison: BaselineComparison | undefined): boolean =>
  comparison !== undefined && 'changes' in comparison && comparison.changes.some(({ outcome }) => outcome !== 'ok')

/** The terminal gets a heading only with a label, because the titles already name the baseline. */
export const formatChanges = (comparison: BaselineComparison | undefined, style: TextStyle, label?: string): Section =>
  tabulateChanges(comparison, label).flatMap(({ heading, titles, rows }) => [
    ...(label === undefined ? [] : wrapText(heading, textWidth(style))),
    ...textTable(
      titles.map((title, at): Column => ({ title, align: at === 0 || at === titles.length - 1 ? 'left' : 'right' })),
      rows.map((cells) => ({
        cells: cells.map((text) => ({ text, ...(cells.includes('worse') && { paint: style.red }) })),
      })),
      { style },
    ),
  ])

/** Returns the sentence that a pass adds about the baseline, or nothing if no row was compared. */
export function describeBaselinePass(comparisons: readonly (BaselineComparison | undefined)[]): readonly string[] {
  const compared = comparisons.find((one) => one !== undefined && 'changes' in one)
  if (compared === undefined) return []
  const limit = `worse than the baseline by over ${formatPercent(compared.tolerance)}`
  return [comparisons.some(hasChanges) ? `No figure is clearly ${limit}.` : `No figure is ${limit}.`]
}
