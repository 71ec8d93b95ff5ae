/**
 * Returns the warnings about the user's servers for the advice of `compare`: that their standbys forward every request,
 * or that `import` had to guess their edition or storage.
 */

import { explainForwarding, getSituation, type Workload } from '@fourtwelve/comparison'

export function listServerWarnings(workload: Workload): readonly string[] {
  const forwarding = explainForwarding(workload)
  if (forwarding !== null) return [forwarding]
  const { guessed = [] } = getSituation(workload)
  const { dialect, switches } = workload.server
  if (dialect !== 'vault')
    return guessed.includes('shared-storage')
      ? ['Integrated storage is simulated in place of yours, which may return far fewer stale values.']
      : []
  return [
    guessed.includes('shared-storage') &&
      switches.storage === 'consul' &&
      'This verdict assumes Vault on Consul in place of your storage. OpenBao can return stale values: if you run it, import again with --dialect openbao.',
    guessed.includes('edition') &&
      'Vault Enterprise is a guess: for OpenBao, import again with --dialect openbao. Only Vault Community, the default of its chart, needs no change.',
    guessed.includes('storage') &&
      switches.storage === 'raft' &&
      'Integrated storage is a guess: if yours is Consul, add --set server.switches.storage=consul.',
  ].filter((warning) => warning !== false)
}
