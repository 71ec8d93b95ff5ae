/** The steps of a run as a table. Notes, warnings and failures of a step are below its row. */

import {
  describeResponse,
  formatDuration,
  isBehind,
  isSuccessStatus,
  milliseconds,
  type Micros,
} from '@fourtwelve/protocol'
import type { StepResult } from '@fourtwelve/scenario'
import { count, truncate, type Paint, type TextStyle } from '@fourtwelve/text'
import { fits, shownColumns, textTable, type Cell, type Column, type Row } from '@fourtwelve/text/table'
import { describeMissedLimit } from '@fourtwelve/verdict'
import { fitStepRows } from './fit-screen.ts'
import { describeFold, foldSteps, type Folded } from './fold-steps.ts'
import { formatData } from './step-data.ts'

/** A response is cut to this many characters. */
const RESPONSE_MAX = 60

const SERVED_BY: Column = { title: 'served by', align: 'left', importance: 3 }
const COLUMNS: readonly Column[] = [
  { title: '', align: 'left' },
  { title: 'time', align: 'right' },
  { title: 'client', align: 'left' },
  { title: 'node', align: 'left' },
  { title: 'request', align: 'left' },
  { title: 'response', align: 'left' },
  SERVED_BY,
  { title: 'applied', align: 'right', importance: 2 },
  { title: 'duration', align: 'right', importance: 1 },
]
const REQUEST_COLUMN = 4

const isInDoubt = (step: StepResult): boolean => step.missedLimit != null

/** Returns whether a step must never be hidden, because it failed, is in doubt, or has a mark. */
export const needsAttention = (step: StepResult): boolean =>
  step.verdict === 'fail' || step.verdict === 'inconclusive' || isInDoubt(step) || listMarks(step).length > 0

/** Durations below this one count as equal, because those of a live run always differ a little. */
const QUICK: Micros = milliseconds(50)

/** Folds the steps that differ only in their time, their log position, and a duration within a factor of two. */
export const foldEqualSteps = (steps: readonly StepResult[]): readonly Folded<StepResult>[] =>
  foldSteps(steps, (step) => {
    const { step: _, at: _at, reply, ...rest } = step
    if (reply === null) return rest
    const { applied: _a, required: _r, operation: _o, body: _b, took, ...shown } = reply
    return [rest, shown, Math.clz32(took / QUICK)]
  })

/**
 * Returns no lines if there are no steps. On a narrow terminal, the reasons for rejections are below the rows. With
 * `tokens`, the table also shows the data that each step has read, and hides those tokens in it.
 */
export function stepsTable(
  steps: readonly Folded<StepResult>[],
  style: TextStyle,
  tokens?: readonly string[],
): string[] {
  if (steps.length === 0) return []
  const clients = new Set(steps.flatMap(({ reply }) => (reply === null ? [] : [reply.client])))
  const rowsWith = (options: Omit<RowOptions, 'withClient'>): readonly Row[] =>
    steps.map((step) => rowOf(step, { ...options, withClient: clients.size > 1 }, style))
  const wide = rowsWith({ isNarrow: false })
  const rows = fits(COLUMNS, wide, style) ? wide : rowsWith({ isNarrow: true })
  const hasServedBy = shownColumns(COLUMNS, rows, style).includes(SERVED_BY)
  const listData = (at: number): readonly string[] => (tokens === undefined ? [] : formatData(steps[at], tokens))
  const shown = rows
    .map((row, at) => (hasServedBy ? row : withForwarding(row, steps[at])))
    .map((row, at) => ({ ...row, below: [...(row.below ?? []), ...listData(at).map((text) => ({ text }))] }))
  return textTable(COLUMNS, shown, { style, indentAt: REQUEST_COLUMN })
}

/** Formats the steps for `room` lines. A table that is too long loses its notes, and then as `fitStepRows` decides. */
export function fitSteps(all: readonly StepResult[], room: number, style: TextStyle): readonly string[] {
  const steps = foldEqualSteps(all)
  const whole = stepsTable(steps, style)
  if (whole.length <= room) return whole
  return fitStepRows(steps, { room, isKept: needsAttention }, (shown) => formatBriefSteps(shown, style), style)
}

const RESPONSE_COLUMN = 5
/** A response keeps this many characters, even beside a long request. */
const RESPONSE_MIN = 16

/** Gives each step one line, with as much of its error as fits. Marks, warnings and failures are below the rows. */
function formatBriefSteps(steps: readonly Folded<StepResult>[], style: TextStyle): readonly string[] {
  const columns = COLUMNS.slice(0, RESPONSE_COLUMN + 1)
  const createRows = (width: number): readonly Row[] =>
    steps.map((step) => {
      const { reply } = step
      const { cells, below = [] } = rowOf({ ...step, note: null }, { withClient: false, isNarrow: false }, style)
      const isForwarded = reply !== null && reply.forwarded !== null && reply.servedBy !== reply.node
      const response = responseOf(
        step,
        isForwarded ? `from ${reply.servedBy} ${reply.reason}` : (reply?.reason ?? ''),
        style,
      )
      return {
        cells: [...cells.slice(0, RESPONSE_COLUMN), { ...response, text: truncate(response.text, width) }],
        below,
      }
    })
  let width = RESPONSE_MAX
  while (width > RESPONSE_MIN && !fits(columns, createRows(width), style)) width -= 1
  return textTable(columns, createRows(width), { style, indentAt: REQUEST_COLUMN })
}

/**
 * Notes a forward below its row when the column "served by" does not fit, since many scenarios are about forwarding.
 */
const withForwarding = (row: Row, step: StepResult | undefined): Row =>
  step?.reply?.forwarded == null || step.reply.servedBy === null
    ? row
    : { ...row, below: [{ text: `served by ${servedBy(step, false)}` }, ...(row.below ?? [])] }

interface RowOptions {
  readonly withClient: boolean
  readonly isNarrow: boolean
}

function rowOf(step: Folded<StepResult>, { withClient, isNarrow }: RowOptions, style: TextStyle): Row {
  const { at, action, note, reply, failures, cause = null, missedLimit = null, fold } = step
  const error = reply?.reason ?? ''
  const took: Micros | null = reply?.took ?? null
  const cells: readonly Cell[] = [
    markOf(step, style),
    { text: formatDuration(at), paint: style.dim },
    { text: withClient ? (reply?.client ?? '') : '' },
    { text: reply?.node ?? '' },
    { text: action, ...(reply === null ? { paint: style.dim } : {}) },
    responseOf(step, isNarrow ? '' : error, style),
    { text: servedBy(step, isNarrow) },
    { text: reply === null || reply.applied === null ? '' : `#${reply.applied}` },
    { text: took === null ? '' : formatDuration(took), paint: style.dim },
  ]
  return {
    cells,
    below: [
      ...(isNarrow && error !== '' ? [{ text: error, paint: paintOf(reply, style) }] : []),
      ...listMarks(step).map((text) => ({ text, paint: style.yellow })),
      ...(note === null ? [] : [{ text: note, paint: style.dim }]),
      ...(reply?.warnings ?? []).map((warning) => ({ text: `warning: ${warning}`, paint: style.yellow })),
      ...failures.map((failure) => ({ text: `✗ ${failure}`, paint: style.red })),
      ...(missedLimit === null ? [] : [{ text: describeMissedLimit(missedLimit), paint: style.yellow }]),
      ...(cause === null ? [] : [{ text: cause }]),
      ...(fold === undefined ? [] : [{ text: `${describeFold(fold)}, until ${formatDuration(fold.last.at)}` }]),
    ],
  }
}

/** Returns the notes to print below a step, such as "followed a 307 to n0" or "stale read". */
function listMarks({ reply }: StepResult): readonly string[] {
  if (reply === null) return []
  const earlier = reply.staleReads - Number(reply.marks.includes('stale-read'))
  return [
    ...(reply.redirectedTo === undefined ? [] : [`followed a 307 to ${reply.redirectedTo}`]),
    ...(reply.marks.length === 0 ? [] : [describeResponse(reply.marks, reply.servedBy ?? reply.node)]),
    ...(earlier > 0 ? [`${count(earlier, 'stale read')} in earlier attempts`] : []),
  ]
}

function markOf(step: StepResult, { green, red, yellow }: TextStyle): Cell {
  switch (step.verdict) {
    case 'fail':
      return { text: '✗', paint: red }
    case 'inconclusive':
      return { text: '?', paint: yellow }
    case 'pass':
    case 'done':
      if (isInDoubt(step)) return { text: '!', paint: yellow }
      return step.verdict === 'pass' ? { text: '✓', paint: green } : { text: '' }
  }
}

function responseOf({ reply }: StepResult, error: string, style: TextStyle): Cell {
  if (reply === null) return { text: '' }
  const { status, attempts } = reply
  const tries = attempts > 1 ? ` (attempt ${attempts})` : ''
  const text = status === 0 ? 'no response' : truncate(`${status} ${error}`.trim(), RESPONSE_MAX)
  return { text: `${text}${tries}`, paint: paintOf(reply, style) }
}

function paintOf(reply: StepResult['reply'], { green, yellow, red }: TextStyle): Paint {
  if (reply === null) return red
  return isSuccessStatus(reply.status) ? green : isBehind(reply) ? yellow : red
}

function servedBy({ reply }: StepResult, isNarrow: boolean): string {
  if (reply === null || reply.servedBy === null) return ''
  const { node, servedBy, forwarded } = reply
  if (forwarded === null) return servedBy
  // With an RPC the node itself responds: the active node only writes.
  return isNarrow || servedBy === node ? `${servedBy} (${forwarded})` : `${servedBy} (forwarded: ${forwarded})`
}
