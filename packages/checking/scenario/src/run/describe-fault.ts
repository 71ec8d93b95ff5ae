/** Lists the faults of a scenario, and describes them, as in `kill active for 3s`. */

import { describeParameters } from '@fourtwelve/runtime-contract'
import { formatDuration, type Micros } from '@fourtwelve/protocol'
import {
  lastingOf,
  type FaultRow,
  type Lasting,
  type PlannedFault,
  type Scenario,
  type Step,
} from '../model/scenario.ts'

interface ListedFault {
  readonly fault: PlannedFault
  readonly row: FaultRow | Extract<Step, { kind: 'fault' }>
  /** The path names the fault's row as `--set` does, for example `faults.0`. */
  readonly path: string
}

export const listPlannedFaults = ({ faults, steps }: Scenario): readonly ListedFault[] => [
  ...faults.flatMap((row, at) =>
    (row.kind === 'once' ? [row.fault] : row.faults).map((fault) => ({ fault, row, path: `faults.${at}` })),
  ),
  ...steps.flatMap((row, at) =>
    row.kind === 'fault' ? [{ fault: row.fault, row, path: row.writtenAt ?? `steps.${at}` }] : [],
  ),
]

export const isRandomFault = (fault: PlannedFault): boolean =>
  /(^|[/>])random(-standby)?($|->)/.test(describeTarget(fault))

/** Describes a fault. `lasting` is null if the fault has no duration of its own. */
export function describeFault(fault: PlannedFault, lasting: Lasting): string {
  const parts = [fault.kind, describeTarget(fault), describeParameters(fault)]
  const ending = lasting === null ? '' : ` ${describeLasting(lasting)}`
  return `${parts.filter((part) => part !== '').join(' ')}${ending}`
}

/** Describes an entry of `faults`, such as `at 3s: kill active, for 1s`. */
export function describeFaultRow(row: FaultRow): string {
  if (row.kind === 'once') {
    const lasting = lastingOf(row)
    const ending = lasting === null ? '' : `, ${describeLasting(lasting)}`
    return `at ${formatDuration(row.at)}: ${describeFault(row.fault, null)}${ending}`
  }
  const { every, from, until, faults } = row
  const span = `${from === 0 ? '' : ` from ${formatDuration(from)}`}${until === null ? '' : ` until ${formatDuration(until)}`}`
  const lasting = row.for === null ? '' : `, for ${lengthText(row.for)}`
  return `about every ${formatDuration(every)}${span}: ${faults.map((fault) => describeFault(fault, null)).join(' | ')}${lasting}`
}

const describeLasting = (lasting: Micros | 'forever'): string =>
  lasting === 'forever' ? lasting : `for ${formatDuration(lasting)}`

const lengthText = ({ min, max }: { readonly min: Micros; readonly max: Micros }): string =>
  min === max ? formatDuration(min) : `${formatDuration(min)} to ${formatDuration(max)}`

export function describeTarget(fault: PlannedFault): string {
  if ('node' in fault) return fault.node
  if (!('link' in fault)) return ''
  if (typeof fault.link === 'string') return fault.link
  const { from, to } = fault.link
  return from === to && /(^|\/)random$/.test(from) ? from : `${from}->${to}`
}
