/** Finds the `lag` faults and steps of a file. For their links, they replace the lag from a flag or from `fuzz`. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { sumBy } from '@fourtwelve/protocol'
import { describeFault, describeTarget, listPlannedFaults, type Scenario } from '@fourtwelve/scenario'

/** The finding is inconclusive if the file sets the lag of every standby that it uses, and for the whole run. */
export function listOwnLags(scenario: Scenario): readonly Finding[] {
  const { steps, topology, clients, duration } = scenario
  const own = listPlannedFaults(scenario).filter(({ fault }) => fault.kind === 'lag')
  const [first] = own
  if (first === undefined) return []
  const firstUse = steps.findIndex(({ kind }) => kind !== 'fault')
  const lasting = own.filter(({ row }) =>
    row.kind === 'fault'
      ? row.for === null && (firstUse < 0 ? clients.length > 0 : steps.indexOf(row) < firstUse)
      : row.kind === 'once' && row.at === 0 && (row.for ?? Infinity) >= (duration ?? Infinity),
  )
  const targets = new Set(lasting.map(({ fault }) => describeTarget(fault)))
  const requests = [
    ...steps.flatMap((step) => (step.kind === 'request' ? [step.node] : [])),
    ...clients.flatMap(({ routing, flow }) =>
      flow.map(({ node }) => node ?? (routing.kind === 'node' ? routing.node : null)),
    ),
  ]
  const standbys = requests.filter((node) => node !== 'n0' && node !== 'active')
  const coversAll =
    (standbys.length > 0 && standbys.every((node) => targets.has(`n0->${node}`))) ||
    [...targets].some((one) => /\b(?:all|standbys)$/.test(one)) ||
    targets.size >= sumBy(topology, ({ standbys }) => standbys)
  const text = `The file sets its own lag (${describeFault(first.fault, null)}), which replaces the chosen one. Remove it to test other lags there.`
  return listFindings('own-lag', lasting.length > 0 && coversAll ? 'inconclusive' : 'note', text)
}
