/** Formats the result of `npm run bench:load`, for the terminal and for the manual. */

import { median, type Machine } from '@fourtwelve/benchmark/measuring/result'
import { PLAIN } from '@fourtwelve/text'
import { textTable } from '@fourtwelve/text/table'

/** The predicted and the measured CPU time that the active node spends on one job. */
interface LoadRow {
  readonly workload: string
  readonly mitigation: string
  readonly predictedMicros: number
  /** The measured time of each round. */
  readonly measuredMicros: readonly number[]
}

export interface LoadCheck {
  readonly server: string
  readonly rows: readonly LoadRow[]
}

const ERROR_PERCENT_MAX = 15
const TITLES = ['', 'real', 'model', 'real ratio', 'model ratio', 'error']

export function formatLoadCheck({ server, rows, machine }: LoadCheck & { readonly machine: Machine }): string {
  const compared = rows.map((row) => {
    const none = rows.find(({ workload, mitigation }) => workload === row.workload && mitigation === 'none') ?? row
    const real = median(row.measuredMicros) / median(none.measuredMicros)
    const model = row.predictedMicros / none.predictedMicros
    const error = 100 * (model / real - 1)
    const times = [median(row.measuredMicros), row.predictedMicros].map((micros) => `${(micros / 1000).toFixed(1)} ms`)
    const ratios = [real.toFixed(2), model.toFixed(2), `${error > 0 ? '+' : ''}${error.toFixed(1)}%`]
    const texts = [` ${row.mitigation}`, ...times, ...ratios.map((text) => (row === none ? '' : text))]
    return { errors: row === none ? [] : [error], cells: texts.map((text) => ({ text })) }
  })
  const [head, ...lines] = textTable(
    TITLES.map((title) => ({ title, align: title === '' ? 'left' : 'right' })),
    compared,
    { style: { ...PLAIN, columns: Infinity } },
  )
  const errors = compared.flatMap((row) => row.errors)
  const hits = errors.filter((error) => Math.abs(error) <= ERROR_PERCENT_MAX).length
  return [
    head,
    ...rows.flatMap(({ workload }, at) => (workload === rows[at - 1]?.workload ? [lines[at]] : [workload, lines[at]])),
    `\nOn ${server}, ${hits} of ${errors.length} predicted ratios are within the target of ${ERROR_PERCENT_MAX}%.`,
    `The machine's load average was ${machine.load.toFixed(1)}${machine.load > 2 * machine.cores ? ', so other work has distorted the real figures' : ''}.\n`,
  ].join('\n')
}
