/** Formats a table of `bench` as Markdown. */

import { escapeMarkdown, formatMarkdownTable } from '@fourtwelve/report'

/** A layout is the width in columns at which a table of plain text is wrapped, or `markdown`. */
export type Layout = number | 'markdown'

/** The first row has the titles. The first `names` columns name a row, and the others have figures. */
export function tabulateInMarkdown(
  intro: string,
  [titles = [], ...rows]: readonly (readonly string[])[],
  notes: readonly string[],
  names: number = 1,
): string {
  const isShown = (_: unknown, at: number): boolean => rows.some((cells) => cells[at] !== '')
  const columns = titles.map(
    (title, at) => ({ title: escapeMarkdown(title), align: at < names ? 'left' : 'right' }) as const,
  )
  const table = formatMarkdownTable(
    columns.filter(isShown),
    rows.map((cells) => cells.filter(isShown)),
  )
  return `${[escapeMarkdown(intro), table, ...notes.map(escapeMarkdown)].join('\n\n')}\n`
}
