/** The result of a probe on a terminal: a row and a chart for each standby, the next commands, and the answer. */

import { formatScreen, formatVerdict, textWidth, wrapText, type Section, type TextStyle } from '@fourtwelve/text'
import { textTable, type Column, type Row } from '@fourtwelve/text/table'
import { formatMs } from '../samples/fit-lag.ts'
import { explainOutcome, formatSeconds } from './findings.ts'
import { listNextSteps } from './next-steps.ts'
import { isConclusive, listCutOff, type ProbeResult, type StandbyResult } from './probe-result.ts'

const COLUMNS: readonly Column[] = [
  { title: 'standby', align: 'left' },
  { title: 'samples', align: 'right', importance: 2 },
  { title: 'p50', align: 'right' },
  { title: 'p90', align: 'right', importance: 3 },
  { title: 'p99', align: 'right', importance: 1 },
  { title: 'max', align: 'right' },
  { title: '', align: 'left' },
]
const BARS = '▁▂▃▄▅▆▇█'
const NO_SAMPLE = '·'
const CHART_WIDTH_MAX = 30

export function describeState(
  { address, state, behind_ms: behind }: StandbyResult,
  result: ProbeResult,
): string | null {
  switch (state) {
    case 'measured':
      return null
    case 'never-catches-up':
      return `never catches up: at least ${formatSeconds(behind / 1000)} behind at the end`
    case 'serves-no-reads':
      return listCutOff(result).includes(address) ? 'is cut off (474)' : 'serves no reads'
    case 'no-writes':
      return 'no writes seen'
  }
}

export interface ProbeView {
  /** The file of `--save`. */
  readonly savedAs: string | null
  readonly isVerbose: boolean
}

const FIGURES =
  'A sample is the time that one write took to show on a standby. Each bar is the highest lag of its part of the probe.'
const INFERRED_HINT = 'this lag is inferred from WAL positions; --write checks it with reads'

/** Formats the result. It does not say what was probed, because the plan has already printed that. */
export function writeResultText(result: ProbeResult, { savedAs, isVerbose }: ProbeView, style: TextStyle): string {
  const wrap = (text: string): Section => wrapText(text, textWidth(style))
  const rows = result.standbys.map((standby) => createRow(standby, result, style))
  const steps = listNextSteps(result, savedAs)
  // Without a measured lag, the reason is a part of the answer. With one, it is a warning about the figures.
  const reason = result.outcome === 'lag' ? null : explainOutcome(result)
  const details = [
    result.standbys.some(({ lag_ms: lag }) => lag !== null) ? wrap(FIGURES) : [],
    ...result.inferred.map((text) => wrap(`Inferred: ${text}`)),
    steps.flatMap(({ purpose, command }) => [...wrap(`${purpose}:`), `  ${command}`]),
  ]
  const hints = [
    ...(result.inferred.length > 0 ? [INFERRED_HINT] : []),
    ...steps.map(({ label, command }) => `${label}: ${command}`),
  ]
  const screen = {
    subject: [],
    results: [rows.length === 0 ? [] : textTable(COLUMNS, rows, { style }), ...(isVerbose ? details : [])],
    warnings: result.notes.filter((note) => note !== reason),
    hints: isVerbose ? [] : hints,
    verdict: isConclusive(result)
      ? [...wrap(result.summary).map(style.bold), ...(reason === null ? [] : wrap(reason))]
      : formatVerdict('unknown', `${result.summary} ${reason ?? ''}`, style),
  }
  return formatScreen(screen, style)
}

function createRow(standby: StandbyResult, result: ProbeResult, style: TextStyle): Row {
  const { address, samples, lag_ms: lag } = standby
  const figures = lag === null ? [] : [String(samples), ...[lag.p50, lag.p90, lag.p99, lag.max].map(formatMs)]
  const state = describeState(standby, result)
  if (result.standbys.every(({ lag_ms: other }) => other === null))
    return { cells: [address, '', '', '', '', '', state ?? ''].map((text) => ({ text })) }
  return {
    cells: [address, ...figures].map((text) => ({ text })),
    below: [
      ...(lag === null ? [] : [{ text: drawChart(standby, result) }]),
      ...(state === null ? [] : [{ text: state, paint: standby.state === 'never-catches-up' ? style.red : style.dim }]),
    ],
  }
}

/** Draws a sparkline in which each bar is the highest lag of its period. All standbys share one scale. */
function drawChart({ timeline }: StandbyResult, { standbys, duration_s: duration }: ProbeResult): string {
  const top = Math.max(1, ...standbys.map(({ lag_ms: lag }) => lag?.max ?? 0))
  const width = Math.max(1, Math.min(CHART_WIDTH_MAX, Math.round(duration)))
  const highest = Array.from({ length: width }, () => -1)
  for (const { at_s: at, max_ms: lag } of timeline) {
    const place = Math.max(0, Math.min(width - 1, Math.floor((at / duration) * width) || 0))
    highest[place] = Math.max(highest[place] ?? 0, lag)
  }
  const bars = highest.map((lag) => (lag < 0 ? NO_SAMPLE : BARS[Math.round((lag / top) * (BARS.length - 1))]))
  return `${bars.join('')} 0 to ${formatMs(top)}, over ${formatSeconds(duration)}`
}
