/** Lists the faults of a scenario that can be the cause of a problem, and removes them from the scenario. */

import { faultSpec, type FaultName } from '@fourtwelve/runtime-contract'
import type { Scenario, Step } from '@fourtwelve/scenario'
import { findRequestedFault, type RecordedFault, type Recording } from '../recording/recording.ts'

/** An entry of `faults`, or a step that injects a fault or requests one from Vault. */
export type FaultEntry = Scenario['faults'][number] | Extract<Step, { readonly kind: 'fault' | 'request' }>

const listEntries = ({ faults, steps }: Scenario): readonly FaultEntry[] => [
  ...faults,
  ...steps
    .filter((step) => step.kind === 'fault' || step.kind === 'request')
    .filter((step) => listKinds(step).length > 0),
]

const listInjectedKinds = (entry: FaultEntry): readonly FaultName[] =>
  entry.kind === 'request' ? [] : 'fault' in entry ? [entry.fault.kind] : entry.faults.map(({ kind }) => kind)

const listKinds = (entry: FaultEntry): readonly string[] =>
  entry.kind === 'request' ? [findRequestedFault(entry.request) ?? []].flat() : listInjectedKinds(entry)

const canEnd = (ending: FaultEntry, entry: FaultEntry): boolean =>
  listKinds(ending).every((end) =>
    listInjectedKinds(entry).some((kind) => kind !== end && faultSpec(kind).endedBy === end),
  )

function nameTarget(entry: FaultEntry): string {
  if (!('fault' in entry)) return ''
  const { fault } = entry
  return JSON.stringify('link' in fault ? fault.link : 'node' in fault ? fault.node : null)
}

/** Leaves out the faults that only end another, and `backup`, which only prepares `restore`. */
export function listSuspects(scenario: Scenario): readonly FaultEntry[] {
  const entries = listEntries(scenario)
  return entries.filter(
    (entry) => listKinds(entry).some((kind) => kind !== 'backup') && !entries.some((other) => canEnd(entry, other)),
  )
}

/** Removes the suspects, and the entries that end only them. */
export function removeFaults(scenario: Scenario, suspects: readonly FaultEntry[]): Scenario {
  const entries = listEntries(scenario)
  const endings = entries.filter((ending, at) => {
    const own = entries.slice(0, at).findLast((each) => canEnd(ending, each) && nameTarget(each) === nameTarget(ending))
    const ended = own === undefined ? entries.filter((each) => canEnd(ending, each)) : [own]
    return ended.length > 0 && ended.every((each) => suspects.includes(each))
  })
  const removed = new Set<FaultEntry | Step>([...suspects, ...endings])
  return {
    ...scenario,
    faults: scenario.faults.filter((row) => !removed.has(row)),
    steps: scenario.steps
      .filter((step) => !removed.has(step))
      // Without a failover, the node that a step waits for would never become active.
      .map((step) => (step.kind === 'wait-until-active' ? { ...step, node: null } : step)),
  }
}

/** Lists the recorded faults that the suspects have injected. `variant` is a run without the suspects. */
export function listInjected(
  suspects: readonly FaultEntry[],
  run: Recording,
  variant: Recording,
): readonly RecordedFault[] {
  const kinds: readonly string[] = suspects.flatMap(listKinds)
  const injected = new Set(run.faults.filter(({ fault }) => kinds.includes(fault)))
  for (const { fault, at, target } of variant.faults) {
    // Removing a fault can shift a later step in time, and can change which node a target such as `active` means.
    const nearest = [...injected]
      .filter((each) => each.fault === fault)
      .toSorted((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at))
    const candidates = nearest[0]?.at === at ? nearest.filter((each) => each.at === at) : nearest
    const same = candidates.find((each) => each.target === target) ?? candidates[0]
    if (same !== undefined) injected.delete(same)
  }
  return [...injected]
}
