/** The faults of a run as text: what was planned, what happened, and for how long writes were unavailable. */

import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { describeFaultRow, type CountName, type FaultRow } from '@fourtwelve/scenario'
import { textWidth, wrapText, type TextStyle } from '@fourtwelve/text'
import { formatLatency } from './clients-table.ts'
import type { RunReport } from '@fourtwelve/verdict'
import { LABEL_WIDTH, labelled } from './verdict-text.ts'

/** The counters to report, with their singular and plural nouns. */
const COUNTED: readonly (readonly [count: CountName, one: string, several: string])[] = [
  ['faults', 'fault', 'faults'],
  ['faults_skipped', 'skipped', 'skipped'],
  ['kills', 'kill', 'kills'],
  ['restarts', 'restart', 'restarts'],
  ['elections', 'election', 'elections'],
]

/** A shorter time without successful writes is not reported as an outage, because every write takes a moment. */
const OUTAGE_REPORTED_FROM = 10 * MICROS_PER_MS

export function faultSummary(report: RunReport, style: TextStyle): string[] {
  const planned = report.scenario.faults.toSorted((a, b) => startOf(a) - startOf(b)).map(describeFaultRow)
  return [...planned, ...describeFaultEffects(report)]
    .flatMap((line) => wrapText(line, textWidth(style, LABEL_WIDTH)))
    .map((line, at) => labelled(at === 0 ? 'faults' : '', line, style))
}

/** Says which faults and elections happened, and for how long writes were unavailable. */
export function describeFaultEffects({ run }: RunReport): readonly string[] {
  const counts = run.measurements.counts()
  const happened = COUNTED.flatMap(([name, one, several]) =>
    counts[name] === 0 ? [] : [`${counts[name]} ${counts[name] === 1 ? one : several}`],
  )
  const outage = happened.length === 0 ? 0 : run.measurements.writeOutage()
  return [
    ...(happened.length === 0 ? [] : [happened.join(', ')]),
    ...(outage < OUTAGE_REPORTED_FROM ? [] : [`writes unavailable for ${formatLatency(outage)}`]),
  ]
}

const startOf = (row: FaultRow): number => (row.kind === 'once' ? row.at : row.from)
