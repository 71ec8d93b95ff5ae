/** A sheet is a result as users share it. Markdown and the page of `bench` show the same sheet. */

import type { Result } from '@fourtwelve/checker'
import { showControlCharacters } from '@fourtwelve/text'
import { describeMachine, type Origin } from '@fourtwelve/verdict'
import { escapeMarkdown, formatCodeSpan, formatMarkdownTable } from './escape.ts'
import { explainVerdict, listRemarks, STATUSES } from './result-text.ts'

export interface FigureTable {
  readonly heading: string
  readonly titles: readonly string[]
  readonly rows: readonly (readonly string[])[]
  /** This many columns name a row, and the others have figures. */
  readonly names: number
  readonly notes: readonly string[]
}

export interface Sheet {
  readonly headline: string
  readonly tables: readonly FigureTable[]
  /** The paragraphs describe the subject, give the warnings and notes, and say what has measured the figures. */
  readonly paragraphs: readonly string[]
  readonly command: string
}

interface SheetParts extends Pick<Sheet, 'tables' | 'command'> {
  readonly result: Result
  /** `passed` is the headline of a pass. */
  readonly passed: string
  readonly subject: string
  readonly origin: Origin
}

/** Returns a text such as `fourtwelve 2.0.0, seed 1`. Live figures add the date and the machine. */
export const describeOrigin = (origin: Origin): string =>
  [
    `fourtwelve ${origin.version}`,
    ...(origin.seed === null ? [] : [`seed ${origin.seed}`]),
    ...(origin.machine === undefined ? [] : [origin.date, describeMachine(origin)]),
  ].join(', ')

function dropEmptyColumns({ titles, rows, ...table }: FigureTable): FigureTable {
  const isShown = (_: unknown, at: number): boolean => rows.some((cells) => cells[at] !== '')
  return { ...table, titles: titles.filter(isShown), rows: rows.map((cells) => cells.filter(isShown)) }
}

export function createSheet({ result, passed, subject, origin, tables, command }: SheetParts): Sheet {
  const { warnings, notes } = listRemarks(result)
  return {
    headline: showControlCharacters(
      result.verdict === 'pass' ? passed : `${STATUSES[result.verdict].toUpperCase()} ${explainVerdict(result)}`,
    ),
    tables: tables.filter(({ rows }) => rows.length > 0).map(dropEmptyColumns),
    paragraphs: [
      ...(subject === '' ? [] : [subject]),
      ...warnings.map((warning) => `Warning: ${warning}`),
      ...notes.map((note) => `Note: ${note}`),
      `Measured with ${describeOrigin(origin)}.`,
    ].map(showControlCharacters),
    command: showControlCharacters(command),
  }
}

function listTableBlocks({ heading, titles, rows, names, notes }: FigureTable): readonly string[] {
  const columns = titles.map(
    (title, at) => ({ title: escapeMarkdown(title), align: at < names ? 'left' : 'right' }) as const,
  )
  return [escapeMarkdown(heading), formatMarkdownTable(columns, rows), ...notes.map(escapeMarkdown)]
}

/** The verdict comes first, as in `compare`. */
export const sheetMarkdown = ({ headline, tables, paragraphs, command }: Sheet): string =>
  `${[
    `**${escapeMarkdown(headline)}**`,
    ...tables.flatMap(listTableBlocks),
    ...paragraphs.map(escapeMarkdown),
    `Repeat it: ${formatCodeSpan(command)}`,
  ].join('\n\n')}\n`
