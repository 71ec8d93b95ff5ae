/** Finds the namespaces of a scenario, so that the beginning of a path can be distinguished from a mount. */

import type { Scenario } from './scenario.ts'

/** Returns the names of the namespaces that any request of the scenario creates. */
export function listNamespaces({
  given,
  steps,
  clients,
}: Pick<Scenario, 'given' | 'steps' | 'clients'>): readonly string[] {
  const requests = [
    ...given.requests,
    ...steps.flatMap((step) => (step.kind === 'request' ? step.request : [])),
    ...clients.flatMap(({ flow }) => flow),
  ]
  return requests.flatMap(({ path }) => /(?:^|\/)sys\/namespaces\/([^/]+)\/?$/.exec(path)?.[1] ?? [])
}
