/**
 * Validates a scenario's hand-overs: each `after` must match exactly one `hand_over` in another client, and no client
 * may wait for itself.
 */

import { formatDuration, micros } from '@fourtwelve/protocol'
import { findAwaited, listWriters, measureLead } from '../model/hand-overs.ts'
import type { ClientLoad, Scenario } from '../model/scenario.ts'
import { closestMatch } from '../problems/closest-match.ts'
import { problem, type Finding, type Path } from '../problems/problem.ts'

export function checkHandOvers(clients: readonly ClientLoad[]): Finding[] {
  const written = clients.flatMap(({ flow }, at) =>
    flow.flatMap(({ handOver: name, method, wrapTtl }, row) =>
      name === undefined ? [] : [{ name, method, wrapTtl, path: ['clients', at, 'flow', row, 'hand_over'] }],
    ),
  )
  const names = written.map(({ name }) => name)
  const awaited = new Set(clients.flatMap(({ flow }) => flow.map(({ after }) => after)))
  const ofReaders = clients.flatMap((client, at) => checkReader(client, ['clients', at], names, clients))
  const ofWriters = written.flatMap(({ name, method, wrapTtl, path }, at): Finding[] => {
    if (names.indexOf(name) < at) return [problem(path, `duplicate hand-over "${name}": choose another name`)]
    // A wrapped listing is a write, because it stores the response for the reader to unwrap.
    if (method === 'LIST' && wrapTtl === undefined)
      return [problem(path, 'a listing writes nothing: move `hand_over` to a write')]
    return awaited.has(name) || ofReaders.length > 0
      ? []
      : [problem(path, `no job waits for "${name}": add \`after: ${name}\` to a request of another client`)]
  })
  return [...ofWriters, ...ofReaders]
}

/**
 * Reports the problems that a reader's `ahead` can cause by delaying its writer's jobs. A fault must not come before
 * the first delayed job, because it would affect no hand-over and the run would pass untested. A writer in a closed
 * loop cannot be delayed at all.
 */
export function checkLeads({ clients, faults, steps }: Scenario): Finding[] {
  const leads = clients.map((client) => measureLead(client, clients))
  const first = Math.max(0, ...leads)
  const early = `the first hand-over comes after ${formatDuration(micros(first))}, because of \`ahead\`: inject the fault later`
  let waited = 0
  return [
    ...clients.flatMap(({ arrival }, at) =>
      arrival.kind === 'closed' && (leads[at] ?? 0) > 0
        ? [problem(['clients', at, 'arrival'], 'no reader can start `ahead` of a closed loop: give this client a rate')]
        : [],
    ),
    ...faults.flatMap((row, at) =>
      row.kind === 'once' && row.at < first ? [problem(['faults', at, 'at'], early)] : [],
    ),
    ...steps.flatMap((step, at) => {
      if (step.kind === 'wait') waited += step.for
      return step.kind === 'fault' && step.for !== null && waited < first ? [problem(['steps', at], early)] : []
    }),
  ]
}

function checkReader(
  client: ClientLoad,
  path: Path,
  names: readonly string[],
  clients: readonly ClientLoad[],
): Finding[] {
  const [first, second] = client.flow.flatMap(({ after }, row) =>
    after === undefined ? [] : [[...path, 'flow', row, 'after']],
  )
  const name = findAwaited(client)
  const isPaired = client.arrival.kind === 'per-hand-over'
  if (first === undefined || name === undefined)
    return isPaired ? [problem([...path, 'arrival'], 'no request of this flow has `after`: add it to one')] : []
  if (second !== undefined) return [problem(second, 'a flow waits for one hand-over: keep only one `after`')]
  if (!names.includes(name)) return [problem(first, `no request has \`hand_over: ${name}\``, closestMatch(name, names))]
  if (waitsForItself(client, clients))
    return [problem(first, `${client.name} would wait for itself: another client must hand over "${name}"`)]
  return isPaired
    ? []
    : [problem([...path, 'arrival'], 'a job with `after` starts with its writer: write {per_hand_over: 1}')]
}

function waitsForItself(client: ClientLoad, clients: readonly ClientLoad[]): boolean {
  const writers = new Set(listWriters(client, clients))
  for (const writer of writers) for (const earlier of listWriters(writer, clients)) writers.add(earlier)
  return writers.has(client)
}
