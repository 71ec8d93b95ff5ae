/** Finds the faults that last until another fault ends them, and changes their duration in a scenario. */

import type { Micros } from '@fourtwelve/protocol'
import type { Scenario, Step } from '@fourtwelve/scenario'
import type { RecordedFault, Recording } from '../recording/recording.ts'

/** For each lasting fault, the fault that ends it, and words for the node's state until then. */
export const ENDED_BY: Readonly<
  Record<string, { readonly end: string; readonly present: string; readonly past: string }>
> = {
  hold: { end: 'release', present: 'applies nothing', past: 'stood still' },
  cut: { end: 'heal', present: 'is cut off', past: 'was cut off' },
  kill: { end: 'restart', present: 'is down', past: 'was down' },
  pause: { end: 'resume', present: 'is frozen', past: 'was frozen' },
}

export interface LastingFault {
  readonly fault: string
  readonly node: string
  /** The start and the end of the fault, in milliseconds of the run. */
  readonly began: number
  readonly ended: number
  /** What the node does meanwhile: `is down`, `was down`. */
  readonly present: string
  readonly past: string
}

/** Returns the node that a fault affects. For a link such as `n0->n2`, that is the receiving node. */
export const nodeOf = ({ target }: RecordedFault): string => target.split('->').at(-1) ?? target

export const lastingFaults = ({ faults, ended }: Recording): readonly LastingFault[] =>
  faults.flatMap((fault, nth) => {
    const known = ENDED_BY[fault.fault]
    if (known === undefined) return []
    const node = nodeOf(fault)
    const end = faults.slice(nth).find((other) => other.fault === known.end && nodeOf(other) === node)
    return [{ ...known, fault: fault.fault, node, began: fault.at, ended: end?.at ?? ended }]
  })

interface PlannedStall {
  readonly fault: string
  readonly for: Micros
  /** Returns the scenario with this fault's duration set to `time`. */
  readonly change: (time: Micros) => Scenario
}

function plannedStalls(scenario: Scenario): readonly PlannedStall[] {
  const { faults, steps } = scenario
  const inStep = (at: number, step: Step): Scenario => ({ ...scenario, steps: steps.with(at, step) })
  return [
    ...faults.flatMap((row, at): PlannedStall[] =>
      row.kind === 'once' && row.for !== null
        ? [
            {
              fault: row.fault.kind,
              for: row.for,
              change: (time) => ({ ...scenario, faults: faults.with(at, { ...row, for: time }) }),
            },
          ]
        : [],
    ),
    ...steps.flatMap((step, at): PlannedStall[] => {
      if (step.kind !== 'fault') return []
      const fault = step.fault.kind
      if (step.for !== null) return [{ fault, for: step.for, change: (time) => inStep(at, { ...step, for: time }) }]
      const [wait, end] = [steps[at + 1], steps[at + 2]]
      return wait?.kind === 'wait' && end?.kind === 'fault' && end.fault.kind === ENDED_BY[fault]?.end
        ? [{ fault, for: wait.for, change: (time) => inStep(at + 1, { ...wait, for: time }) }]
        : []
    }),
  ]
}

/** A fault's recorded duration may differ from its plan by this many microseconds, because a run can end it late. */
const TOLERANCE = 10_000

/** Finds the scenario's fault that matches a recorded fault in kind and duration. Returns null if none matches. */
export function planOf(scenario: Scenario, recording: Recording, fault: LastingFault): PlannedStall | null {
  const isLike = (time: number, name: string): boolean =>
    name === fault.fault && Math.abs(time - (fault.ended - fault.began) * 1000) < TOLERANCE
  const nth = lastingFaults(recording)
    .filter((one) => isLike((one.ended - one.began) * 1000, one.fault))
    .findIndex(({ began }) => began === fault.began)
  return plannedStalls(scenario).filter((one) => isLike(one.for, one.fault))[nth] ?? null
}
