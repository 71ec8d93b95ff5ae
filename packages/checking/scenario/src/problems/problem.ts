/** Problems in a scenario file, with their place. */

import type { Finding as ResultFinding } from '@fourtwelve/checker'

export interface Problem {
  /** The file, or `--set a.b=c` if the value comes from there. */
  readonly file: string
  /** Lines count from 1. The line is 0 if the problem is not in the file, as with a `--set`. */
  readonly line: number
  /** Columns count UTF-16 code units, from 1. */
  readonly column: number
  /** The value with the problem: `topology.standbys`. Empty for the whole file. */
  readonly path: string
  readonly message: string
  readonly suggestion?: string
  /** The line of the file, and a caret below it. */
  readonly excerpt?: string
}

/** A problem whose line and column have not been looked up yet. */
export interface Finding {
  readonly path: Path
  readonly message: string
  readonly suggestion: string | null
  /** Whether the last key of the path is wrong, or its value. */
  readonly at: 'key' | 'value'
}

export const problem = (path: Path, message: string, suggestion: string | null = null): Finding => ({
  path,
  message,
  suggestion,
  at: 'value',
})

export const MISSING_DURATION = 'missing: clients need a duration, such as 60s'

/** A remark is about a valid file, and becomes a finding of the command's result. */
export type Remark = Omit<Finding, 'suggestion'> & Pick<ResultFinding, 'code' | 'severity'>

/** Gets a remark as a line to print, and as a finding for a command that has a result. */
export type Warn = (line: string, finding: ResultFinding) => void

/** Keys and list positions, from the top of the file. */
export type Path = readonly (string | number)[]

/** The place of a value: `file:line:column`, or the setting that it comes from. */
export type PlaceOf = (path: Path) => string

export const formatPlace = ({ file, line, column }: Pick<Problem, 'file' | 'line' | 'column'>): string =>
  line === 0 ? file : `${file}:${line}:${column}`

/** Formats a problem as `file:line:column: path: message (did you mean "x"?)`, followed by its excerpt. */
export function formatProblem(problem: Problem): string {
  const { path, message, suggestion, excerpt } = problem
  const parts = [formatPlace(problem), ...(path === '' ? [] : [path]), message]
  const hint = suggestion === undefined ? '' : ` (did you mean "${suggestion}"?)`
  return `${parts.join(': ')}${hint}${excerpt === undefined ? '' : `\n${excerpt}`}`
}
