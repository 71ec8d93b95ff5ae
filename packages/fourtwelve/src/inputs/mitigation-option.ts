/** Reads the `--mitigation` of `run` and `fuzz`, which takes the names that `compare` prints. */

import { listNamedNodes, listParts, parseMitigation, tryMitigation, type Mitigation } from '@fourtwelve/comparison'
import type { Scenario } from '@fourtwelve/scenario'
import { count, joinWords, UserError } from '@fourtwelve/text'

export function readMitigation(name: string): Mitigation {
  const parsed = parseMitigation(name)
  if ('error' in parsed) throw new UserError(`--mitigation: ${parsed.error}`)
  return parsed
}

/**
 * Returns the scenario with the mitigation applied. Throws UserError if the mitigation does not fully apply, for
 * example if it changes clients and the scenario has none.
 */
export function addMitigation(mitigation: Mitigation, scenario: Scenario): Scenario {
  const needsClients = listParts(mitigation).some((part) => part !== 'servers')
  const changed =
    needsClients && scenario.clients.length === 0
      ? { reason: 'it changes the jobs of `clients`, and the file has only steps' }
      : tryMitigation(mitigation, scenario)
  if ('reason' in changed) throw new UserError(`--mitigation ${mitigation.name} does not apply: ${changed.reason}`)
  return changed
}

/** Returns a warning for each client that names a node, if the mitigation changes the load balancer. */
export function listUnaffectedClients(mitigation: Mitigation, { clients }: Scenario): readonly string[] {
  const change = mitigation.name.split('+').find((_, at) => mitigation.changes[at]?.parts.includes('balancer'))
  if (change === undefined) return []
  return clients.flatMap((client) => {
    const { name, routing, flow } = client
    const nodes = listNamedNodes(client)
    if (nodes.length === 0) return []
    const subject = nodes.length === flow.length ? name : `${count(nodes.length, 'request')} of ${name}`
    const keys = [
      ...(routing.kind === 'node' ? ['`routing`'] : []),
      ...(flow.some(({ node }) => node !== null) ? ['`node`'] : []),
    ]
    return `--mitigation ${change} cannot affect ${subject}, which the file sends straight to ${joinWords([...new Set(nodes)])}. To use the load balancer, remove ${joinWords(keys)} there.`
  })
}
