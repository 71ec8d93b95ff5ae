/** What a comparison found, as text. */

import { mkdirSync, writeFileSync } from 'node:fs'
import type { StepOutcome } from './run-sequence.ts'
import type { Referee } from './referees.ts'
import { REASONS } from './repetitions.ts'
import type { Comparison, Counts, Kind } from './search.ts'
import { stepText } from './sequence.ts'

/** Each kind of difference has its sequence here, as a file. Git ignores the directory. */
const FOUND = 'tmp/differential'
const LINE_MAX = 400

/** Rounds down, so that 100% means every request. */
const share = (part: number, whole: number): string =>
  `${(Math.floor((10_000 * part) / Math.max(1, whole)) / 100).toFixed(2)}%`

const tableLine = (name: string, cells: readonly (string | number)[]): string =>
  name.padEnd(14) + cells.map((cell) => String(cell).padStart(10)).join('')

const countsLine = (name: string, { requests, succeeded, agreed, listed }: Counts): string =>
  tableLine(name, [requests, share(succeeded, requests), listed, requests - agreed - listed, share(agreed, requests)])

export function comparisonText(comparison: Comparison, referee: Referee, repeat: string): string {
  const { total, areas, operations, rows, kinds, sequences, repetitions, reasons } = comparison
  const failing = [...operations].filter(([, { succeeded }]) => succeeded === 0).map(([name]) => name)
  return [
    `${share(total.agreed, total.requests)} of ${total.requests} requests get the same answer from ${referee.name}`,
    '',
    tableLine('area', ['requests', 'succeed', 'listed', 'unlisted', 'agree']),
    ...[...areas].sort(([a], [b]) => a.localeCompare(b)).map(([name, counts]) => countsLine(name, counts)),
    countsLine('all', total),
    '',
    `${operations.size} registered operations were sent. These never succeeded on both servers:`,
    ...failing.toSorted().map((name) => `  ${name}`),
    'Listed differences:',
    ...[...new Set([...referee.rows.map(({ name }) => name), ...rows.keys()])].map(
      (name) => `  ${rows.get(name) ?? 0} x ${name}`,
    ),
    `${repetitions} repetitions of ${sequences} sequences:`,
    ...REASONS.map(({ name }) => `  ${reasons.get(name) ?? 0} x ${name}`),
    `${kinds.size} other kinds of difference`,
    ...[...kinds.values()].sort((a, b) => b.times - a.times).flatMap(kindLines),
    `To repeat this: ${repeat}`,
  ].join('\n')
}

function kindLines({ difference: { at, real, ours }, sequence, times }: Kind, index: number): readonly string[] {
  const file = `${FOUND}/${index + 1}.json`
  mkdirSync(FOUND, { recursive: true })
  writeFileSync(file, JSON.stringify({ steps: sequence }, null, 2))
  return [
    '',
    `${times} x ${at}`,
    `  real:       ${short(JSON.stringify(real) ?? 'absent')}`,
    `  fourtwelve: ${short(JSON.stringify(ours) ?? 'absent')}`,
    ...sequence.map((step) => `    ${short(stepText(step))}`),
    `  DIFFERENTIAL_SEQUENCE=${file} npx vitest run test/real/differential/differential`,
  ]
}

const short = (text: string): string => (text.length > LINE_MAX ? `${text.slice(0, LINE_MAX)}...` : text)

/** Every request of a sequence with both answers. */
export const describeOutcomes = (result: readonly StepOutcome[]): string =>
  result
    .flatMap(({ step, real, ours, differences, rows }) => [
      '',
      stepText(step),
      `  real:       ${real.status} ${JSON.stringify(real.body)}`,
      `  fourtwelve: ${ours.status} ${JSON.stringify(ours.body)}`,
      ...rows.map((row) => `  as listed:  ${row}`),
      ...differences.map(({ at, ...values }) => `  differs:    ${at} ${JSON.stringify(values)}`),
    ])
    .join('\n')
