/**
 * Finds the requests with `node: standby` in a file whose `lag` makes another standby slower than the first. Those
 * requests always go to the first standby, so the file would pass whatever lag the slower one has.
 */

import { asObject, linkId, nodeId, type JsonValue } from '@fourtwelve/protocol'
import { lagOfLink, quantileOf } from '@fourtwelve/runtime-contract'
import type { Scenario } from '../model/scenario.ts'
import { problem, type Finding, type Path } from '../problems/problem.ts'
import { looksLikeNode } from '../schema/names.ts'

/** Standbys are compared by this quantile of their lags. */
const COMPARED_QUANTILE = 0.99

export function findSlowerStandbys(
  { lag, topology, steps, clients, faults }: Scenario,
  written: JsonValue,
): readonly Finding[] {
  // A fault can change which standby is the first.
  const hasFaults = faults.length > 0 || steps.some(({ kind }) => kind === 'fault')
  if (hasFaults || !Object.keys(asObject(asObject(written)['lag'])).some(looksLikeNode)) return []
  const check = (path: Path, target = ''): readonly Finding[] => {
    if (!target.endsWith('standby')) return []
    const { name, standbys } = topology.find((one) => target.startsWith(`${one.name}/`)) ?? topology[0]
    const lags = Array.from({ length: standbys }, (_, at) => {
      const model = lagOfLink(lag, linkId(nodeId(0, name), nodeId(at + 1, name)))
      return model.kind === 'raft' ? 0 : quantileOf(model.distribution)(COMPARED_QUANTILE)
    })
    const number = lags.indexOf(Math.max(...lags)) + 1
    if (number <= 1) return []
    const [first, slowest] = [nodeId(1, name), nodeId(number, name)]
    const fix = `write \`node: ${slowest}\`, or \`node: ${first}\` if that is intended`
    return [problem([...path, 'node'], `\`${target}\` is always ${first}, but ${slowest} lags more: ${fix}`)]
  }
  return [
    ...steps.flatMap((step, at) => (step.kind === 'request' ? check(['steps', at], step.node) : [])),
    ...clients.flatMap(({ flow }, at) => flow.flatMap(({ role }, nth) => check(['clients', at, 'flow', nth], role))),
  ]
}
